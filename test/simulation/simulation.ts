import type { EngineOptions, EngineStatus } from '@grove/engine';
import { ClusterStatus } from './cluster-status';
import { DurableLog, type LogListener } from './environment/durable-log';
import { engineOptionsOf, memberOf } from './environment/engine-options';
import { EventQueue, Phase } from './environment/event-queue';
import type { FaultContext } from './faults/fault-context';
import { LivenessPeriod } from './liveness-period';
import { withLimits } from './fixed-limits';
import { withDrawnAge, withDrawnSettings } from './settings';
import { FaultSchedule } from './faults/fault-schedule';
import { History } from './history';
import { checkClientHistory } from './invariants/client-history';
import { ResponseAfterCommit } from './invariants/response-after-commit';
import { ClusterId } from './invariants/cluster-id';
import { ClusterTime } from './invariants/cluster-time';
import { CommitRule } from './invariants/commit-rule';
import { CommittedLog } from './invariants/committed-log';
import { EarlyCommitRule } from './invariants/early-commit-rule';
import { ElectionSafety } from './invariants/election-safety';
import { checkFinalState, readFinalState, type FinalState } from './invariants/final-state';
import { LeaderCompleteness } from './invariants/leader-completeness';
import { LogMatching } from './invariants/log-matching';
import { checkMembershipResponses } from './invariants/membership-responses';
import { MembershipRules } from './invariants/membership-rules';
import { MemoryBounds } from './invariants/memory-bounds';
import { PreferenceBackoff } from './invariants/preference-backoff';
import { RecordedHistory } from './invariants/recorded-history';
import { SessionExpiry } from './invariants/session-expiry';
import { SilentDivergence } from './invariants/silent-divergence';
import { StateDigests } from './invariants/state-digests';
import { checkStrayVolumes } from './invariants/stray-volumes';
import { durableCopyOf, internalsOf } from './environment/engine-internals';
import { JournalOverlay } from './environment/journal-overlay';
import { MembershipRequests } from './faults/membership-requests';
import { MembershipChanges } from './faults/membership-changes';
import { ENTRIES_MIN, SIMULATED_MS_MIN, PLANTED_IN_TIMELINESS, planOf, type LivenessPlan, type SimulationPlan } from './plan';
import { engineFactory } from './planted/planted-faults';
import { PeerMessages } from './environment/peer-messages';
import { SeededRandom } from '@grove/test-kit';
import { replay } from './replay';
import type { SeedOptions, SeedResult } from './seed-result';
import { SimulatedDisk } from './environment/simulated-disk';
import { SimulatedHistory } from './environment/simulated-history';
import { SimulatedNetwork } from './environment/simulated-network';
import {
  SimulatedReplica,
  WALL_START_MS,
  type EngineFactory,
  type ReplicaListener,
  type ReplicaProcess,
} from './environment/simulated-replica';
import { ClonedReplicas } from './faults/cloned-replicas';
import { Purges } from './faults/purges';
import { StateCorruption } from './faults/state-corruption';
import { Strays } from './faults/strays';
import { injectSlowdowns } from './faults/slowdowns';
import { checkRefusals } from './invariants/needless-refusals';
import { CommitTimes } from './timeliness/commit-times';
import { runTimeliness } from './timeliness/timeliness-run';
import { Trace } from './trace';
import { Upgrades } from './faults/upgrades';
import type { ClientListener } from './clients/client-listener';
import { Clients } from './clients/clients';
import type { Violation, Report } from './violation';
import { stepClock } from './faults/wrong-clock';

/** Maximum log length: about ten times the number of entries that clients submit in a run, including retries. */
const ENTRIES_MAX = 8_000;

/** Checks that the log does not grow without bound, for example because of a retry loop. */
function checkLogGrowth(entries: number, report: Report): void {
  if (entries > ENTRIES_MAX) report('log growth', `the log has ${entries} entries, far more than the clients submitted`);
}

/** No faults are injected during this initial period, while the cluster bootstraps. */
const BOOTSTRAP_MS = 1_500;
/** Time limit, after the faults end, for a leader to be elected and for every replica to serve requests. */
const RECOVERY_MS_MAX = 15_000;
const DRAIN_MS_MAX = 15_000;
const WORKLOAD_MS_MAX = 90_000;
const CONVERGENCE_MS_MAX = 10_000;
/** Every time limit in this file grows by this many election timeouts. */
const ELECTIONS_PER_LIMIT = 10;
const LIVENESS_MS_MAX = 120_000;
/** A wall clock with a larger offset counts as wrong. */
const CLOCK_OFFSET_MS_MAX = 50;
const FINAL_READS_MAX = 50;
const FINAL_READ_EVERY_MS = 40;
const STEP_MS = 100;
/** Out of phase with the replicas' periodic work, which may begin a heartbeat round at every multiple of `STEP_MS`. */
const IDLE_STEP_MS = 37;
/**
 * Time limit for a cloned replica to exit instead of running alongside its original. Peers repeat their identity check of a clone every
 * second.
 */
const COPIES_END_MS_MAX = 5_000;
/** Time limit, after the faults end, for a majority to form and to outvote a replica whose state is wrong. */
const DIVERGENCE_MS_MAX = 15_000;

/**
 * Runs one seed: its main run, from an empty cluster to the final checks, and then its timeliness scenario. A planted fault runs only the
 * part that can detect it. The same seed always produces the same sequence of events.
 */
export function runSeed(seed: number, options: SeedOptions = {}): SeedResult {
  const { planted = null, trace = false } = options;
  const plan = withDrawnAge(withDrawnSettings(planOf(seed, planted)));
  const skipsMainRun = PLANTED_IN_TIMELINESS.some((fault) => fault === planted);
  const main = withLimits(plan.limits, () => new Simulation(plan, trace)[skipsMainRun ? 'result' : 'run']());
  if (main.violation !== null || (planted !== null && !skipsMainRun)) return main;
  const timeliness = runTimeliness(seed, trace);
  return { ...main, ...timeliness, trace: [...main.trace, ...timeliness.trace] };
}

class Simulation implements LogListener, ReplicaListener, ClientListener {
  private readonly queue = new EventQueue();
  private readonly trace: Trace;
  private readonly history = new History();
  private readonly commits = new CommitTimes();
  private readonly logs = new Map<number, DurableLog>();
  private readonly journals = new Map<number, JournalOverlay>();
  /** Number of replica startups that replayed journal records because those records were missing from the store. */
  private journalsReplayed = 0;
  private readonly replicas: SimulatedReplica[] = [];
  private readonly users: Clients;
  private readonly membership: MembershipChanges;
  private readonly membershipRequests: MembershipRequests;
  private readonly strays: Strays;
  private readonly upgrades: Upgrades;
  private readonly copies: ClonedReplicas;
  private readonly histories = new Map<number, SimulatedHistory>();
  private readonly purges: Purges;
  private readonly faultContext: FaultContext;
  private readonly faults: FaultSchedule;
  private violation: Violation | null = null;
  private truncations = 0;
  private replayedCounts = { reaped: 0, subtreesDeleted: 0, refusedByAcl: 0, refusedByQuota: 0, repeatedRequestIds: 0 };
  private snapshotInstalls = 0;
  private crashes = 0;
  private readonly volumes = new Map<number, number>();

  private readonly report = (invariant: string, message: string): void => {
    if (this.divergence.excuses(invariant)) return;
    this.violation ??= { invariant, message, atMs: this.queue.nowMs };
    this.trace.add('VIOLATED', `${invariant}: ${message}`);
  };
  private readonly electionSafety = new ElectionSafety(this.report);
  private readonly logMatching = new LogMatching(this.report);
  private readonly sessionExpiry = new SessionExpiry(
    this.report,
    () => this.queue.nowMs,
    (term) => this.electionSafety.leaderOf(term),
    (sessionId) => this.users.isTrusted(sessionId),
  );
  private readonly clusterTime: ClusterTime | null;
  private readonly committed = new CommittedLog(this.report, (block, id) => {
    const replica = this.replicas[id - 1];
    const tree = replica === undefined ? undefined : internalsOf(replica)?.tree;
    this.sessionExpiry.onCommitted(block, (sessionId) => tree?.session(sessionId) !== undefined);
    this.clusterTime?.onCommitted(block);
  });
  private readonly cluster = new ClusterStatus(this.replicas, this.logs, () => this.committed.lastIndex);
  private readonly leaderCompleteness = new LeaderCompleteness(this.report, this.committed);
  private readonly commitRule = new CommitRule(this.report);
  private readonly earlyCommitRule = new EarlyCommitRule(this.report);
  private readonly membershipRules = new MembershipRules(this.report, this.logs);
  private readonly digests = new StateDigests(this.report);
  private readonly clusterId = new ClusterId(this.report);
  private readonly divergence = new SilentDivergence(this.report, () => this.queue.nowMs, this.digests);
  private readonly corruption: StateCorruption;
  private readonly responseAfterCommit = new ResponseAfterCommit(this.report, this.logs, () => this.quorum());
  private readonly recordedHistory = new RecordedHistory(this.report, (id) => this.replicas[id - 1]);
  private readonly bounds: MemoryBounds;
  private readonly preference: PreferenceBackoff;

  constructor(
    private readonly plan: SimulationPlan,
    traced: boolean,
  ) {
    const random = new SeededRandom(plan.seed);
    this.trace = new Trace(traced, () => this.queue.nowMs);
    this.preference = new PreferenceBackoff(this.report, plan.limits.preferenceWaitMs);
    const hasClockOffsets = plan.clocks.some(({ wallOffsetMs }) => Math.abs(wallOffsetMs) > CLOCK_OFFSET_MS_MAX);
    this.clusterTime = hasClockOffsets
      ? null
      : new ClusterTime(this.report, () => WALL_START_MS + this.queue.nowMs, plan.wrongClock === null);
    const peerMessages = new PeerMessages({
      onVoteGranted: (voter, term, candidate) => {
        this.electionSafety.onVoteGranted(`replica ${voter} (volume ${this.volumes.get(voter) ?? 0})`, term, candidate);
        const replica = this.replicas[voter - 1];
        if (replica !== undefined) this.faults.onVoted(replica);
      },
      onSnapshotInstalled: () => this.snapshotInstalls++,
    });
    const network = new SimulatedNetwork(this.queue, random.fork(), plan.network, {
      onSend: (from, to, channel, bytes) => {
        peerMessages.onSend(from, to, channel, bytes);
        if (this.trace.enabled) this.trace.add(`r${from}`, `→ r${to} ${channel} ${bytes.length} bytes`);
      },
      // A replica that its leader dials at a stale address is as impaired as one behind a partition.
      onUnreachable: (from, to, untilMs) => {
        if (this.replicas[from - 1]?.status?.role === 'leader') this.sessionExpiry.onDisturbed(to, untilMs);
      },
    });
    const members = Array.from({ length: plan.replicas }, (_, at) => memberOf(at + 1));
    const allReplicas: SimulatedReplica[] = [];
    const replicaOf = (id: number, random: SeededRandom, options: EngineOptions): SimulatedReplica => {
      const log = new DurableLog(id, this);
      this.logs.set(id, log);
      const overlay = new JournalOverlay({
        onDurablePut: (store, key, value) => log.onDurablePut(store, key, value),
        onDurableDelete: (store, key) => log.onDurableDelete(store, key),
        onDurableBatch: (store) => log.onDurableBatch(store),
        onDurableJournal: () => log.onDurableJournal(),
        onWiped: () => {
          this.volumes.set(id, (this.volumes.get(id) ?? 0) + 1);
          log.onWiped();
        },
      });
      this.journals.set(id, overlay);
      const disk = new SimulatedDisk(this.queue, random.fork(), plan.disk, overlay);
      const clock = plan.clocks[id - 1] ?? { rate: 1, wallOffsetMs: 0 };
      const optionsNow = (): EngineOptions => ({
        ...options,
        ...this.upgrades.versionAtStart(id),
        initialMembers: options.initialMembers.map((member) => ({ ...member, peerAddress: allReplicas[member.id - 1]?.peerAddress ?? '' })),
      });
      if (plan.recordsHistory) this.histories.set(id, new SimulatedHistory(id, this.divergence.skipCorrupted(this.recordedHistory)));
      const makeEngine: EngineFactory = (engineOptions, ports) => {
        const history = this.histories.get(id)?.reopen(ports.clock);
        const create = engineFactory(plan.planted);
        return this.divergence.watch(id, history === undefined ? ports : { ...ports, history }, (all) => create(engineOptions, all));
      };
      const created = new SimulatedReplica(id, disk, this.queue, network, random.fork(), clock, optionsNow, makeEngine, this);
      allReplicas.push(created);
      return created;
    };
    this.upgrades = new Upgrades(plan, this.queue, new SeededRandom(plan.seed, 7), this.replicas, this.trace, (replica, untilMs) =>
      this.sessionExpiry.onDisturbed(replica, untilMs),
    );
    for (const { id } of members) this.replicas.push(replicaOf(id, random, engineOptionsOf(plan, id, members)));
    this.bounds = new MemoryBounds(this.report, engineOptionsOf(plan, 1, members));
    this.users = new Clients(plan, this.queue, random, this.history, this.replicas, this, this.report, this.trace);
    const separateRandom = new SeededRandom(plan.seed, 4);
    const latecomers = Array.from({ length: plan.latecomers }, (_, at) => {
      const id = plan.replicas + at + 1;
      const known = [...members, memberOf(id)];
      return replicaOf(id, separateRandom, { ...engineOptionsOf(plan, id, known), joinsOnly: separateRandom.chance(0.5) });
    });
    this.membershipRequests = new MembershipRequests(this.queue, this.trace, (replica, process, zxid) =>
      this.onStateExposed(replica, process, zxid),
    );
    this.membership = new MembershipChanges(
      this.queue,
      separateRandom,
      this.replicas,
      latecomers,
      this.membershipRequests,
      this.trace,
      (replica, untilMs) => this.sessionExpiry.onDisturbed(replica, untilMs),
    );
    this.strays = new Strays(plan, this.queue, separateRandom.fork(), network, this.replicas, this.report, this.trace, (replica, untilMs) =>
      this.sessionExpiry.onDisturbed(replica, untilMs),
    );
    this.copies = new ClonedReplicas(
      plan,
      this.queue,
      new SeededRandom(plan.seed, 7),
      network,
      (id) => engineOptionsOf(plan, id, members),
      this.replicas,
      this.report,
      this.trace,
    );
    this.purges = new Purges(this.queue, new SeededRandom(plan.seed, 13), this.replicas, this.histories, this.report, this.trace);
    this.faultContext = {
      plan,
      queue: this.queue,
      random: random.fork(),
      network,
      replicas: this.replicas,
      users: this.users,
      trace: this.trace,
      disturbed: (replicas, untilMs) => replicas.forEach((replica) => this.sessionExpiry.onDisturbed(replica, untilMs)),
    };
    this.corruption = new StateCorruption({ ...this.faultContext, random: new SeededRandom(plan.seed, 21) }, this.cluster, this.divergence);
    this.faults = new FaultSchedule(this.faultContext, {
      cluster: this.cluster,
      membership: this.membership,
      strays: this.strays,
      copies: this.copies,
      journalMark: (replica) => this.journals.get(replica)?.mark ?? null,
    });
  }

  run(): SeedResult {
    this.upgrades.begin(BOOTSTRAP_MS);
    for (const replica of this.replicas) replica.start();
    this.users.start();
    const faultsFromMs = BOOTSTRAP_MS + this.plan.agingMs;
    // An aged cluster has expired a session.
    if (this.plan.agingMs > 0) this.queue.after(BOOTSTRAP_MS, null, Phase.io, () => this.users.clients[0]?.leave());
    this.faults.start(this.plan, this.replicas, faultsFromMs, this.plan.faultsEndMs);
    injectSlowdowns({ ...this.faultContext, random: new SeededRandom(this.plan.seed, 32) }, faultsFromMs, this.plan.faultsEndMs);
    if (this.plan.adminActionEveryMs !== null) {
      this.membership.sendConcurrentRequests(faultsFromMs, this.plan.adminActionEveryMs, this.plan.faultsEndMs);
      this.membership.watchAddresses();
    }
    if (this.plan.corruptsMemory) this.corruption.start(faultsFromMs, this.plan.faultsEndMs);
    if (this.plan.purgeEveryMs !== null) this.purges.start(this.plan.purgeEveryMs, this.plan.faultsEndMs);
    const wrong = this.replicas.find(({ id }) => id === this.plan.wrongClock);
    if (wrong !== undefined) stepClock(wrong, this.queue, new SeededRandom(this.plan.seed, 9), this.plan.faultsEndMs, this.trace);
    this.advance(this.plan.faultsEndMs);
    this.upgrades.finish();
    this.endFaults();
    if (this.divergence.hasStoredWrongState) return this.result();
    if (this.plan.liveness !== null) this.checkLiveness(this.plan.liveness);
    this.await(
      'copies',
      COPIES_END_MS_MAX,
      () => this.copies.lingering === null,
      () => `the cloned replica ${this.copies.lingering ?? ''} is still running alongside its original`,
    );
    this.await(
      'liveness',
      WORKLOAD_MS_MAX,
      () => this.committed.entries >= ENTRIES_MIN && this.queue.nowMs >= SIMULATED_MS_MIN - 1_000,
      () => `only ${this.committed.entries} entries were committed`,
    );
    const users = [...this.users.clients, ...this.users.callers];
    for (const user of users) user.finish();
    this.await(
      'liveness',
      DRAIN_MS_MAX,
      () => users.every((user) => user.finished),
      () => `requests without a response: ${users.map((user) => `${user.name} ${user.unanswered}`).join(', ')}; ${this.cluster.describe()}`,
    );
    this.await(
      'convergence',
      CONVERGENCE_MS_MAX,
      () => this.cluster.hasConverged(),
      () => `the replicas did not converge: ${this.cluster.describe()}`,
    );
    const lastZxid = this.committed.lastIndex;
    this.await(
      'liveness',
      DRAIN_MS_MAX,
      () => this.users.watchers.every((watcher) => watcher.receivedZxid >= lastZxid),
      () =>
        `Watch streams have not reached zxid ${lastZxid}: ${this.users.watchers.map(({ name, receivedZxid }) => `${name} ${receivedZxid}`).join(', ')}`,
    );
    this.await(
      'bounded memory',
      DRAIN_MS_MAX,
      () => this.leftovers().length === 0,
      () => this.leftovers().join('; '),
      IDLE_STEP_MS,
    );
    this.await(
      'purge',
      DRAIN_MS_MAX,
      () => this.purges.areComplete,
      () => 'a replica has not completed the last purge',
    );
    this.purges.checkAll();
    this.await(
      'history',
      DRAIN_MS_MAX,
      () => this.replicas.every(({ id }) => this.histories.get(id)?.isCompleteUpTo(lastZxid) ?? true),
      () => `a replica's history has not reached zxid ${lastZxid}`,
    );
    this.advance(SIMULATED_MS_MIN);
    const finalState = this.violation === null ? this.readFinalState() : null;
    if (this.violation === null && finalState !== null) this.checkHistory(finalState);
    return this.result();
  }

  /** Heals all faults, and waits until the cluster is available. */
  private endFaults(): void {
    this.trace.add('world', 'fault injection ends');
    // Stay on a whole tick, or events that are due at once would be rounded up into the future.
    this.advance(Math.ceil(this.faults.stop()));
    this.await(
      'divergence',
      DIVERGENCE_MS_MAX,
      () => this.divergence.isResolved,
      () => `a replica has diverged but is still serving: ${this.cluster.describe()}`,
    );
    this.await(
      'liveness',
      RECOVERY_MS_MAX,
      () => this.recovered() && this.replicas.every(({ id }) => this.cluster.isIntact(id)),
      () => `the cluster has not recovered after the faults ended: ${this.cluster.describe()}`,
    );
  }

  private checkLiveness(plan: LivenessPlan): void {
    if (this.violation !== null) return;
    const { faultContext: context, cluster, faults, commits, report } = this;
    const period = new LivenessPeriod(plan, {
      context,
      cluster,
      faults,
      commits,
      report,
      hasExpired: (id) => this.sessionExpiry.hasExpired(id),
    });
    this.await(
      'liveness',
      LIVENESS_MS_MAX,
      () => period.isOver,
      () => `the dead session has not expired: ${cluster.describe()}`,
    );
    period.stop();
    this.endFaults();
  }

  // ─── Replica events ───

  onStarted(replica: SimulatedReplica): void {
    const inJournal = this.journals.get(replica.id)?.liveRecords ?? 0;
    if (inJournal > 0) this.journalsReplayed++;
    if (this.trace.enabled)
      this.trace.add(`r${replica.id}`, `starts (start ${replica.starts}) with ${inJournal} records only in the journal`);
    this.committed.forget(replica.id);
    this.commitRule.forget(replica.id);
    this.sessionExpiry.onDisturbed(replica.id, this.queue.nowMs);
  }

  onEnded(replica: SimulatedReplica, reason: string): void {
    this.crashes++;
    if (this.trace.enabled) this.trace.add(`r${replica.id}`, `exited: ${reason}`);
    this.sessionExpiry.onDisturbed(replica.id, this.queue.nowMs);
    this.divergence.onEnded(replica.id);
    this.users.onReplicaEnded();
    this.faults.onEnded(replica);
  }

  onStatus(replica: SimulatedReplica, status: EngineStatus): void {
    const log = this.logs.get(replica.id);
    if (log === undefined) return;
    if (this.trace.enabled) {
      this.trace.add(
        `r${replica.id}`,
        `${status.role} of term ${status.term}, leader ${status.leader}, log ${log.lastIndex}, commit ${status.commitIndex}, applied ${status.appliedIndex}`,
      );
    }
    const applied = durableCopyOf(replica, this.logs, status.appliedIndex);
    if (applied !== undefined) this.committed.onApplied(replica.id, status.term, applied, status.appliedIndex);
    this.commits.onApplied(this.committed.lastIndex, this.queue.nowMs);
    checkLogGrowth(this.committed.entries, this.report);
    this.commitRule.onState(replica.id, status.role, status.term, status.commitIndex, log);
    if (status.role === 'leader' && this.electionSafety.onLeader(replica.id, status.term)) {
      this.leaderCompleteness.onElected(replica.id, status.term, log);
      this.sessionExpiry.onElected(status.term);
      if (this.plan.adminActionEveryMs !== null) this.membership.requestEarlyChanges(replica);
    }
    const raft = internalsOf(replica)?.raft;
    if (raft !== undefined) this.earlyCommitRule.onState(replica.id, raft, log);
    if (status.role === 'leader' && raft?.role === 'leader') this.membershipRules.onLeader(replica.id, raft);
    const engine = replica.process?.engine;
    if (engine !== null && engine !== undefined) this.bounds.onTick(replica.id, engine);
    if (this.divergence.isWrong(replica.id)) return;
    // A replica that waits to join reports the level of its stored data, which it has not applied yet.
    if (raft !== undefined) this.clusterId.onState(replica.id, status.featureLevel, status.clusterId);
    if (status.digestZxid > 0) this.digests.onApplied(replica.id, status.digestZxid, status.digest);
  }

  onFatal(replica: SimulatedReplica, reason: string, error: Error | null): void {
    const text = `${reason}${error === null ? '' : `: ${error.stack ?? error.message}`}`;
    if (this.trace.enabled) this.trace.add(`r${replica.id}`, `fatal: ${text}`);
    if (this.divergence.onFailed(replica.id, reason, error) || this.upgrades.isRefusal(reason, error)) return;
    if (!(replica.disk.writeFailed && error?.message.includes('(simulated)') === true))
      this.report('fatal', `replica ${replica.id} exited with a fatal error although no disk write had failed: ${text}`);
  }

  onThrown(replica: SimulatedReplica, error: unknown): void {
    if (this.divergence.onFailed(replica.id, String(error))) return;
    this.report('exception', `replica ${replica.id}: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
  }

  onLog(replica: SimulatedReplica, level: string, message: string, fields: string): void {
    if (this.trace.enabled) this.trace.add(`r${replica.id}`, `${level}: ${message} ${fields}`);
    if (replica.process !== null) this.preference.onLog(replica.process, message, fields, this.queue.nowMs);
    // A leader proposes nothing during a transfer, so an expiry that it had already decided is committed late.
    if (message.endsWith('accepting proposals again')) this.sessionExpiry.onDisturbed(replica.id, this.queue.nowMs);
    if (this.divergence.onLog(replica.id, message) || level !== 'error') return;
    // A snapshot error is a violation unless a disk fault has corrupted data.
    const isUnexpected = message.includes('snapshot') && this.faults.damages === 0 && !this.corruption.hasCorruptedChunk;
    if (isUnexpected || message.includes('state digest mismatch')) this.report('errors', `replica ${replica.id}: ${message} ${fields}`);
  }

  onDurableLogChanged(replica: number, log: DurableLog, added: Parameters<LogMatching['onAdded']>[2]): void {
    this.logMatching.onAdded(replica, log, added);
    this.membershipRules.onDurable(added);
  }

  onTruncated(replica: number, fromIndex: number): void {
    this.truncations++;
    if (this.trace.enabled) this.trace.add(`r${replica}`, `truncates its log from ${fromIndex}`);
  }

  // ─── Client events ───

  onStateExposed(replica: SimulatedReplica, process: ReplicaProcess, zxid: number): void {
    this.divergence.onStateExposed(replica.id);
    // Return early if the cached values show that the zxid is applied and durable. This is the usual case, and it avoids the expensive
    // `status()` call.
    if (zxid <= process.appliedIndex && this.responseAfterCommit.isKnownDurable(zxid)) return;
    const status = process.engine?.status();
    if (status === undefined) return;
    // Also consider `digestZxid`, because `appliedIndex` only marks the end of the last fully applied log block. A response can be sent
    // partway through a block, when the state is ahead of `appliedIndex`.
    process.appliedIndex = Math.max(status.appliedIndex, status.digestZxid);
    this.responseAfterCommit.onAnswer(replica, { appliedIndex: process.appliedIndex, commitIndex: status.commitIndex }, zxid);
  }

  committedZxid(): number {
    return this.committed.lastIndex;
  }

  onSessionActivity(replica: SimulatedReplica, sessionId: number): void {
    this.sessionExpiry.onSessionContact(replica.id, sessionId);
  }

  onBacklog(replica: SimulatedReplica, backlogBytes: number, frameBytes: number): void {
    this.bounds.onBacklog(replica.id, backlogBytes, frameBytes);
  }

  // ─── Run control ───

  /** Runs until `untilMs` or the first violation. */
  private advance(untilMs: number): void {
    while (this.violation === null && this.queue.step(untilMs));
    if (this.violation === null) this.queue.nowMs = Math.max(this.queue.nowMs, untilMs);
  }

  private await(invariant: string, withinMs: number, reached: () => boolean, message: () => string, stepMs = STEP_MS): void {
    const deadlineMs = this.queue.nowMs + withinMs + ELECTIONS_PER_LIMIT * this.plan.timeouts.electionTimeoutMsMax;
    while (this.violation === null && !reached()) {
      if (this.queue.nowMs >= deadlineMs) {
        this.report(invariant, message());
        return;
      }
      this.advance(this.queue.nowMs + stepMs);
    }
  }

  private recovered(): boolean {
    return !this.membership.isBusy && this.upgrades.isRaised && this.cluster.isAvailable();
  }

  private quorum(): number {
    // The quorum is based on the smallest voter set seen in the run, so the result is a lower bound on the number of durable copies of a
    // committed entry.
    return Math.floor(Math.min(this.plan.replicas, this.membership.votersMin) / 2) + 1 - (this.faults.recovering === null ? 0 : 1);
  }

  /**
   * Describes the replicas' pending state. Callers must poll this method, because a replica releases the state of a forwarded write
   * slightly after it has sent the response.
   */
  private leftovers(): string[] {
    const found: string[] = [];
    const bounds = new MemoryBounds((_, message) => found.push(message), engineOptionsOf(this.plan, 1, []));
    for (const replica of this.replicas) {
      const engine = replica.process?.engine;
      if (engine !== null && engine !== undefined) bounds.onIdle(replica.id, engine, this.logs.get(replica.id));
    }
    return found;
  }

  private readFinalState(): FinalState | null {
    const [replica] = this.replicas;
    const engine = replica?.process?.engine;
    if (engine === null || engine === undefined) return null;
    // Read again if the log has grown meanwhile, for example because a znode was reaped.
    for (let attempt = 1; ; attempt++) {
      const state = readFinalState(engine, (ms) => this.advance(this.queue.nowMs + ms));
      if (state.zxid === this.committed.lastIndex || attempt === FINAL_READS_MAX) return state;
      this.advance(this.queue.nowMs + FINAL_READ_EVERY_MS);
    }
  }

  private checkHistory(finalState: FinalState): void {
    const reads = this.history.requests.filter((request) => !request.isWrite);
    const replayed = replay(this.committed.blocks, reads);
    this.replayedCounts = replayed.tree.counts;
    checkClientHistory(this.history, replayed, this.report);
    checkRefusals(this.history, replayed, this.commits, this.report);
    checkMembershipResponses(this.membershipRequests.all, this.committed.blocks, this.plan.replicas, this.report);
    checkStrayVolumes(this.strays.volumes, this.committed.blocks, this.report);
    this.recordedHistory.check(this.committed.blocks, replayed);
    checkFinalState(finalState, replayed, this.report);
  }

  result(): SeedResult {
    return {
      seed: this.plan.seed,
      violation: this.violation,
      simulatedMs: this.queue.nowMs,
      entries: this.committed.entries,
      events: this.queue.eventsRun,
      elections: this.electionSafety.elections,
      truncations: this.truncations,
      snapshotInstalls: this.snapshotInstalls,
      crashes: this.crashes,
      crashesBetweenEffects: this.replicas.reduce((sum, replica) => sum + replica.crashesBetweenEffects, 0),
      volumesLost: this.faults.counts.wipe + this.faults.damages,
      journalsReplayed: this.journalsReplayed,
      journalsDamaged: this.faults.counts.corruptJournal + this.faults.counts.loseJournal,
      diskFaults: this.faults.counts.diskHang + this.faults.counts.diskSlow + this.faults.counts.diskError + this.faults.counts.diskFull,
      writesAnswered: this.history.writesAnswered,
      ...this.replayedCounts,
      readsAnswered: this.history.readsAnswered,
      watchEvents: this.history.eventsReceived,
      streamEvents: this.history.streamEvents,
      streamsResumed: this.history.streamsResumed,
      watchesLost: this.history.watchesLost,
      unaryAnswered: this.history.unaryAnswered,
      unaryRepeated: this.history.unaryRepeated,
      sessions: this.history.sessionsOpened,
      sessionsMoved: this.history.moves,
      sessionsExpired: this.sessionExpiry.expired,
      pagesContinued: this.history.pagesContinued,
      watchesRemoved: this.history.watchesRemoved,
      readOnlyStarts: this.history.readOnlyStarts,
      readOnlyReads: this.history.readOnlyReads,
      readOnlyRefusals: this.history.readOnlyRefusals,
      sessionsClosed: this.history.closes.length,
      membershipChanges: this.membership.changes,
      membersAdded: this.membership.grown,
      membersMoved: this.membership.moved,
      jointChanges: this.membershipRules.committed,
      straysStarted: this.strays.started,
      copiesStarted: this.copies.started,
      copiesEnded: this.copies.endedThemselves,
      membershipDone: this.membershipRequests.done,
      membershipRefused: this.membershipRequests.refused,
      divergencesNoticed: this.divergence.detected,
      versionsChanged: this.upgrades.changes,
      versionsRefused: this.upgrades.refused,
      changesRecorded: this.recordedHistory.changes,
      historyGaps: this.recordedHistory.gaps,
      purges: this.purges.confirmed,
      preferredTransfers: this.preference.transfers,
      livenessPeriods: this.plan.liveness === null ? 0 : 1,
      clientsRescued: 0,
      eventBatches: 0,
      attachBacklogs: 0,
      trace: this.trace.lines,
    };
  }
}
