import type { Block, ClusterConfig, ReplicaId } from '@grove/raft';
import type { Tree } from '@grove/tree';
import {
  ErrorCode,
  SessionResponseBuilder,
  decodeControl,
  type ClusterIdentity,
  type ImportBatch,
  type ImportPhase,
  type Lineage,
  type Membership,
  type MembershipChange,
} from '@grove/wire';
import { BackupFeed } from './administration/backup-feed';
import { Diagnosis } from './administration/diagnosis';
import { admitHistoryCall } from './administration/history-calls';
import { EMPTY_INSPECTION, inspect, type Inspection } from './administration/inspection';
import { transferLeadership, transferLeadershipAtShutdown } from './administration/leader-transfer';
import { purgeHistory } from './administration/purge-call';
import { DISK_FULL, memberStatus, startingStatus } from './administration/status';
import type {
  ResponseBytes,
  Caller,
  ClientSink,
  Credential,
  EngineApi,
  EngineStatus,
  HistoryAccess,
  MembershipCall,
  PartSink,
  SessionCredentials,
  SessionResult,
  SessionStream,
  StreamOptions,
  UnaryCall,
  WatchCall,
  WatchSink,
} from './api';
import { SessionConnection } from './connections/session-connection';
import { Bootstrap } from './consensus/bootstrap';
import { ForeignPeers } from './consensus/foreign-peers';
import { OwnStatusMonitor } from './consensus/own-status-monitor';
import { PeerProcesses } from './consensus/peer-processes';
import { RollbackDetector } from './consensus/rollback-detector';
import { Context } from './context';
import type { EngineOptions } from './options';
import type { DataDirProgress, EnginePorts, PeerChannel, PeerIdentity, PeerStatus } from './ports';
import { identityName } from './fairness/identity-name';
import { RETRY_AFTER_MS } from './reads/lease';
import { REMOVED } from './replica/client-eviction';
import { failedResponse } from './responses/failed-response';
import { Snapshots } from './snapshots/snapshots';
import { recover, type Recovered } from './startup/startup';
import { UpgradeGate, storedLevel } from './startup/upgrade-gate';

const NOT_JOINED = 'this replica has not joined a cluster yet';
const BELOW_LEVEL = 'this replica has not caught up with its cluster yet';
const SHUTTING_DOWN = 'this replica is shutting down';
const REBUILDING = 'this replica is rebuilding its state';

/**
 * The lifecycle of one replica: open the data directory, bootstrap or join a cluster, serve, and shut down. All I/O goes through injected
 * interfaces (clock, randomness, transport, stores), so the simulator runs this same code.
 */
export class Engine implements EngineApi {
  readonly diagnosis: Diagnosis;
  readonly backupFeed: BackupFeed;
  private readonly snapshots: Snapshots;
  private readonly processes: PeerProcesses;
  private readonly rollbackDetector = new RollbackDetector();
  private readonly ownStatus: OwnStatusMonitor;
  private readonly foreignPeers = new ForeignPeers(this);
  private readonly importListeners = new Set<() => void>();
  private imported = { finishedZxid: 0, ids: new Map<number, bigint>() };
  private recovered: Recovered | null = null;
  private bootstrap: Bootstrap | null = null;
  private gate: UpgradeGate | null = null;
  /** Null until this replica is a member of a cluster. */
  private context: Context | null = null;
  private retiring = false;
  private stopping = false;
  private connections = 0;

  constructor(
    private readonly options: EngineOptions,
    private readonly ports: EnginePorts,
  ) {
    const { clock, host, transport } = ports;
    this.diagnosis = new Diagnosis(options, () => this.context);
    this.backupFeed = new BackupFeed(() => (this.stopping ? null : this.context));
    this.snapshots = new Snapshots(ports.snapshots, options.snapshotsKept, clock, host);
    this.processes = new PeerProcesses(transport, (peer, identity) =>
      this.rollbackDetector.isRolledBack(peer, identity, this.context?.leader.ledTerm ?? 0),
    );
    this.ownStatus = new OwnStatusMonitor(options, clock, host);
  }

  start(done: (error: Error | null) => void): void {
    recover(this.options, this.ports, this.snapshots, (error, recovered) => {
      // If a graceful shutdown closed the stores during recovery, do not report a startup failure.
      if (this.stopping) return;
      if (error !== null || recovered === null) {
        done(error);
        return;
      }
      this.recovered = recovered;
      this.notifyImportListeners();
      const { config } = recovered;
      if (config === null) this.bootstrapOrJoin(recovered);
      else if ((storedLevel(recovered) ?? Infinity) >= this.options.featureLevelMin) this.join(recovered, config);
      else {
        this.gate = new UpgradeGate(this.options, this.ports, recovered, config, () => this.join(recovered, config));
        this.gate.begin();
      }
      done(null);
    });
  }

  private bootstrapOrJoin(recovered: Recovered): void {
    const { clock, transport, host } = this.ports;
    this.bootstrap = new Bootstrap(
      this.options,
      recovered.incarnation,
      recovered.mayBootstrap,
      clock,
      transport,
      host,
      (config, version, decision, lineage) => {
        recovered.log.saveInitialConfig(config, lineage, decision, (error) => {
          if (error !== null) host.fatal('failed to write the initial cluster configuration', error);
          else if (!this.stopping) this.join(recovered, config, version, decision !== null && !recovered.damaged);
        });
      },
    );
    this.bootstrap.begin();
  }

  /** Starts this replica as a member of the cluster. See `Startup` for the last two parameters. */
  private join(recovered: Recovered, config: ClusterConfig, admittedVersion = 0, isNewCluster = false): void {
    this.bootstrap = null;
    this.gate = null;
    const { options, ports, snapshots, rollbackDetector, notifyImportListeners: onImportPhaseChanged } = this;
    const context = new Context(options, ports, {
      recovered,
      config,
      snapshots,
      rollbackDetector,
      admittedVersion,
      isNewCluster,
      onImportPhaseChanged,
    });
    context.live.start();
    this.context = context;
    // Release the log blocks that were read at startup. The components that need them have their own references by now.
    (recovered.blocks as Block[]).length = 0;
    if (!this.foreignPeers.rejectEarlyDialers()) return;
    // Another cluster has accepted this process while it had no cluster. Introduce it again.
    ports.transport.setPeers([]);
    context.live.connectPeers();
  }

  // Transport callbacks.

  get incarnation(): string {
    return this.recovered?.incarnation ?? '';
  }

  get dataDirProgress(): DataDirProgress | null {
    const { recovered, context } = this;
    if (recovered === null || (context === null ? recovered.damaged : context.raft.damaged)) return null;
    const { bootCounter, log } = recovered;
    return { starts: bootCounter, term: log.hardState.term, lastIndex: log.logEnd.index };
  }

  get lineage(): Lineage | null {
    return this.context === null && this.gate === null ? null : (this.recovered?.log.lineage ?? null);
  }

  get clusterIdentity(): ClusterIdentity | undefined {
    const { context } = this;
    if (context === null) return undefined;
    const members = [...context.startup.config.members, ...context.raft.config.members];
    const incarnations = new Set([this.incarnation, ...members.map(({ incarnation }) => incarnation)]);
    incarnations.delete('');
    return { clusterUuid: context.tree.clusterId, incarnations: [...incarnations] };
  }

  onPeerHello(from: ReplicaId, dialer: PeerIdentity, done: (status: PeerStatus) => void): void {
    if (this.context === null) this.foreignPeers.addEarlyDialer(dialer);
    const rejection = this.foreignPeers.rejectIfForeign(dialer);
    if (rejection !== null) {
      done(rejection);
      return;
    }
    if (dialer.lineage !== null) this.context?.membership.onKnownClusterPeer(from);
    this.processes.verify(from, dialer, done);
  }

  onPeerMessage(from: ReplicaId, channel: PeerChannel, bytes: Uint8Array, incarnation = '', process = ''): void {
    if (this.foreignPeers.has(incarnation)) return;
    if (this.context !== null) {
      if (this.processes.isAccepted(from, process)) this.context.inbox.take(from, channel, bytes, incarnation);
      else if (channel === 'control') this.context.inbox.takeUnverified(from, bytes, incarnation);
      return;
    }
    const message = channel === 'control' ? decodeControl(bytes) : null;
    if (message === null) return;
    this.gate?.onMessage(from, message);
    if (message.type === 'probe') this.bootstrap?.onProbe(from, message);
    else if (message.type === 'probeReply') this.bootstrap?.onProbeReply(message);
  }

  onPeerConnected(peer: ReplicaId, channel: PeerChannel, status: PeerStatus = 'counts'): void {
    const own = this.isRemoved ? undefined : this.context?.committedConfig.members.find(({ id }) => id === this.options.replica);
    if (channel === 'control') this.ownStatus.onPeerReport(peer, status, own?.peerAddress ?? null, this.bootstrap !== null);
    else if (channel === 'append') this.context?.live.onPeerConnected(peer);
  }

  onPeerReset(peer: ReplicaId, process?: string): void {
    // Ignore a connection reset unless it comes from the process that is accepted as this peer.
    if (process === undefined || this.processes.isAccepted(peer, process)) this.context?.live.onPeerReset(peer);
  }

  // Client API.

  get isReady(): boolean {
    return !this.retiring && this.serving?.live.isReady === true;
  }

  hasCapacityFor(): boolean {
    const context = this.serving;
    return context === null || (context.admission.hasCapacity && !context.budget.isSpent);
  }

  openStream(sink: ClientSink, caller?: Caller, streamOptions?: StreamOptions): SessionStream {
    const context = this.servingStreams;
    if (context === null) {
      const builder = new SessionResponseBuilder();
      builder.ended(ErrorCode.CONNECTIONLOSS, this.unavailableReason);
      sink.send(builder.take());
      sink.end();
      return { receive: () => undefined, disconnected: () => undefined };
    }
    this.connections += 1;
    return new SessionConnection(context, sink, () => (this.connections -= 1), caller, streamOptions);
  }

  call(call: UnaryCall, done: (response: ResponseBytes) => void): void {
    const context = call.allowReadOnly === true ? this.serving : this.servingCalls;
    if (context !== null) {
      context.periodicTasks.onCall();
      context.unary.call(call, done);
      return;
    }
    done(failedResponse(0, ErrorCode.CONNECTIONLOSS, this.unavailableReason, RETRY_AFTER_MS));
  }

  onFrontEndStalled(): void {
    this.context?.stalls.onFrontEndStalled();
  }

  openSession(
    timeoutMs: number,
    done: (result: SessionResult<{ sessionId: number; sessionSecret: Uint8Array; timeoutMs: number; zxid: number }>) => void,
    caller?: Caller,
    secret?: Uint8Array,
    credentials?: readonly Credential[],
  ): void {
    this.orFail(this.servingCalls, done)?.unarySessions.openSession(timeoutMs, done, caller, secret, credentials);
  }

  authenticate(
    caller: Caller | undefined,
    credentials: readonly Credential[],
    done: (result: SessionResult<readonly string[]>) => void,
  ): void {
    this.orFail(this.serving, done)?.unarySessions.authenticate(caller, credentials, done);
  }

  authenticateInSession(
    session: SessionCredentials,
    caller: Caller | undefined,
    credentials: readonly Credential[],
    done: (result: SessionResult<readonly string[]>) => void,
  ): void {
    this.orFail(this.servingCalls, done)?.unarySessions.authenticateInSession(session, caller, credentials, done);
  }

  ephemeralsOf(sessionId: number, below: string): readonly string[] {
    return this.serving?.tree.ephemeralsOf(sessionId, below, Infinity).paths ?? [];
  }

  keepAlive(
    credentials: SessionCredentials,
    done: (result: SessionResult<{ confirmedMsAgo: number; timeoutMs: number; zxid: number }>) => void,
    caller?: Caller,
    recentShare?: number,
  ): void {
    this.orFail(this.servingCalls, done)?.unarySessions.keepAlive(credentials, done, caller, recentShare);
  }

  closeSession(credentials: SessionCredentials, done: (result: SessionResult<{ zxid: number }>) => void): void {
    this.orFail(this.servingCalls, done)?.unarySessions.closeSession(credentials, done);
  }

  findSession(secret: Uint8Array, beforeZxid: number): number {
    return this.serving?.unarySessions.findSession(secret, beforeZxid) ?? 0;
  }

  terminateSession(sessionId: number, force: boolean, done: (result: SessionResult<{ waitMs: number }>) => void): void {
    this.orFail(this.servingCalls, done)?.unarySessions.terminateSession(sessionId, force, done);
  }

  admitHistoryCall(call: MembershipCall, done: (result: SessionResult<HistoryAccess>) => void): void {
    const context = this.orFail(this.serving, done);
    if (context !== null) admitHistoryCall(context, call, () => (this.serving === null ? this.unavailable() : null), done);
  }

  listMembers(call: MembershipCall, done: (result: SessionResult<Membership>) => void): void {
    this.orFail(this.serving, done)?.membership.list(call, done);
  }

  changeMembers(call: MembershipCall, change: MembershipChange, done: (result: SessionResult<Membership>) => void): void {
    const context = this.orFail(this.serving, done);
    context?.periodicTasks.activate();
    context?.membership.change(call, change, done);
  }

  /** The context, or null while this replica cannot serve clients. */
  private get serving(): Context | null {
    const { context } = this;
    if (context === null || this.stopping || !context.levels.isServable) return null;
    return context.divergence.isDiverged || this.isLogPaused || this.isRemoved ? null : context;
  }

  /** Like `serving`, but also null while this replica sends its clients away. */
  private get servingCalls(): Context | null {
    return this.context?.eviction.refusal === null ? this.serving : null;
  }

  /** Like `serving`, but also null while new session and Watch streams are rejected. */
  private get servingStreams(): Context | null {
    return this.retiring || this.context?.eviction.isRestoring !== false ? null : this.serving;
  }

  private get isRemoved(): boolean {
    return this.context?.membership.isRemoved === true;
  }

  private get unavailableReason(): string {
    if (this.stopping || this.retiring) return SHUTTING_DOWN;
    if (this.context === null) return this.gate?.problem ?? NOT_JOINED;
    if (this.isRemoved) return REMOVED;
    if (this.isLogPaused) return DISK_FULL;
    if (!this.context.levels.isServable) return this.context.levels.problem ?? BELOW_LEVEL;
    return this.context.divergence.isDiverged ? REBUILDING : (this.context.eviction.refusal ?? REBUILDING);
  }

  /** True from the time when the disk becomes too full to accept appends until the replica has caught up again. */
  private get isLogPaused(): boolean {
    return this.context?.intake.isBehind === true;
  }

  /** Returns `context`. If it is null, first passes the reason why this replica is unavailable to `done`. */
  private orFail(context: Context | null, done: (result: SessionResult<never>) => void): Context | null {
    if (context === null) done(this.unavailable());
    return context;
  }

  private unavailable(): { ok: false; code: number; message: string; retryAfterMs: number } {
    return { ok: false, code: ErrorCode.CONNECTIONLOSS, message: this.unavailableReason, retryAfterMs: RETRY_AFTER_MS };
  }

  openWatch(call: WatchCall, sink: WatchSink): { cancel(): void } {
    const context = this.servingStreams;
    if (context === null || (call.allowReadOnly !== true && this.servingCalls === null)) {
      sink.end(ErrorCode.CONNECTIONLOSS, this.unavailableReason, RETRY_AFTER_MS);
      return { cancel: () => undefined };
    }
    context.periodicTasks.onCall();
    return context.watchStreams.open(call, sink);
  }

  chargeWait(bytes: number, identities: readonly string[], authorization?: Credential): SessionResult<() => void> {
    if (this.context === null) return this.unavailable();
    const { watchBudget } = this.context;
    const release = watchBudget.charge(bytes, identities, authorization, identityName(identities));
    if (release !== null) return { ok: true, value: release };
    return { ok: false, code: ErrorCode.THROTTLEDOP, message: watchBudget.refusal, retryAfterMs: RETRY_AFTER_MS };
  }

  /** See `Tree.releaseFreed`. */
  releaseFreed(bytesMin: number): boolean {
    return this.tree?.releaseFreed(bytesMin) === true;
  }

  saveSnapshot(call: MembershipCall, sink: PartSink): { cancel(): void } {
    const context = this.serving;
    if (context !== null) return context.savedSnapshots.open(call, sink);
    sink.end(ErrorCode.CONNECTIONLOSS, this.unavailableReason, RETRY_AFTER_MS);
    return { cancel: () => undefined };
  }

  purgeHistory(call: MembershipCall, done: (result: SessionResult<{ zxid: number }>) => void): void {
    const context = this.orFail(this.serving, done);
    if (context !== null) purgeHistory(context, call, done);
  }

  // Import from ZooKeeper.

  importState(call: MembershipCall, batch: ImportBatch, done: (result: SessionResult<{ zxid: number }>) => void): void {
    this.orFail(this.serving, done)?.stateImport.submit(call, batch, done);
  }

  get importPhase(): ImportPhase {
    return this.tree?.imports.phase ?? 'none';
  }

  onImportPhaseChanged(listener: () => void): void {
    this.importListeners.add(listener);
  }

  private readonly notifyImportListeners = (): void => {
    if (this.importPhase === 'none') return;
    this.ports.clock.defer(() => {
      if (!this.stopping) for (const listener of this.importListeners) listener();
    });
  };

  // Status and administration.

  /** On a leader, the total size of the writes that are waiting to be proposed or applied. */
  get waitingBytes(): number {
    return this.context === null ? 0 : this.context.proposer.bytesWaiting + this.context.apply.heldBytes;
  }

  get recipeZnodesZxid(): number {
    return this.tree?.recipeZnodesZxid ?? 0;
  }

  get clusterId(): string {
    return this.tree?.clusterId ?? '';
  }

  zookeeperIds(): ReadonlyMap<number, bigint> {
    const { tree } = this;
    const finishedZxid = tree?.imports.finishedZxid ?? 0;
    if (finishedZxid !== 0 && finishedZxid === this.imported.finishedZxid) return this.imported.ids;
    const ids = new Map<number, bigint>();
    tree?.forEachSession(({ id, zookeeperId }) => {
      if (zookeeperId !== null) ids.set(id, zookeeperId);
    });
    this.imported = { finishedZxid, ids };
    return ids;
  }

  status(): EngineStatus {
    const levelProblem = this.gate?.problem ?? this.context?.levels.problem ?? null;
    const lifecycle = {
      connections: this.connections,
      ready: this.isReady,
      ...(levelProblem !== null && { levelProblem }),
      ...(this.bootstrap !== null && { bootstrapAdvice: this.bootstrap.advice() }),
    };
    return this.context === null ? startingStatus(this.options, this.recovered, lifecycle) : memberStatus(this.context, lifecycle);
  }

  private get tree(): Tree | undefined {
    return (this.context ?? this.recovered)?.tree;
  }

  inspect(withPaths: boolean): Inspection {
    const { context } = this;
    return context === null ? EMPTY_INSPECTION : inspect(context, withPaths);
  }

  get appliedZxid(): number {
    return this.context?.tree.appliedZxid ?? 0;
  }

  get policyZxid(): number {
    return this.context?.tree.callers.policy?.zxid ?? 0;
  }

  get hasFoundCluster(): boolean {
    return this.bootstrap?.hasFoundCluster ?? false;
  }

  initialize(members?: EngineOptions['initialMembers'], expected?: readonly ReplicaId[]): string | null {
    if (this.bootstrap !== null) return this.bootstrap.initialize(members, expected);
    return this.recovered === null ? 'this replica is still starting; try again' : 'this replica already belongs to a cluster';
  }

  get missingInitialMembers(): EngineOptions['initialMembers'] {
    return this.bootstrap?.missingInitialMembers ?? [];
  }

  transferLeadership(to: ReplicaId | null, done: (result: SessionResult<ReplicaId>) => void): void {
    transferLeadership(this.context, to, done);
  }

  /**
   * First step of a graceful shutdown: transfers leadership, then ends client streams so that the clients attach to another replica. Unary
   * calls are still served.
   */
  retire(done: () => void): void {
    this.retiring = true;
    const { context } = this;
    if (context === null) {
      done();
      return;
    }
    context.reporter.isRetiring = true;
    transferLeadershipAtShutdown(context, () => {
      context.eviction.endAll(SHUTTING_DOWN);
      context.savedSnapshots.endAll(SHUTTING_DOWN);
      done();
    });
  }

  /** Performs a graceful shutdown: retires the replica, then closes the stores. */
  stop(done: () => void): void {
    if (this.stopping) return;
    this.stopping = true;
    this.bootstrap?.stop();
    this.gate?.stop();
    this.retire(() => {
      const { context } = this;
      if (context === null) {
        this.closeStores(null, done);
        return;
      }
      // Wait one tick so that the last frames are sent.
      this.ports.clock.defer(() => {
        context.live.stop();
        this.closeStores(context, done);
      });
    });
  }

  private closeStores(context: Context | null, done: () => void): void {
    const closeOthers = (): void => this.ports.snapshots.close(() => this.ports.tailMarker.close(() => done()));
    if (context !== null) context.live.closeLog(closeOthers);
    else this.ports.log.close(closeOthers);
  }
}
