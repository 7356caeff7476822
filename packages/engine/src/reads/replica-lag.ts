import type { PeerProgress } from '@grove/wire';
import { IndexLag } from '../consensus/index-lag';
import type { RunningClock } from '../consensus/running-clock';
import type { EngineOptions } from '../options';

/** A replica is cut off after an election timeout plus this long without a round trip to a leader. That is longer than a failover (P10). */
const CUT_OFF_MS = 1_000;
/** A write that takes less than this is not slow. */
const PROMPT_MS = 100;
/** Attaching a session to another replica keeps the cluster busy for at least this long. */
const MOVE_MS_PER_SESSION = 0.05;
/** A healthy replica catches up within this time after a pause or a leader change. */
const CATCH_UP_MS = 250;
/**
 * For this long after a faster replica has replaced it, a former leader counts as this far behind once its lag reaches `CATCH_UP_MS`.
 * Otherwise it would hold up its clients for another second. Without a delay, its links have probably recovered.
 */
const REPLACED_LAG_MS = 2_000;

/**
 * Decides whether this replica keeps up with the cluster (P13). It measures only effects, so one rule covers a slow or hung disk, a slow
 * link, a lost connection and a starved process.
 */
export class ReplicaLag {
  /** True while the state may be more than `lagMsMax` behind the commit index. Local reads then wait. */
  isStale = false;
  /** True while this replica is stale although the leader is not, so that its clients would be better served elsewhere. */
  isBehind = false;
  /** True while messages do not get to a leader and back. */
  isCutOff = false;
  /** For how long clients may have waited because of this replica, or 0 if that is normal. Pongs report it, in case it freezes next. */
  behindMs = 0;
  readonly cutOffMs: number;
  /** How long it would take to move this replica's sessions. A shorter delay is better waited out, so it extends the limits. */
  moveMs = 0;
  /** The part of a forwarded write's delay that the leader's queue and this replica's own lag can explain. */
  explainedMs = 0;

  private readonly lag = new IndexLag();
  private readonly lagMsMax: number;
  /** From the current leader's last heartbeat. Null without a leader, or if it runs a version that sends no progress. */
  private leaderProgress: PeerProgress | null = null;
  /** The end of this replica's log as far as the leader knows, or Infinity if that includes everything committed. */
  private acknowledgedIndex = Infinity;
  /** The commit index that this replica learned when it was last cut off. */
  private missedIndex = 0;
  /** The leader's delays since this replica's oldest unapplied commit, without those that a later one exceeds. The first is the longest. */
  private readonly leaderDelays: { readonly delayMs: number; readonly atMs: number }[] = [];
  private roundTripMs: number;
  /** When this replica first forwarded something after the leader last received any of its bytes. */
  private unreceivedSinceMs: number | null = null;
  private areForwardsLost = false;
  private term = 0;
  /** How long this replica's oldest write had been pending when it last led, until it has caught up with its successor. */
  private pendingAsLeaderMs = 0;
  private appliedAsLeader = 0;
  private successorRequestedMs = -Infinity;
  private replacedMs = -Infinity;
  /** When the current leader's first heartbeat arrived. */
  private followingSinceMs = Infinity;

  constructor(
    options: Pick<EngineOptions, 'lagMsMax' | 'electionTimeoutMsMax'>,
    private readonly clock: RunningClock,
  ) {
    this.lagMsMax = Math.max(options.lagMsMax, 2 * options.electionTimeoutMsMax);
    this.cutOffMs = options.electionTimeoutMsMax + CUT_OFF_MS;
    this.roundTripMs = clock.nowMs();
  }

  onRoleChanged(term: number, hasLeaderChanged: boolean): void {
    // A term begins only with the consent of a quorum, so an election is in progress.
    if (term > this.term) this.awaitRoundTrip();
    this.term = term;
    if (!hasLeaderChanged) return;
    this.leaderProgress = null;
    this.followingSinceMs = Infinity;
    this.acknowledgedIndex = Infinity;
    this.onForwardsSettled();
  }

  /** Handles a heartbeat of the current leader. `cappedCommit` is its commit index, capped at what this replica has acknowledged. */
  onHeartbeat(cappedCommit: number, progress: PeerProgress | undefined): void {
    const nowMs = this.clock.nowMs();
    const previous = this.leaderProgress;
    if (progress === undefined) {
      // A busy leader repeats heartbeats without progress, and an older version never sends any.
      if (previous === null) this.roundTripMs = nowMs;
      return;
    }
    this.leaderProgress = progress;
    this.followingSinceMs = Math.min(this.followingSinceMs, nowMs);
    this.acknowledgedIndex = cappedCommit < progress.commitIndex ? cappedCommit : Infinity;
    if (previous === null) this.awaitRoundTrip();
    else if (progress.receivedMessages !== previous.receivedMessages) this.roundTripMs = nowMs;
    if (progress.receivedBytes !== previous?.receivedBytes || progress.receivedBytes === 0) this.onForwardsSettled();
    else this.areForwardsLost = nowMs - (this.unreceivedSinceMs ?? nowMs) > this.lagMsMax + progress.delayMs + this.moveMs;
  }

  /**
   * Called periodically on the leader, which has heard from a quorum within the last election timeout. If it is deposed, the time for which
   * its oldest write has been pending counts as lag, and as time without a round trip.
   */
  onLeading(pendingMs: number): void {
    this.pendingAsLeaderMs = pendingMs;
    this.roundTripMs = this.clock.nowMs() - Math.max(pendingMs, this.cutOffMs - CUT_OFF_MS);
  }

  /** Called when this replica asks for a successor because its writes are overdue. */
  onSuccessorRequested(): void {
    this.successorRequestedMs = this.clock.nowMs();
  }

  /** Called when a replica campaigns at the leader's request. */
  onTransfer(): void {
    const nowMs = this.clock.nowMs();
    if (nowMs - this.successorRequestedMs < REPLACED_LAG_MS) this.replacedMs = nowMs;
  }

  /** Leaves at least one election timeout for the next round trip. */
  private awaitRoundTrip(): void {
    this.roundTripMs = Math.max(this.roundTripMs, this.clock.nowMs() - CUT_OFF_MS);
  }

  /** Called when writes are sent to a remote leader. */
  onForwarded(): void {
    this.unreceivedSinceMs ??= this.clock.nowMs();
  }

  /** Called if the leader has received more bytes from this replica, or no forwarded write is pending. */
  onForwardsSettled(): void {
    this.unreceivedSinceMs = null;
    this.areForwardsLost = false;
  }

  /** Updates the public fields. `commitIndex` is the highest that any replica has reported. Called periodically and after each heartbeat. */
  evaluate(isLeader: boolean, commitIndex: number, appliedIndex: number, queueDelayMs: number, sessions: number): void {
    const nowMs = this.clock.nowMs();
    this.moveMs = sessions * MOVE_MS_PER_SESSION;
    const leaderDelayMs = this.leaderProgress?.delayMs ?? 0;
    // Acknowledgements share a connection with forwarded writes, so they reveal a slow link to the leader. It counts only once writes have
    // been slow here but not at the leader. Until then, all links may be equally slow.
    const wasReplaced = nowMs - this.replacedMs < REPLACED_LAG_MS;
    const isUplinkLimiting = (wasReplaced || queueDelayMs > PROMPT_MS) && leaderDelayMs < PROMPT_MS;
    const lagMs = this.lag.observe(commitIndex, isUplinkLimiting ? Math.min(appliedIndex, this.acknowledgedIndex) : appliedIndex, nowMs);
    // Lag counts from when a commit is seen. What was committed while this replica was cut off can be much older.
    if (this.isCutOff) this.missedIndex = commitIndex;
    this.isStale = lagMs > this.lagMsMax || appliedIndex < this.missedIndex;
    // A replica that was behind must first halve its lag.
    const toleratedMs = (this.isBehind ? this.lagMsMax / 2 : this.lagMsMax) + this.sharedDelayMs(leaderDelayMs, lagMs, nowMs) + this.moveMs;
    if (isLeader) this.appliedAsLeader = appliedIndex;
    else if (appliedIndex > this.appliedAsLeader && appliedIndex >= commitIndex) this.pendingAsLeaderMs = 0;
    const isDelayedSince = (sinceMs: number, graceMs = CATCH_UP_MS): boolean =>
      this.isBehind || Math.min(lagMs, nowMs - sinceMs) > graceMs + leaderDelayMs;
    const replacedLagMs = wasReplaced && isDelayedSince(this.followingSinceMs) ? REPLACED_LAG_MS : 0;
    // If this replica does not catch up after a pause, its clients have also waited through the pauses during the lag and just before it.
    const pausedMs = lagMs > 0 && isDelayedSince(this.clock.resumedMs) ? this.clock.omittedSince(nowMs - lagMs - CATCH_UP_MS) : 0;
    // Even a healthy former leader cannot catch up during the election, and trails its successor's first commit for a moment.
    const isTrailing = commitIndex > appliedIndex && lagMs > PROMPT_MS && isDelayedSince(this.followingSinceMs, PROMPT_MS);
    const inheritedMs = isTrailing ? this.pendingAsLeaderMs : 0;
    const waitedMs = Math.max(replacedLagMs, lagMs + inheritedMs + pausedMs);
    // A starved process catches up whenever it runs, but its clients wait through every pause. A single pause is no reason to move.
    const pauses = this.clock.recentPauses;
    // At the leader, a write waits for one block before its own. The cap leaves time to replace the leader within 3 s.
    this.explainedMs = Math.min(2 * leaderDelayMs + lagMs, this.lagMsMax) + pauses.totalMs;
    // Attaching elsewhere takes a write. If that is slow, a client would lose its locks on the way.
    const canMove = this.isBehind || leaderDelayMs < this.lagMsMax;
    this.isBehind = !isLeader && canMove && Math.max(waitedMs, pauses.count > 1 ? pauses.totalMs : 0) > toleratedMs;
    this.isCutOff = !isLeader && (this.areForwardsLost || nowMs - this.roundTripMs > this.cutOffMs + this.moveMs);
    const ownDelayMs = isLeader ? this.pendingAsLeaderMs : Math.max(waitedMs - leaderDelayMs, nowMs - this.roundTripMs);
    const isReported = canMove && ownDelayMs - this.moveMs > CATCH_UP_MS && (!isLeader || ownDelayMs < this.lagMsMax);
    this.behindMs = isReported ? Math.ceil(ownDelayMs - this.moveMs) : 0;
  }

  /**
   * Returns the part of the lag that the leader had too, because the whole cluster was slow. That part still counts after the leader has
   * caught up, because one replica is always the first to recover from an overload.
   */
  private sharedDelayMs(leaderDelayMs: number, lagMs: number, nowMs: number): number {
    const delays = this.leaderDelays;
    while (nowMs - (delays[0]?.atMs ?? Infinity) >= lagMs) delays.shift();
    while ((delays.at(-1)?.delayMs ?? Infinity) <= leaderDelayMs) delays.pop();
    delays.push({ delayMs: leaderDelayMs, atMs: nowMs });
    return Math.max(leaderDelayMs, Math.min(delays[0]?.delayMs ?? 0, this.lagMsMax));
  }
}
