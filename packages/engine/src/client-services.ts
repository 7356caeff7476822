import type { Input, Raft, ReplicaId } from '@grove/raft';
import type { TreeApi, WatchTableApi } from '@grove/tree';
import { ErrorCode } from '@grove/wire';
import type { ImportPhase } from '@grove/wire';
import { Admission } from './admission/admission';
import type { ClusterPressure } from './admission/cluster-pressure';
import { RequestMemory } from './admission/request-memory';
import { createResourceMonitors } from './admission/resource-monitors';
import type { ResourceMonitors } from './admission/resource-monitors';
import { SessionAdmission } from './admission/session-admission';
import type { MissedEventsPort } from './api';
import { Authenticator } from './authentication/authenticator';
import { CallerIdentities } from './authentication/caller';
import type { BufferedConnection, SessionWatcher } from './clients/connection-roles';
import { SILENT_ELECTION_TIMEOUTS, type KnownLeader } from './clients/known-leader';
import { ResumeGate } from './clients/resume-gate';
import type { AttachQueue } from './clients/session-attach-queue';
import type { ConnectionHost, SessionConnection } from './clients/session-connection';
import { SessionManager } from './clients/session-lifecycle';
import type { SessionReports } from './clients/session-reports';
import { hashSessionSecret } from './clients/session-secret';
import { StateImport } from './clients/state-import';
import { UnaryCalls } from './clients/unary-calls';
import type { UnaryServices } from './clients/unary-calls';
import { UnarySessions } from './clients/unary-sessions';
import { RunningClock } from './consensus/running-clock';
import type { EventDispatch } from './delivery/event-dispatch';
import { OutgoingFrames } from './delivery/outgoing-frames';
import { WatchDelivery } from './delivery/watch-delivery';
import { FairScheduler } from './fairness/fair-scheduler';
import { SessionCounts } from './fairness/session-counts';
import type { FlushScheduler } from './flush-scheduler';
import type { ApplyLoop } from './log/apply-loop';
import type { Forwarder } from './log/forwarder';
import type { SlowRequests } from './log/slow-requests';
import type { EngineOptions } from './options';
import type { EngineObserver, EnginePorts } from './ports';
import { Freshness } from './reads/freshness';
import type { ReadBarrier } from './reads/read-barrier';
import { ReadBudget } from './reads/read-budget';
import { ReplicaLag } from './reads/replica-lag';
import { ReportSender } from './report-sender';
import { TrafficCounts } from './traffic/traffic-counts';
import { TrafficSampler } from './traffic/traffic-sampler';
import type { WatchBudget } from './watches/watch-budget';
import type { WatchStreams } from './watches/watch-streams';

const SECRET_BYTES = 16;
const IMPORTED_WITHOUT_EVENTS = 'an import from ZooKeeper has changed the tree without watch events: read it again, then start a new watch';
const IMPORT_PHASE_MESSAGES = {
  importing: 'ZooKeeper is authoritative; writes are rejected until an import from ZooKeeper finishes',
  finished: 'the import from ZooKeeper has finished, and the cluster accepts writes',
  exporting: 'the return to ZooKeeper has begun; writes are rejected',
} as const;

/** Lazy access to the parts of the replica that are constructed after `ClientServices`. */
export interface ServingReplica {
  raft(): Raft;
  step(input: Input): void;
  apply(): ApplyLoop;
  forwardNow(): void;
  /** Returns true if the local state is known to have diverged. */
  isDiverged(): boolean;
  onImportPhaseChanged(): void;
}

/**
 * Wires together the client-facing components of a replica: authentication, admission, sessions, reads, watches and outgoing frames. A
 * component that the hot path uses is a direct field, even if `resources`, `delivery` or `sessions` owns it.
 */
export class ClientServices implements ConnectionHost, UnaryServices {
  readonly replica: ReplicaId;
  readonly limits: EngineOptions;
  private readonly callers: CallerIdentities;
  readonly logins: Authenticator;
  readonly resources: ResourceMonitors;
  readonly pressure: ClusterPressure;
  readonly admission: Admission;
  readonly sessionAdmission: SessionAdmission;
  readonly fairness: FairScheduler;
  readonly sessionCounts: SessionCounts;
  readonly freshness: Freshness;
  readonly runningClock: RunningClock;
  readonly lag: ReplicaLag;
  readonly resumeGate = new ResumeGate(this);
  /** Why calls and new sessions are rejected unless they allow stale reads, or null if they are accepted. */
  refusal: string | null = null;
  readonly readTurn: ReadBudget;
  readonly sessions: SessionManager;
  readonly reports: SessionReports;
  readonly reporter: ReportSender;
  readonly delivery: WatchDelivery;
  readonly events: EventDispatch;
  readonly unary: UnaryCalls;
  readonly unarySessions: UnarySessions;
  readonly stateImport: StateImport;
  readonly watchStreams: WatchStreams;
  readonly watchBudget: WatchBudget;
  readonly missedEvents: MissedEventsPort | undefined;
  readonly requestMemory: RequestMemory;
  readonly attaches: AttachQueue;
  readonly frames = new OutgoingFrames();
  readonly traffic = new TrafficCounts();
  readonly shares: TrafficSampler;
  readonly observe: EngineObserver;
  private importPhase: ImportPhase;
  /** The result of `isFresh` in this tick, or null if no session has read yet. */
  private wasFreshInTurn: boolean | null = null;

  constructor(
    options: EngineOptions,
    private readonly ports: EnginePorts,
    private currentTree: TreeApi,
    readonly forwarder: Forwarder,
    readonly slow: SlowRequests,
    readonly barrier: ReadBarrier,
    private readonly leader: KnownLeader,
    private readonly turn: FlushScheduler,
    private readonly servingReplica: ServingReplica,
  ) {
    const { requestFlush } = turn;
    this.replica = options.replica;
    this.shares = new TrafficSampler(this.nowMsOfClock);
    this.observe = ports.host.observe;
    this.limits = options;
    this.missedEvents = ports.missedEvents;
    this.callers = new CallerIdentities(options);
    this.logins = new Authenticator(this.callers, ports, {
      tree: () => this.currentTree,
      isFresh: () => this.isFresh(),
      catchUp: (callback) => this.unary.catchUp(callback),
    });
    currentTree.audit.auditor = ports.audit ?? null;
    this.requestMemory = new RequestMemory(options.maxBacklogBytes);
    this.resources = this.createResourceMonitors();
    this.pressure = this.resources.pressure;
    this.admission = new Admission(
      options,
      forwarder,
      this.pressure,
      (path) => this.currentTree.dataLength(path),
      (path) => this.currentTree.lookup(path) !== null,
      () => this.currentTree.featureLevel,
    );
    this.fairness = new FairScheduler(options, ports.clock, requestFlush, (identity, outcome) => {
      this.shares.countLimited(identity, outcome);
      this.traffic.limited[outcome] += 1;
      requestFlush();
    });
    this.sessionCounts = new SessionCounts(options, () => this.currentTree);
    this.sessionCounts.recount();
    this.sessionAdmission = new SessionAdmission(this.admission, this.fairness, this.sessionCounts, ports);
    this.freshness = new Freshness(barrier, SILENT_ELECTION_TIMEOUTS * options.electionTimeoutMsMax, options.electionTimeoutMsMax);
    this.runningClock = new RunningClock(ports.clock);
    this.lag = new ReplicaLag(options, this.runningClock);
    this.readTurn = new ReadBudget(requestFlush);
    this.sessions = this.createSessionManager();
    this.reports = this.sessions.reports;
    this.attaches = this.sessions.attaches;
    this.unary = new UnaryCalls(this);
    this.unarySessions = new UnarySessions(this, this.unary);
    this.stateImport = new StateImport(this);
    this.importPhase = currentTree.imports.phase;
    this.delivery = this.createWatchDelivery();
    this.events = this.delivery.events;
    this.watchStreams = this.delivery.streams;
    this.watchBudget = this.delivery.budget;
    this.reporter = new ReportSender(options, ports.transport, leader, this.sessions, this.resources, this.delivery, servingReplica);
  }

  private createResourceMonitors(): ResourceMonitors {
    return createResourceMonitors(this.limits, this.ports, {
      tree: () => this.currentTree,
      config: () => this.servingReplica.raft().config,
      barrier: this.barrier,
      // Event delivery and a setWatches request each hold a position in the history while they are in progress.
      isHistoryInUse: () => this.events.isPending || this.watchBudget.hasReservations,
      onDiskFull: () => {
        this.endAll('the disk of this replica is full: connect to another replica');
        this.unary.failAll();
      },
    });
  }

  private createSessionManager(): SessionManager {
    const { clock, host, random } = this.ports;
    return new SessionManager({
      replica: this.replica,
      forwarder: this.forwarder,
      tree: () => this.currentTree,
      nowMs: () => clock.nowMs(),
      runningClock: this.runningClock,
      defer: (callback) => this.turn.defer(callback),
      sendReport: (report) => this.reporter.sendReport(report),
      barrier: this.barrier,
      firstRound: 1 + Math.floor(random.next() * 2 ** 40),
      countExpired: (count) => host.observe.sessionsExpired(count),
    });
  }

  private createWatchDelivery(): WatchDelivery {
    return new WatchDelivery(this.limits, this.ports, {
      tree: () => this.currentTree,
      barrier: this.barrier,
      logins: this.logins,
      fairness: this.fairness,
      isFresh: () => this.isFresh(),
      requestFlush: this.turn.requestFlush,
      announceValueInterest: () => this.reporter.announceValueInterest(),
      announceCommitInterest: () => this.sessions.report(this.leader.id),
      onHistoryLost: () => {
        this.sessions.endAll(
          'watch events were lost because the change history was compacted: reattach the session and set its watches again',
        );
      },
    });
  }

  tree(): TreeApi {
    return this.currentTree;
  }

  /** Replaces the tree after a snapshot from the leader is installed. */
  replaceTree(tree: TreeApi): void {
    this.currentTree = tree;
    tree.audit.auditor = this.ports.audit ?? null;
    // Record the snapshot in the audit log to explain a gap in that log: in-flight writes that the snapshot already includes produce no
    // audit records.
    this.logins.record('snapshotInstalled', { sessionId: 0, identities: [] }, ErrorCode.OK);
    this.delivery.values.onReplaced();
    this.sessions.ledger.clear();
    this.sessionCounts.recount();
  }

  /** Handles the steps of a migration from or to ZooKeeper. Called after every change of the state. */
  checkImportPhase(): void {
    const { phase } = this.currentTree.imports;
    if (phase === this.importPhase) return;
    // An import produces no events. The tree ends the sessions that missed them, but does not know the Watch streams.
    if (phase === 'importing' || this.importPhase === 'importing' || this.importPhase === 'none')
      this.watchStreams.endStarted(ErrorCode.COMPACTED, IMPORTED_WITHOUT_EVENTS);
    this.importPhase = phase;
    const { appliedZxid: zxid, znodeCount: znodes, sessionCount: sessions } = this.currentTree;
    if (phase !== 'none') this.ports.host.log('info', IMPORT_PHASE_MESSAGES[phase], { zxid, znodes, sessions });
    // A later leader must not deduct the silence from before the change.
    this.sessions.ledger.clear();
    this.sessions.leadership?.onImportPhaseChanged();
    this.servingReplica.onImportPhaseChanged();
  }

  nowMs(): number {
    return this.ports.clock.nowMs();
  }

  readonly nowMsOfClock = (): number => this.ports.clock.nowMs();

  // Methods that set up sessions.

  negotiateTimeoutMs(requestedMs: number): number {
    const { sessionTimeoutMsMin, sessionTimeoutMsMax, sessionTimeoutMsDefault } = this.limits;
    const timeoutMs = requestedMs > 0 ? requestedMs : sessionTimeoutMsDefault;
    return Math.min(sessionTimeoutMsMax, Math.max(sessionTimeoutMsMin, timeoutMs));
  }

  newSecret(): Uint8Array {
    return this.ports.random.bytes(SECRET_BYTES);
  }

  hashSecret(secret: Uint8Array): Uint8Array {
    return hashSessionSecret(secret);
  }

  get superuser(): string {
    return this.callers.superuser;
  }

  // Methods that serve reads.

  /** Returns true if local reads may be served: the replica has caught up, is in contact with the leader and is not lagging. */
  isFresh(): boolean {
    return !this.lag.isStale && !this.lag.isCutOff && this.freshness.isFresh(this.ports.clock.nowMs());
  }

  /** Like `isFresh`, but reads the clock only once per tick. */
  isFreshInTurn(): boolean {
    if (this.wasFreshInTurn !== null) return this.wasFreshInTurn;
    this.turn.requestFlush();
    return (this.wasFreshInTurn = this.isFresh());
  }

  endTurn(): void {
    this.wasFreshInTurn = null;
    this.readTurn.end();
  }

  /** Returns true if this replica was caught up earlier, and knows that too few voters are running to form a quorum. */
  isQuorumDown(): boolean {
    if (!this.freshness.wasFresh || this.leader.leaderlessMs(this.nowMs()) < this.limits.electionTimeoutMsMax) return false;
    const raft = this.servingReplica.raft();
    return !raft.isQuorumWith(raft.config.members.map(({ id }) => id).filter((id) => this.ports.transport.isDown?.(id) !== true));
  }

  get watches(): WatchTableApi<SessionWatcher> {
    return this.events.watches;
  }

  /** Memory used by this replica's clients outside the replicated state: watches, Watch streams and queued requests. */
  get clientBytes(): number {
    return this.watches.bytes + this.watchStreams.bytes + this.watchStreams.unreadBytes + this.requestMemory.bytes;
  }

  holdApply(holder: object): void {
    this.servingReplica.apply().hold(holder);
  }

  releaseApply(holder: object): void {
    // Defer resuming the apply loop, because applying entries would re-enter the connection that is calling this method.
    this.turn.defer(() => {
      this.servingReplica.apply().release(holder);
    });
  }

  countReads(count: number): void {
    this.traffic.countReads(count);
  }

  forwardNow(): void {
    this.servingReplica.forwardNow();
  }

  countWrite(): void {
    this.traffic.countWrite(this.nowMsOfClock);
  }

  countAnswer(): void {
    this.traffic.answered += 1;
  }

  // Methods that manage connections.

  starts(connection: SessionConnection, allowsReadOnly: boolean): void {
    if (this.refusal === null || allowsReadOnly) this.sessions.starts(connection, allowsReadOnly);
    else connection.end(ErrorCode.CONNECTIONLOSS, this.refusal);
    if (this.refusal !== null && allowsReadOnly) this.turn.defer(() => this.sessions.startReadOnly());
  }

  /** Sets the reason for which calls and new sessions are rejected, and fails those that are waiting. */
  setRefusal(refusal: string | null): void {
    if (refusal === this.refusal) return;
    this.refusal = refusal;
    if (refusal === null) return;
    this.sessions.endStarting(refusal);
    this.unary.failAll(refusal);
  }

  hostsReadOnly(connection: SessionConnection): void {
    this.sessions.hostsReadOnly(connection);
  }

  hosts(connection: SessionConnection): void {
    this.sessions.hosts(connection);
    // A diverged replica must not serve clients. End the stream if the state diverged while this session was still starting.
    if (this.servingReplica.isDiverged())
      connection.end(ErrorCode.CONNECTIONLOSS, 'this replica is rebuilding its state: connect to another replica');
  }

  dropped(connection: SessionConnection): void {
    this.sessions.dropped(connection);
  }

  markEvent(connection: BufferedConnection, bytes: number): void {
    this.frames.markEvent(connection, bytes);
    this.turn.requestFlush();
  }

  markDirty(connection: BufferedConnection): void {
    // Hot path: called for every response. If the connection is marked dirty, a flush is already scheduled.
    if (connection.dirty) return;
    this.frames.mark(connection);
    this.turn.requestFlush();
  }

  /** Ends all client streams so that the clients reconnect to another replica. */
  endAll(message: string): void {
    this.sessions.endAll(message);
    this.watchStreams.endAll(ErrorCode.CONNECTIONLOSS, message);
  }

  stop(): void {
    this.delivery.stop();
    this.fairness.stop();
    this.unary.failAll();
  }
}
