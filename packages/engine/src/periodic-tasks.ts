import { PressureFlag, isMigrating } from '@grove/wire';
import type { ClientServices } from './client-services';
import type { KnownLeader } from './clients/known-leader';
import { CommitWatchdog } from './consensus/commit-watchdog';
import type { LeaderPreference } from './consensus/leader-preference';
import type { RollbackDetector } from './consensus/rollback-detector';
import type { HistoryRecorder } from './history/history-recorder';
import { INTERVAL_MS, PeriodicTimer } from './periodic-timer';
import { promotion } from './membership/configuration-rules';
import type { MembershipService } from './membership/membership-service';
import type { EngineOptions } from './options';
import type { EnginePorts } from './ports';
import type { StateIntegrity } from './state-integrity';
import { QuotaWarnings } from './state/quota-warnings';
import { Reaper } from './state/reaper';
import type { Recovered } from './state/startup';
import type { WritePath } from './write-path';

/** Number of timer intervals between the reports of active sessions to the leader. */
const ROUNDS_PER_REPORT = 2;
/** If the timer fires late this many times in a row, the cause is assumed to be an overloaded machine rather than a single pause. */
const LATE_ROUNDS_MAX = 10;
/** If rounds keep running late, the commit watchdog runs in every second one. A leader that keeps pausing must be replaced too. */
const LATE_ROUNDS_TO_WATCH = 2;
/** Interval between leadership transfer attempts when the leader's disk is nearly full. Each attempt briefly stalls writes. */
const HANDOVER_EVERY_MS = 10_000;
/** The shortest interval between warnings about overdue commits. */
const WARN_EVERY_MS = 10_000;
/** Number of timer intervals between cleanups, such as dropping abandoned reads. */
const ROUNDS_PER_CLEANUP = 20;
/** A replica stays active for this many timer intervals after an event, which covers the grace periods and notices that follow from it. */
const ACTIVE_ROUNDS = 24;
/** The most timer intervals that an idle replica sleeps. A sleep is also limited to an election timeout, to keep a leader's reads fresh. */
const IDLE_ROUNDS_MAX = 10;

export interface PeriodicTasksDeps {
  readonly clients: ClientServices;
  readonly writes: WritePath;
  readonly membership: MembershipService;
  readonly leader: KnownLeader;
  readonly rollbackDetector: RollbackDetector;
  readonly recorder: HistoryRecorder | null;
  readonly integrity: StateIntegrity;
  readonly preference: LeaderPreference;
  /** Disconnects removed peers whose grace period has ended. */
  checkPeers(nowMs: number): void;
  checkLag(nowMs: number): void;
  requestFlush(): void;
}

/**
 * Runs the periodic tasks. Housekeeping runs every 50 ms while the replica is active, and about twice per second while it is idle, so a
 * missed event delays a task but never omits it. The tasks that serve clients keep their own pace for as long as there are clients.
 */
export class PeriodicTasks {
  private readonly timer: PeriodicTimer;
  private readonly reaper: Reaper;
  private readonly quotas: QuotaWarnings;
  private readonly watchdog: CommitWatchdog;
  private readonly idleRounds: number;
  private readonly isPreferred: boolean;
  /** The number of timer intervals until this replica is idle. */
  private activeRounds = ACTIVE_ROUNDS;
  private readonly dueRound = { report: ROUNDS_PER_REPORT, housekeeping: 0, cleanup: ROUNDS_PER_CLEANUP };
  private lateRounds = 0;
  private handoverDueMs = 0;
  private warningDueMs = 0;
  private damaged: boolean;
  private readonly preferredLeaders: readonly number[];
  /** The preferred leaders that were not voters at the last check, comma-separated. */
  private ignoredPreferences = '';

  constructor(
    options: EngineOptions,
    private readonly ports: EnginePorts,
    private readonly recovered: Recovered,
    private readonly deps: PeriodicTasksDeps,
  ) {
    const { clock, host } = ports;
    const { clients } = deps;
    this.damaged = recovered.damaged;
    this.preferredLeaders = options.preferredLeaders;
    this.watchdog = new CommitWatchdog(
      deps.writes.consensus.raft,
      deps.writes.consensus.progress,
      options.replica,
      options.electionTimeoutMsMax,
    );
    this.reaper = new Reaper({
      forwarder: clients.forwarder,
      intervalMs: options.reapIntervalMs,
      tree: () => clients.tree(),
      nowMs: () => clock.nowMs(),
    });
    this.quotas = new QuotaWarnings({
      overruns: () => clients.tree().quotaOverruns(),
      warn: (message, fields) => {
        host.log('warn', message, fields);
      },
    });
    this.isPreferred = options.preferredLeaders.includes(options.replica);
    this.idleRounds = Math.max(1, Math.min(IDLE_ROUNDS_MAX, Math.floor(options.electionTimeoutMsMax / INTERVAL_MS)));
    this.timer = new PeriodicTimer(clock, (round, late) => this.runRound(round, late));
  }

  /** Must be called if the log, the leader or the membership may change. */
  activate(): void {
    this.activeRounds = ACTIVE_ROUNDS;
    this.timer.wake();
  }

  /** Must be called for a request that has no session. */
  onCall(): void {
    this.timer.wake();
  }

  start(): void {
    this.timer.start();
  }

  stop(): void {
    this.timer.stop();
  }

  beginLeading(): void {
    this.deps.clients.pressure.beginLeading();
    this.reaper.beginLeading();
  }

  endLeading(): void {
    this.deps.clients.pressure.endLeading();
    this.reaper.endLeading();
    this.deps.preference.endLeading();
  }

  /** Returns the number of timer intervals until the next round. */
  private runRound(round: number, late: boolean): number {
    const { clients, integrity } = this.deps;
    const nowMs = this.ports.clock.nowMs();
    this.serveClients(round, nowMs, late);
    const isScrubbing = integrity.scrub(nowMs);
    if (this.activeRounds > 0 || round >= this.dueRound.housekeeping) {
      this.dueRound.housekeeping = round + this.idleRounds;
      this.runHousekeeping(round, nowMs, late);
      if (clients.tree().compact() || this.isUnsettled()) this.activeRounds = ACTIVE_ROUNDS;
    }
    if (this.activeRounds > 0) {
      this.activeRounds -= 1;
      this.ports.host.onActive?.();
      return 1;
    }
    if (isScrubbing || clients.watchStreams.size > 0) return 1;
    // A session expires only after a report from its replica, and a gap in the reports disqualifies a preferred leader.
    return (clients.tree().sessionCount > 0 || this.isPreferred ? this.dueRound.report : this.dueRound.housekeeping) - round;
  }

  /** Returns true while this replica waits for something that housekeeping must retry, continue or time out. */
  private isUnsettled(): boolean {
    const { clients, integrity, leader, writes } = this.deps;
    return (
      !leader.isServing ||
      !clients.isFresh() ||
      clients.forwarder.pendingCount > 0 ||
      (clients.pressure.own | clients.pressure.refused) !== 0 ||
      writes.apply.appliedIndex < writes.consensus.raft.lastIndex ||
      integrity.guard.isDisputed ||
      this.reaper.isScanning
    );
  }

  private serveClients(round: number, nowMs: number, late: boolean): void {
    const { clients, leader } = this.deps;
    if (round >= this.dueRound.report) {
      this.dueRound.report = round + ROUNDS_PER_REPORT;
      clients.sessions.report(leader.id);
    }
    this.deps.checkLag(nowMs);
    clients.barrier.retry();
    clients.unary.sweep(nowMs);
    // A unary read or a rejected call is answered at once, so no flush follows that would report it.
    clients.traffic.report(this.ports.host.observe, nowMs, clients.forwarder.pendingCount > 0);
    if (clients.watchStreams.size > 0) this.deps.requestFlush();
    if (!leader.isReadyLeader) return;
    clients.freshness.touchAsLeader(nowMs);
    // Skip session expiry after the event loop was blocked, because reports of active sessions may still be waiting to be read. If the
    // timer is always late, expire sessions occasionally anyway.
    this.lateRounds = late ? this.lateRounds + 1 : 0;
    clients.sessions.leadership?.poll(this.lateRounds % LATE_ROUNDS_MAX === 0);
  }

  private runHousekeeping(round: number, nowMs: number, late: boolean): void {
    const { clients, leader, membership, writes } = this.deps;
    this.recovered.log.noteCommitted(writes.apply.appliedIndex);
    clients.forwarder.checkStalled(nowMs, leader.id !== null && writes.consensus.raft.role !== 'leader');
    this.settleRepair();
    // Record whether this replica is the only voter. Skip this if the log is damaged, because its configuration may be outdated.
    if (!this.damaged) this.recovered.log.noteSoleVoter(writes.consensus.raft.isSoleVoter);
    if (round >= this.dueRound.cleanup) {
      this.dueRound.cleanup += ROUNDS_PER_CLEANUP;
      this.recovered.log.writeCommittedIfIdle();
      clients.barrier.dropAbandoned();
      clients.sessions.endUnread();
      clients.fairness.dropUnused();
      if (leader.isReadyLeader) this.noteAcknowledged();
      if (leader.id !== 0) this.warnOfIgnoredPreferences();
    }
    membership.poll();
    this.deps.checkPeers(nowMs);
    this.deps.recorder?.poll(nowMs);
    clients.resources.disk.poll(nowMs);
    this.deps.integrity.poll();
    clients.resources.memory.poll();
    clients.pressure.poll();
    if (leader.isReadyLeader) this.runLeaderTasks(nowMs);
    // In a late round, the leader's messages may still be unread. A replica that keeps stalling must still act once it has no leader.
    if (!late || leader.id === null) leader.evaluate(nowMs, clients.sessions);
    if (this.lateRounds % LATE_ROUNDS_TO_WATCH === 0) this.transferIfCommitsStall(nowMs);
    writes.proposer.pump();
  }

  private runLeaderTasks(nowMs: number): void {
    const { clients, writes } = this.deps;
    if (!isMigrating(clients.tree().imports.phase)) this.reaper.poll();
    this.quotas.poll(nowMs);
    this.transferIfDiskLow(nowMs);
    this.transferIfPreferred(nowMs);
    const config = promotion(writes.consensus.raft);
    if (config !== null) writes.consensus.step({ type: 'proposeConfig', config });
  }

  /** Transfers leadership if this replica's disk is nearly full. Unlike a follower, a leader cannot stop appending to its log. */
  private transferIfDiskLow(nowMs: number): void {
    if (nowMs < this.handoverDueMs) return;
    const { raft } = this.deps.writes.consensus;
    const to = this.deps.clients.pressure.successor((id) => raft.matchIndexOf(id));
    if (to === null) return;
    this.handoverDueMs = nowMs + HANDOVER_EVERY_MS;
    this.deps.writes.consensus.step({ type: 'transferLeadership', to });
  }

  private transferIfCommitsStall(nowMs: number): void {
    const { clients, writes } = this.deps;
    const request = this.watchdog.poll(clients.runningClock.nowMs());
    // If disks are full, the followers refuse appends, and another leader would not help.
    if (request === null || (clients.pressure.refused & PressureFlag.disk) !== 0) return;
    writes.consensus.step({ type: 'requestSuccessor', ...request });
    clients.lag.onSuccessorRequested();
    if (nowMs < this.warningDueMs) return;
    this.warningDueMs = nowMs + WARN_EVERY_MS;
    const problem = request.only === undefined ? 'writes are not being committed' : `writes from replica ${request.only} arrive slowly`;
    this.ports.host.log(
      'warn',
      `${problem}, so another voter is asked to lead if it can do better; check the network and the disks of the replicas`,
    );
  }

  private transferIfPreferred(nowMs: number): void {
    const to = this.deps.preference.takeSuccessor(nowMs);
    if (to === null) return;
    this.ports.host.log('info', 'transferring leadership to a preferred replica', { to });
    this.deps.writes.consensus.step({ type: 'transferLeadership', to });
  }

  private warnOfIgnoredPreferences(): void {
    const { members } = this.deps.writes.consensus.raft.config;
    const ignored = this.preferredLeaders.filter((id) => !members.some((member) => member.id === id && member.voter)).join();
    if (ignored !== '' && ignored !== this.ignoredPreferences)
      this.ports.host.log('warn', '--preferred-leaders lists replicas that are not voters; they are ignored', { replicas: ignored });
    this.ignoredPreferences = ignored;
  }

  private noteAcknowledged(): void {
    const { raft } = this.deps.writes.consensus;
    for (const { id } of raft.config.members) this.deps.rollbackDetector.onAcknowledged(id, raft.matchIndexOf(id));
  }

  /** Durably marks a damaged log as repaired once the replica has caught up with the leader. */
  private settleRepair(): void {
    if (!this.damaged || this.deps.writes.consensus.raft.damaged) return;
    this.damaged = false;
    this.recovered.log.markRepaired((error) => {
      if (error !== null) this.ports.host.fatal('failed to mark the log as repaired', error);
      else this.ports.host.log('info', 'log repair complete; this replica can vote again');
    });
  }
}
