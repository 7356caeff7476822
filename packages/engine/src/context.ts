import { votersOf, type ClusterConfig, type Input, type Raft, type ReplicaId } from '@grove/raft';
import type { LogStore } from '@grove/storage';
import type { Tree, WatchTable } from '@grove/tree';
import { SavedSnapshots } from './administration/saved-snapshots';
import { StateImport } from './administration/state-import';
import { Admission } from './admission/admission';
import { ClusterPressure } from './admission/cluster-pressure';
import { DiskReserve } from './admission/disk-reserve';
import { LogIntake } from './admission/log-intake';
import { MemoryLimit } from './admission/memory-limit';
import { RequestMemory } from './admission/request-memory';
import { WriteBudget } from './admission/write-budget';
import { SessionAdmission } from './admission/session-admission';
import { Authenticator } from './authentication/authenticator';
import { CallerIdentities } from './authentication/caller';
import type { SessionWatcher } from './connections/session-watcher';
import { HostedSessions } from './connections/hosted-sessions';
import { BusyHeartbeats } from './consensus/busy-heartbeats';
import { CommitNotices } from './consensus/commit-notices';
import { CommitWatchdog } from './consensus/commit-watchdog';
import { Consensus } from './consensus/consensus';
import { KnownLeader } from './consensus/known-leader';
import { LeaderPreference, leaderPriorityOf } from './consensus/leader-preference';
import { PeerAddresses } from './consensus/peer-addresses';
import { ProgressExchange } from './consensus/progress-exchange';
import { createRaft } from './consensus/raft-options';
import type { RollbackDetector } from './consensus/rollback-detector';
import { RunningClock } from './consensus/running-clock';
import { SpareFollowers } from './consensus/spare-followers';
import { SuccessorCheck } from './consensus/successor-check';
import { CommitInterest } from './delivery/commit-interest';
import { EntryDelivery } from './delivery/entry-delivery';
import { EventDispatch, createWatchTable } from './delivery/event-dispatch';
import { OutgoingFrames } from './delivery/outgoing-frames';
import { ValueInterest } from './delivery/value-interest';
import { FairScheduler } from './fairness/fair-scheduler';
import { SessionCounts } from './fairness/session-counts';
import { HistoryRecorder } from './history/history-recorder';
import { DigestGuard } from './integrity/digest-guard';
import { DigestSampler } from './integrity/digest-sampler';
import { Divergence } from './integrity/divergence';
import { HistoryGuard } from './integrity/history-guard';
import { MemoryScrubber } from './integrity/memory-scrubber';
import { SnapshotConfirmation } from './integrity/snapshot-confirmation';
import { StateAudit } from './integrity/state-audit';
import { TieBreaker } from './integrity/tie-breaker';
import { ApplyLoop } from './log/apply-loop';
import { BlockTimes } from './log/block-times';
import { Forwarder } from './log/forwarder';
import { LogClock } from './log/log-clock';
import { Proposer } from './log/proposer';
import { SlowRequests } from './log/slow-requests';
import { StallGuard } from './log/stall-guard';
import { VoterClocks } from './log/voter-clocks';
import { LocalPurge } from './maintenance/local-purge';
import { QuotaWarnings } from './maintenance/quota-warnings';
import { Reaper } from './maintenance/reaper';
import { ChangeProposer } from './membership/change-proposer';
import { ChangeRequests } from './membership/change-requests';
import { FeatureLevels } from './membership/feature-levels';
import { IncarnationAdmission } from './membership/incarnation-admission';
import { MembershipService } from './membership/membership-service';
import type { EngineOptions } from './options';
import type { Clock, EnginePorts, Host, PeerTransport } from './ports';
import { Lease } from './reads/lease';
import { ReadBarrier } from './reads/read-barrier';
import { ReadBudget } from './reads/read-budget';
import { ClientEviction } from './replica/client-eviction';
import { LiveReplica } from './replica/live-replica';
import { PeerInbox } from './replica/peer-inbox';
import { PeriodicTasks } from './replica/periodic-tasks';
import { ReplicaHealth } from './replica/replica-health';
import { WritePath } from './replica/write-path';
import { ReportSender } from './sessions/report-sender';
import { AttachQueue } from './sessions/session-attach-queue';
import { SessionReports } from './sessions/session-reports';
import { SilenceLedger } from './sessions/silence-ledger';
import { SnapshotPace } from './snapshots/snapshot-pace';
import { SnapshotSchedule } from './snapshots/snapshot-schedule';
import { SnapshotTransfers } from './snapshots/snapshot-transfers';
import type { Snapshots } from './snapshots/snapshots';
import type { Recovered } from './startup/startup';
import { TrafficCounts } from './traffic/traffic-counts';
import { TrafficSampler } from './traffic/traffic-sampler';
import { UnaryCalls } from './unary/unary-calls';
import { UnarySessions } from './unary/unary-sessions';
import { WatchBudget } from './watches/watch-budget';
import { WatchStreams } from './watches/watch-streams';

/** What a replica starts from when it becomes a member of a cluster. */
export interface Startup {
  readonly recovered: Recovered;
  readonly config: ClusterConfig;
  readonly snapshots: Snapshots;
  readonly rollbackDetector: RollbackDetector;
  /** The membership version that admitted this replica, or 0 if it was admitted before this process started. */
  readonly admittedVersion: number;
  /** True if this process has just taken part in the bootstrap, so the first election need not wait for a timeout. */
  readonly isNewCluster: boolean;
  /** Called after each step of a migration from or to ZooKeeper. */
  onImportPhaseChanged(): void;
}

/**
 * The shared state and the components of a replica that is a member of a cluster. Components take the context, and call each other through it.
 *
 * The fields are initialized in order, after the constructor's parameters (`useDefineForClassFields` is off), so the shared state exists
 * first. A component's constructor may read that, but must not call another component or have any effect. `LiveReplica.start` begins the work.
 */
export class Context {
  readonly replica: ReplicaId = this.options.replica;
  readonly clock: Clock = this.ports.clock;
  readonly host: Host = this.ports.host;
  readonly transport: PeerTransport = this.ports.transport;
  readonly logStore: LogStore = this.startup.recovered.log;
  readonly snapshots: Snapshots = this.startup.snapshots;
  /** A random number that distinguishes this process's session reports from those of an earlier process. */
  readonly nonce: number = 1 + Math.floor(this.ports.random.next() * 2 ** 40);
  readonly raft: Raft = createRaft(this);
  /** Replaced when a snapshot is installed, so a component that keeps it must be reset in `LiveReplica.onSnapshotInstalled`. */
  tree: Tree = this.startup.recovered.tree;
  /**
   * The configuration as of the applied index. It is tracked here because Raft first reports the new commit index, and only then reports
   * that the configuration is committed. A snapshot taken between the two reports would omit the configuration change, and log compaction
   * would then lose the change.
   */
  committedConfig: ClusterConfig = this.startup.recovered.snapshot?.meta.config ?? this.startup.config;
  isStopped = false;
  private isFlushRequested = false;
  private cachedVoters: { readonly config: ClusterConfig; readonly ids: readonly ReplicaId[] } | null = null;

  // Consensus.
  readonly runningClock = new RunningClock(this.clock);
  readonly leader = new KnownLeader(this);
  readonly addresses = new PeerAddresses(this.replica, this.options.initialMembers);
  readonly preference = new LeaderPreference(
    leaderPriorityOf(this.replica, this.options.preferredLeaders),
    this.options.electionTimeoutMsMin,
    this.raft,
  );
  readonly progress = new ProgressExchange(this.transport, this.runningClock);
  readonly watchdog = new CommitWatchdog(this.raft, this.progress, this.replica, this.options.electionTimeoutMsMax);
  readonly successorCheck = new SuccessorCheck(this);
  readonly busy = new BusyHeartbeats(this);
  readonly notices = new CommitNotices();
  readonly spares = new SpareFollowers(this);
  readonly consensus = new Consensus(this);

  // The log.
  readonly blockTimes = new BlockTimes();
  readonly slow = new SlowRequests(this);
  readonly stalls = new StallGuard(this);
  readonly forwarder = new Forwarder(this);
  readonly voterClocks = new VoterClocks(this);
  readonly logClock = new LogClock(this);
  readonly proposer = new Proposer(this);
  readonly writes = new WritePath(this);
  readonly apply: ApplyLoop = new ApplyLoop(
    this.tree,
    this.startup.recovered.position,
    this.startup.recovered.blocks,
    this.clock,
    this.writes,
  );

  // Snapshots, history and maintenance.
  readonly snapshotPace = new SnapshotPace(this);
  readonly snapshotSchedule = new SnapshotSchedule(this);
  readonly transfers = new SnapshotTransfers(this);
  readonly recorder = this.ports.history === undefined ? null : new HistoryRecorder(this, this.ports.history);
  readonly purge = new LocalPurge(this);
  readonly reaper = new Reaper(this);
  readonly quotaWarnings = new QuotaWarnings(this);

  // Defences against a wrong state (P11).
  readonly scrubber = new MemoryScrubber(this);
  readonly digestGuard = new DigestGuard(this);
  readonly digestSampler = new DigestSampler(this);
  readonly historyGuard = new HistoryGuard(this);
  readonly audit = new StateAudit(this);
  readonly tieBreaker = new TieBreaker(this);
  readonly confirmation = new SnapshotConfirmation(this);
  readonly divergence = new Divergence(this);

  // Reads.
  readonly barrier = new ReadBarrier(this);
  readonly lease = new Lease(this);
  readonly readBudget = new ReadBudget(this);

  // Callers and their limits.
  readonly callers = new CallerIdentities(this.options);
  readonly authenticator = new Authenticator(this);
  readonly fairness = new FairScheduler(this);
  readonly sessionCounts = new SessionCounts(this);
  readonly budget = new WriteBudget(this);
  readonly requestMemory = new RequestMemory(this.options.maxBacklogBytes);
  readonly memory = new MemoryLimit(this);
  readonly disk = new DiskReserve(this);
  readonly intake = new LogIntake(this);
  readonly pressure = new ClusterPressure(this);
  readonly admission = new Admission(this);
  readonly sessionAdmission = new SessionAdmission(this);
  readonly traffic = new TrafficCounts(this);
  readonly trafficSampler = new TrafficSampler(this.clock);

  // Sessions and unary calls.
  readonly sessions = new HostedSessions(this);
  readonly reports = new SessionReports(this);
  readonly reporter = new ReportSender(this);
  readonly ledger = new SilenceLedger();
  readonly attaches = new AttachQueue(this);
  readonly unary = new UnaryCalls(this);
  readonly unarySessions = new UnarySessions(this);

  // Watches and delivery.
  readonly watches: WatchTable<SessionWatcher> = createWatchTable(this);
  readonly watchStreams = new WatchStreams(this);
  readonly watchBudget = new WatchBudget(this);
  readonly values = new ValueInterest(this);
  readonly commits = new CommitInterest(this);
  readonly events = new EventDispatch(this);
  readonly frames = new OutgoingFrames(this);
  readonly delivery = new EntryDelivery(this);

  // Membership and administration.
  readonly levels = new FeatureLevels(this);
  readonly incarnations = new IncarnationAdmission(this);
  readonly changeProposer = new ChangeProposer(this);
  readonly changeRequests = new ChangeRequests(this);
  readonly membership = new MembershipService(this);
  readonly stateImport = new StateImport(this);
  readonly savedSnapshots = new SavedSnapshots(this);

  // Events that concern several components.
  readonly health = new ReplicaHealth(this);
  readonly eviction = new ClientEviction(this);
  readonly inbox = new PeerInbox(this);
  readonly periodicTasks = new PeriodicTasks(this);
  readonly live = new LiveReplica(this);

  constructor(
    readonly options: EngineOptions,
    readonly ports: EnginePorts,
    readonly startup: Startup,
  ) {}

  /** The voters of the latest configuration, which may not include this replica. They are cached because every block needs them. */
  get voters(): readonly ReplicaId[] {
    const { config } = this.raft;
    if (this.cachedVoters?.config !== config) this.cachedVoters = { config, ids: votersOf(config) };
    return this.cachedVoters.ids;
  }

  /** Returns the monotonic time. */
  nowMs(): number {
    return this.clock.nowMs();
  }

  /** Passes an input to Raft, and executes its effects. */
  step(input: Input): void {
    this.consensus.step(input);
  }

  /** Requests one flush at the end of this tick, so that the tick's output is batched. */
  requestFlush(): void {
    if (this.isFlushRequested || this.isStopped) return;
    this.isFlushRequested = true;
    this.clock.defer(() => {
      this.isFlushRequested = false;
      if (!this.isStopped) this.live.flush();
    });
  }

  /** Runs the callback at the end of this tick, unless the replica has stopped. */
  defer(run: () => void): void {
    this.clock.defer(() => {
      if (!this.isStopped) run();
    });
  }
}
