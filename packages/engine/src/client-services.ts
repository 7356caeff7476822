import type { Input, Raft, ReplicaId } from '@grove/raft';
import type { TreeApi, WatchTableApi } from '@grove/tree';
import { ErrorCode, encodeControl } from '@grove/wire';
import type { ImportPhase } from '@grove/wire';
import { sha256 } from '@noble/hashes/sha2';
import { Admission } from './admission/admission';
import type { MissedEventsPort } from './api';
import { CallerIdentities } from './authentication/caller';
import { ClusterPressure } from './admission/cluster-pressure';
import { DiskReserve } from './admission/disk-reserve';
import { Authenticator } from './authentication/authenticator';
import { MemoryLimit } from './admission/memory-limit';
import { RequestMemory } from './admission/request-memory';
import { TrafficSampler } from './traffic/traffic-sampler';
import type { BufferedConnection, SessionWatcher } from './clients/connection-roles';
import { SILENT_ELECTION_TIMEOUTS, type KnownLeader } from './clients/known-leader';
import type { ConnectionHost, SessionConnection } from './clients/session-connection';
import { SessionManager } from './clients/session-lifecycle';
import type { SessionReports } from './clients/session-reports';
import { StateImport } from './clients/state-import';
import { UnaryCalls } from './clients/unary-calls';
import type { UnaryServices } from './clients/unary-calls';
import { UnarySessions } from './clients/unary-sessions';
import { leaderPriorityOf } from './consensus/leader-preference';
import { CommitInterest } from './delivery/commit-interest';
import { EventDispatch } from './delivery/event-dispatch';
import { OutgoingFrames } from './delivery/outgoing-frames';
import { ValueInterest } from './delivery/value-interest';
import { FairScheduler, rateLimitMessage } from './fairness/fair-scheduler';
import type { IdentityShare } from './fairness/identity-share';
import { SessionCounts } from './fairness/session-counts';
import type { ApplyLoop } from './log/apply-loop';
import type { Forwarder } from './log/forwarder';
import type { SlowRequests } from './log/slow-requests';
import type { EngineOptions } from './options';
import type { EnginePorts, Host, TimerHandle } from './ports';
import { Freshness } from './reads/freshness';
import type { ReadBarrier } from './reads/read-barrier';
import { ReadBudget } from './reads/read-budget';
import { TrafficCounts } from './traffic/traffic-counts';
import type { FlushScheduler } from './flush-scheduler';
import { WatchBudget } from './watches/watch-budget';
import { WatchStreams } from './watches/watch-streams';

const SECRET_BYTES = 16;
const REFUSAL_LOG_INTERVAL_MS = 60_000;
const IMPORTED_WITHOUT_EVENTS = 'an import from ZooKeeper has changed the tree without watch events: read it again, then start a new watch';

/** Lazy access to the parts of the replica that are constructed after `ClientServices`. */
export interface ServingReplica {
  raft(): Raft;
  step(input: Input): void;
  apply(): ApplyLoop;
  /** Returns true if the local state is known to have diverged. */
  isDiverged(): boolean;
  onImportFinished(): void;
}

/** Wires together the client-facing components of a replica: authentication, admission, sessions, reads, watches and outgoing frames. */
export class ClientServices implements ConnectionHost, UnaryServices {
  readonly replica: ReplicaId;
  readonly limits: EngineOptions;
  private readonly callers: CallerIdentities;
  readonly logins: Authenticator;
  readonly disk: DiskReserve;
  readonly memory: MemoryLimit;
  readonly shortage: ClusterPressure;
  readonly admission: Admission;
  readonly fairness: FairScheduler;
  readonly sessionCounts: SessionCounts;
  readonly freshness: Freshness;
  readonly readTurn: ReadBudget;
  readonly sessions: SessionManager;
  readonly reports: SessionReports;
  readonly values: ValueInterest;
  readonly events: EventDispatch;
  readonly unary: UnaryCalls;
  readonly unarySessions: UnarySessions;
  readonly stateImport: StateImport;
  readonly watchStreams: WatchStreams;
  readonly watchBudget: WatchBudget;
  readonly missedEvents: MissedEventsPort | undefined;
  readonly requestMemory: RequestMemory;
  readonly frames = new OutgoingFrames();
  readonly traffic = new TrafficCounts();
  readonly shares: TrafficSampler;
  /** True once a graceful shutdown has begun. */
  isRetiring = false;
  private readonly commitInterest: CommitInterest;
  private readonly startingTimer: TimerHandle;
  private importPhase: ImportPhase;
  private refusalLoggedMs = -Infinity;

  constructor(
    options: EngineOptions,
    private readonly ports: EnginePorts,
    private currentTree: TreeApi,
    readonly forwarder: Forwarder,
    readonly slow: SlowRequests,
    readonly barrier: ReadBarrier,
    private readonly leader: KnownLeader,
    private readonly turn: FlushScheduler,
    private readonly rest: ServingReplica,
  ) {
    const { clock, host } = ports;
    const { wantFlush } = turn;
    this.replica = options.replica;
    this.shares = new TrafficSampler(this.nowMsOfClock);
    this.limits = options;
    this.missedEvents = ports.missedEvents;
    this.callers = new CallerIdentities(options);
    this.logins = new Authenticator(this.callers, ports, {
      tree: () => this.currentTree,
      isFresh: () => this.isFresh(),
      catchUp: (then) => this.unary.catchUp(then),
    });
    currentTree.audit.auditor = ports.audit ?? null;
    const log: Host['log'] = (level, message, fields) => {
      host.log(level, message, fields);
    };
    this.memory = new MemoryLimit({
      maxBytes: options.memoryMaxBytes,
      memory: () => this.currentTree.memory(),
      shrinkCaches: (limits) => {
        // Do not shrink the change history while event delivery or a setWatches request is in progress, because each of them holds a
        // position in the history.
        const isInUse = this.events.isPending || this.watchBudget.hasReservations;
        this.currentTree.shrinkCaches(isInUse ? { ...limits, historyBytes: Infinity, historyAclBytes: Infinity } : limits);
      },
      log,
    });
    this.watchBudget = new WatchBudget(options, {
      usedBytes: () => this.watches.bytes + this.watchStreams.bytes,
      nowMs: this.nowMsOfClock,
      log,
    });
    this.requestMemory = new RequestMemory(options.maxBacklogBytes);
    this.disk = new DiskReserve({
      space: ports.diskSpace,
      reserveBytes: options.diskReserveBytes,
      snapshotBytes: () => this.memory.liveBytes,
      log,
    });
    this.shortage = new ClusterPressure({
      replica: options.replica,
      memory: this.memory,
      disk: this.disk,
      config: () => rest.raft().config,
      nowMs: () => clock.nowMs(),
      log,
      onStopped: () => {
        this.endAll('the disk of this replica is full: connect to another replica');
        this.unary.failAll();
      },
      catchUp: (done) => {
        barrier.linearizable({ onBarrier: done });
      },
    });
    this.admission = new Admission(
      options,
      forwarder,
      this.shortage,
      (path) => this.currentTree.dataLength(path),
      (path) => this.currentTree.lookup(path) !== null,
      () => this.currentTree.featureLevel,
    );
    this.fairness = new FairScheduler(options, clock, wantFlush, (identity, outcome) => {
      this.shares.countLimited(identity, outcome);
      this.traffic.limited[outcome] += 1;
      wantFlush();
    });
    this.sessionCounts = new SessionCounts(options, () => this.currentTree);
    this.sessionCounts.recount();
    this.freshness = new Freshness(barrier, SILENT_ELECTION_TIMEOUTS * options.electionTimeoutMsMax);
    this.readTurn = new ReadBudget(wantFlush);
    this.sessions = new SessionManager({
      replica: options.replica,
      forwarder,
      tree: () => this.currentTree,
      nowMs: () => clock.nowMs(),
      sendReport: (report) => {
        this.sendReport(report);
      },
      barrier,
      firstRound: 1 + Math.floor(ports.random.next() * 2 ** 40),
      countExpired: (count) => {
        host.observe.sessionsExpired(count);
      },
    });
    this.reports = this.sessions.reports;
    this.values = new ValueInterest(
      () => this.currentTree,
      () => {
        this.announceValueInterest();
      },
    );
    this.commitInterest = new CommitInterest(
      () => this.events.watches.size + this.watchStreams.size,
      () => {
        this.sessions.report(leader.id);
      },
    );
    const watchDeps = {
      tree: () => this.currentTree,
      countEvents: (count: number) => {
        host.observe.watchEvents(count);
      },
      valuesWanted: () => {
        this.values.activate();
      },
      onWatchAdded: () => {
        this.commitInterest.onWatch();
      },
    };
    this.events = new EventDispatch({
      ...watchDeps,
      nowMs: () => clock.nowMs(),
      onHistoryLost: () => {
        this.sessions.endAll(
          'watch events were lost because the change history was compacted: reattach the session and set its watches again',
        );
      },
    });
    this.unary = new UnaryCalls(this);
    this.unarySessions = new UnarySessions(this, this.unary);
    this.stateImport = new StateImport(this);
    this.importPhase = currentTree.imports.phase;
    this.watchStreams = new WatchStreams({
      ...watchDeps,
      budget: this.watchBudget,
      rateRefusal: (identities) => this.fairness.rateRefusal(identities),
      missedEvents: ports.missedEvents,
      maxBacklogBytes: options.maxBacklogBytes,
      barrier,
      isFresh: () => this.isFresh(),
      logins: this.logins,
      hashSecret: sha256,
      nowMs: this.nowMsOfClock,
      wantFlush,
    });
    this.values.begin();
    this.startingTimer = clock.setTimer(options.sessionTimeoutMsMax, () => {
      this.values.onStarted();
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
    this.values.onReplaced();
    this.sessions.ledger.clear();
    this.sessionCounts.recount();
  }

  /** Handles the start and the end of an import from ZooKeeper. Called after every change of the state. */
  checkImportPhase(): void {
    const { phase } = this.currentTree.imports;
    if (phase === this.importPhase) return;
    this.importPhase = phase;
    // An import produces no events. The tree ends the sessions that missed them, but does not know the Watch streams.
    this.watchStreams.endStarted(ErrorCode.COMPACTED, IMPORTED_WITHOUT_EVENTS);
    const { appliedZxid: zxid, znodeCount: znodes, sessionCount: sessions } = this.currentTree;
    if (phase === 'importing') {
      this.ports.host.log('info', 'an import from ZooKeeper has begun; other writes are rejected until it finishes', { zxid });
      return;
    }
    this.ports.host.log('info', 'the import from ZooKeeper has finished', { zxid, znodes, sessions });
    this.sessions.leadership?.onImportFinished();
    this.rest.onImportFinished();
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

  openRefusal(identities: readonly string[]): string | null {
    const overload = this.admission.startRefusal('open');
    if (overload !== null) return overload;
    const share = this.fairness.shareOf(identities);
    const refusal = this.sessionCounts.refusalOf(share.name) ?? (share.tryCharge() ? null : rateLimitMessage(share));
    if (refusal !== null) this.onSessionRefused(share, refusal);
    return refusal;
  }

  loginRefusal(sessionId: number, identities: readonly string[]): string | null {
    const refusal = this.sessionCounts.loginRefusalOf(sessionId, identities);
    if (refusal !== null) this.onSessionRefused(this.fairness.shareOf(identities), refusal);
    return refusal;
  }

  /** Logs at most one refusal per minute. The log is the only place where the user of a ZooKeeper client can find the reason. */
  private onSessionRefused(share: IdentityShare, reason: string): void {
    share.count('rejected');
    if (this.nowMs() - this.refusalLoggedMs < REFUSAL_LOG_INTERVAL_MS) return;
    this.refusalLoggedMs = this.nowMs();
    this.ports.host.log('warn', 'rejected a new session', { identity: share.name, reason });
  }

  newSecret(): Uint8Array {
    return this.ports.random.bytes(SECRET_BYTES);
  }

  hashSecret(secret: Uint8Array): Uint8Array {
    return sha256(secret);
  }

  get superuser(): string {
    return this.callers.superuser;
  }

  // Methods that serve reads.

  /**
   * Returns true if reads without a minimum zxid may be served: the replica has caught up since it started and is in contact with the
   * leader.
   */
  isFresh(): boolean {
    return this.freshness.isFresh(this.ports.clock.nowMs());
  }

  /** Returns true if the replica was caught up earlier but has now been leaderless long enough to serve read-only streams. */
  isCutOff(): boolean {
    return this.freshness.wasFresh && this.leader.leaderlessMs(this.nowMs()) >= this.limits.electionTimeoutMsMax;
  }

  get watches(): WatchTableApi<SessionWatcher> {
    return this.events.watches;
  }

  /** Memory used by this replica's clients outside the replicated state: watches, Watch streams and queued requests. */
  get clientBytes(): number {
    return this.watches.bytes + this.watchStreams.bytes + this.watchStreams.unreadBytes + this.requestMemory.bytes;
  }

  holdApply(holder: object): void {
    this.rest.apply().hold(holder);
  }

  releaseApply(holder: object): void {
    // Defer resuming the apply loop, because applying entries would re-enter the connection that is calling this method.
    this.turn.defer(() => {
      this.rest.apply().release(holder);
    });
  }

  countReads(count: number): void {
    this.traffic.countReads(count);
  }

  countWrite(): void {
    this.traffic.countWrite(this.nowMsOfClock);
  }

  countAnswer(): void {
    this.traffic.answered += 1;
  }

  // Methods that manage connections.

  startsOrReadsOnly(connection: SessionConnection): void {
    this.sessions.startsOrReadsOnly(connection);
  }

  hostsReadOnly(connection: SessionConnection): void {
    this.sessions.hostsReadOnly(connection);
  }

  hosts(connection: SessionConnection): void {
    this.sessions.hosts(connection);
    // A diverged replica must not serve clients. End the stream if the state diverged while this session was still starting.
    if (this.rest.isDiverged())
      connection.end(ErrorCode.CONNECTIONLOSS, 'this replica is rebuilding its state: connect to another replica');
  }

  dropped(connection: SessionConnection): void {
    this.sessions.dropped(connection);
  }

  markDirty(connection: BufferedConnection): void {
    // Hot path: called for every response. If the connection is marked dirty, a flush is already scheduled.
    if (connection.dirty) return;
    this.frames.mark(connection);
    this.turn.wantFlush();
  }

  /** Ends all client streams so that the clients reconnect to another replica. */
  endAll(message: string): void {
    this.sessions.endAll(message);
    this.watchStreams.endAll(ErrorCode.CONNECTIONLOSS, message);
  }

  stop(): void {
    this.ports.clock.clearTimer(this.startingTimer);
    this.fairness.stop();
    this.unary.failAll();
  }

  // Methods that send reports to other replicas.

  private sendReport(report: { readonly round: number; readonly sessionIds: readonly number[] }): void {
    const { leader, limits } = this;
    if (leader.id === null) return;
    const { term, canVote, diskWaitingMs } = this.rest.raft();
    const isHealthy = canVote && diskWaitingMs < limits.persistStallMs && !this.disk.isReached && !this.rest.isDiverged();
    const mayLead = isHealthy && !this.isRetiring;
    const valuesWanted = this.values.isActive;
    const areCommitsDelayable = this.commitInterest.takeIsDelayable();
    const { featureLevel } = limits;
    const message = encodeControl({
      type: 'sessionReport',
      term,
      ...report,
      valuesWanted,
      commitsUnhurried: areCommitsDelayable,
      featureLevel,
      shortage: this.shortage.own,
      leaderPriority: mayLead ? leaderPriorityOf(this.replica, limits.preferredLeaders) : 0,
    });
    this.ports.transport.send(leader.id, 'control', message);
  }

  private announceValueInterest(): void {
    if (!this.leader.isReadyLeader) {
      this.sessions.report(this.leader.id);
      return;
    }
    // The leader announces that a watch needs znode values by sending an unsolicited reply to a session report. Round 0 matches no actual
    // report, so this reply confirms no sessions.
    const { term, config } = this.rest.raft();
    const bytes = encodeControl({
      type: 'sessionReportReply',
      term,
      round: 0,
      refusedSessionIds: [],
      valuesWanted: true,
      ...this.shortage.decide(),
    });
    for (const { id, voter } of config.members) if (voter && id !== this.replica) this.ports.transport.send(id, 'control', bytes);
  }
}
