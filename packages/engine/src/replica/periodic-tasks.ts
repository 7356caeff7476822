import { PressureFlag, isMigrating } from '@grove/wire';
import type { Context } from '../context';
import { promotion } from '../membership/configuration-rules';
import { RENEWAL_MS } from '../reads/lease';

/** The interval between rounds. It is also the default interval of heartbeats. */
const INTERVAL_MS = 100;
/** How much longer a round waits for a heartbeat while heartbeats are arriving. Until then, no timer needs to wake the replica. */
const HEARTBEAT_WAIT_MS = 220;
/** If the timer fires late this many times in a row, the cause is assumed to be an overloaded machine rather than a single pause. */
const LATE_ROUNDS_MAX = 5;
/** If rounds keep running late, the commit watchdog runs in every second one. A leader that keeps pausing must be replaced too. */
const LATE_ROUNDS_TO_WATCH = 2;
/** Interval between leadership transfer attempts when the leader's disk is nearly full. Each attempt briefly stalls writes. */
const HANDOVER_EVERY_MS = 10_000;
/** The shortest interval between warnings about overdue commits or a stalled disk. */
const WARN_EVERY_MS = 10_000;
/** Clients do not notice one stalled disk, so a stall of this length is logged. */
const DISK_STALL_MS = 2_500;
/** Number of rounds between cleanups, such as dropping abandoned reads. */
const ROUNDS_PER_CLEANUP = 10;
/** A replica stays active for this many rounds after an event, which covers the grace periods and notices that follow from it. */
const ACTIVE_ROUNDS = 12;
/** An idle replica works in one of this many rounds, but at least once per election timeout, so that the lease is renewed in time. */
const IDLE_ROUNDS_MAX = 5;

/**
 * Runs the periodic tasks, together with the heartbeats, because waking up costs more than the work. Housekeeping runs every 100 ms while
 * the replica is active, and about twice per second while it is idle, so a missed event delays a task but never omits it. The tasks that
 * serve clients run in every round for as long as there are clients.
 */
export class PeriodicTasks {
  private dueMs = this.context.nowMs() + INTERVAL_MS;
  /** When `run` must be called if no heartbeat is sent or received first. */
  deadlineMs = this.dueMs;
  private round = 0;
  private hasCalls = false;
  private readonly idleRounds = Math.max(1, Math.min(IDLE_ROUNDS_MAX, Math.floor(this.context.options.electionTimeoutMsMax / INTERVAL_MS)));
  private readonly isPreferred = this.context.options.preferredLeaders.includes(this.context.replica);
  /** The number of rounds until this replica is idle. */
  private activeRounds = ACTIVE_ROUNDS;
  private readonly dueRound = { housekeeping: 0, cleanup: ROUNDS_PER_CLEANUP };
  private lateRounds = 0;
  private handoverDueMs = 0;
  private warningDueMs = 0;
  private damaged = this.context.startup.recovered.damaged;
  /** The preferred leaders that were not voters at the last check, comma-separated. */
  private ignoredPreferences = '';

  constructor(private readonly context: Context) {}

  /** Must be called if the log, the leader or the membership may change. */
  activate(): void {
    this.activeRounds = ACTIVE_ROUNDS;
  }

  /** Must be called for a request that has no session. */
  onCall(): void {
    this.hasCalls = true;
  }

  /**
   * Calls `exchange`, which sends or answers a heartbeat if `isHeartbeat`, and runs a round if one is nearly due. The session report comes
   * first, so that it shares the exchange. The other tasks do not delay it. `late` is true if the event loop was blocked.
   */
  run(isHeartbeat: boolean, late: boolean, exchange: () => void): void {
    const { context } = this;
    const nowMs = context.nowMs();
    const isDue = nowMs >= (isHeartbeat ? this.dueMs - INTERVAL_MS / 2 : this.deadlineMs);
    if (isDue) this.dueMs = Math.max(this.dueMs, nowMs) + INTERVAL_MS;
    const mayWait = isHeartbeat && context.health.state === 'healthy' && context.options.heartbeatIntervalMs <= INTERVAL_MS;
    if (isDue || mayWait) this.deadlineMs = this.dueMs + (mayWait ? HEARTBEAT_WAIT_MS : 0);
    if (!isDue) return exchange();
    this.round += 1;
    // The running clock counts a long gap between two readings as a pause.
    context.runningClock.nowMs();
    const isHousekeepingDue = this.activeRounds > 0 || this.round >= this.dueRound.housekeeping;
    // A session expires only after a report from its replica, and a gap in the reports disqualifies a preferred leader.
    const servesClients =
      isHousekeepingDue || this.hasCalls || context.watchStreams.size > 0 || context.tree.sessionCount > 0 || this.isPreferred;
    this.hasCalls = false;
    if (servesClients) context.sessions.report(isHeartbeat);
    context.barrier.flush();
    exchange();
    if (context.isStopped) return;
    if (servesClients) this.serveClients(nowMs, late);
    if (!context.divergence.isDiverged) context.scrubber.poll(nowMs);
    if (!isHousekeepingDue) return;
    this.dueRound.housekeeping = this.round + this.idleRounds;
    this.runHousekeeping(nowMs, late);
    if (context.tree.compact() || this.isUnsettled()) this.activate();
    if (this.activeRounds === 0) return;
    this.activeRounds -= 1;
    context.host.onActive?.();
  }

  /** Returns true while this replica waits for something that housekeeping must retry, continue or time out. */
  private isUnsettled(): boolean {
    const { context } = this;
    return (
      !context.leader.isServing ||
      context.health.state !== 'healthy' ||
      context.forwarder.pendingCount > 0 ||
      (context.pressure.own | context.pressure.refused) !== 0 ||
      context.apply.appliedIndex < context.raft.lastIndex ||
      context.digestGuard.isDisputed ||
      context.reaper.isScanning
    );
  }

  private serveClients(nowMs: number, late: boolean): void {
    const { context } = this;
    context.eviction.check(nowMs);
    context.unary.sweep(nowMs);
    // A unary read or a rejected call is answered at once, so no flush follows that would report it.
    context.traffic.report(nowMs);
    if (context.watchStreams.size > 0) context.requestFlush();
    if (!context.leader.isReadyLeader) return;
    // Skip session expiry after the event loop was blocked, because reports of active sessions may still be waiting to be read. If the
    // timer is always late, expire sessions occasionally anyway.
    this.lateRounds = late ? this.lateRounds + 1 : 0;
    context.sessions.leadership?.poll(this.lateRounds % LATE_ROUNDS_MAX === 0);
  }

  private runHousekeeping(nowMs: number, late: boolean): void {
    const { context } = this;
    context.logStore.noteCommitted(context.apply.appliedIndex);
    context.forwarder.checkStalled(nowMs, context.leader.id !== null && context.raft.role !== 'leader');
    this.settleRepair();
    // Record whether this replica is the only voter. Skip this if the log is damaged, because its configuration may be outdated.
    if (!this.damaged) context.logStore.noteSoleVoter(context.raft.isSoleVoter);
    const isCleanupDue = this.round >= this.dueRound.cleanup;
    if (isCleanupDue) {
      this.dueRound.cleanup += ROUNDS_PER_CLEANUP;
      context.logStore.writeCommittedIfIdle();
      context.barrier.dropAbandoned();
      context.sessions.endUnread();
      context.fairness.dropUnused();
      context.snapshotSchedule.checkSpace();
      context.snapshotPace.reclaim();
      if (context.leader.isReadyLeader) this.noteAcknowledged();
      if (context.leader.id !== null) this.warnOfIgnoredPreferences();
    }
    context.membership.poll();
    context.levels.poll();
    if (context.addresses.hasExpiredGrace(nowMs)) context.live.connectPeers();
    context.recorder?.poll(nowMs);
    context.disk.poll(nowMs);
    if (!late) this.warnOfStalledDisk(nowMs);
    if (!context.divergence.isDiverged) this.checkIntegrity();
    if (isCleanupDue || this.activeRounds > 0) context.memory.poll();
    context.pressure.poll();
    if (context.leader.isReadyLeader) this.runLeaderTasks(nowMs);
    // In a late round, the leader's messages may still be unread. A replica that keeps stalling must still act once it has no leader.
    if (!late || context.leader.id === null) context.leader.evaluate(nowMs);
    if (this.lateRounds % LATE_ROUNDS_TO_WATCH === 0) this.transferIfCommitsStall(nowMs);
    context.proposer.pump();
  }

  private checkIntegrity(): void {
    const { context } = this;
    context.digestSampler.poll();
    context.historyGuard.check();
    context.confirmation.poll();
    context.tieBreaker.poll();
  }

  private runLeaderTasks(nowMs: number): void {
    const { context } = this;
    if (!isMigrating(context.tree.imports.phase)) context.reaper.poll();
    context.quotaWarnings.poll(nowMs);
    this.transferIfDiskLow(nowMs);
    this.transferIfPreferred(nowMs);
    const config = promotion(context.raft);
    if (config !== null) context.step({ type: 'proposeConfig', config });
  }

  /** Transfers leadership if this replica's disk is nearly full. Unlike a follower, a leader cannot stop appending to its log. */
  private transferIfDiskLow(nowMs: number): void {
    if (nowMs < this.handoverDueMs) return;
    const to = this.context.pressure.successor();
    if (to === null) return;
    this.handoverDueMs = nowMs + HANDOVER_EVERY_MS;
    this.context.step({ type: 'transferLeadership', to });
  }

  private transferIfCommitsStall(nowMs: number): void {
    const { context } = this;
    const request = context.watchdog.poll(context.runningClock.nowMs(), context.health.unconfirmedMs - RENEWAL_MS);
    // If disks are full, the followers refuse appends, and another leader would not help.
    if (request === null || (context.pressure.refused & PressureFlag.disk) !== 0) return;
    context.step({ type: 'requestSuccessor', ...request });
    if (nowMs < this.warningDueMs) return;
    this.warningDueMs = nowMs + WARN_EVERY_MS;
    const problem = request.only === undefined ? 'writes are not being committed' : `the link to replica ${request.only} is slow or stuck`;
    context.host.log(
      'warn',
      `${problem}, so another voter is asked to lead if it can do better; check the network and the disks of the replicas`,
    );
  }

  private warnOfStalledDisk(nowMs: number): void {
    const stalledMs = Math.round(this.context.raft.diskWaitingMs);
    if (stalledMs < DISK_STALL_MS || nowMs < this.warningDueMs) return;
    this.warningDueMs = nowMs + WARN_EVERY_MS;
    this.context.host.log('warn', 'the disk is stalled, so writes depend on the disks of the other voters; check it', { stalledMs });
  }

  private transferIfPreferred(nowMs: number): void {
    const to = this.context.preference.takeSuccessor(nowMs);
    if (to === null) return;
    this.context.host.log('info', 'transferring leadership to a preferred replica', { to });
    this.context.step({ type: 'transferLeadership', to });
  }

  private warnOfIgnoredPreferences(): void {
    const { members } = this.context.raft.config;
    const ignored = this.context.options.preferredLeaders
      .filter((id) => !members.some((member) => member.id === id && member.voter))
      .join();
    if (ignored !== '' && ignored !== this.ignoredPreferences)
      this.context.host.log('warn', '--preferred-leaders lists replicas that are not voters; they are ignored', { replicas: ignored });
    this.ignoredPreferences = ignored;
  }

  private noteAcknowledged(): void {
    const { raft } = this.context;
    for (const { id } of raft.config.members) this.context.startup.rollbackDetector.onAcknowledged(id, raft.matchIndexOf(id));
  }

  /** Durably marks a damaged log as repaired once the replica has caught up with the leader. */
  private settleRepair(): void {
    if (!this.damaged || this.context.raft.damaged) return;
    this.damaged = false;
    this.context.logStore.markRepaired((error) => {
      if (error !== null) this.context.host.fatal('failed to mark the log as repaired', error);
      else this.context.host.log('info', 'log repair complete; this replica can vote again');
    });
  }
}
