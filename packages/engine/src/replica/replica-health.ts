import type { PeerProgress } from '@grove/wire';
import type { Context } from '../context';

/** A healthy replica renews its lease within this time after a pause. */
const CATCH_UP_MS = 250;
/** ZooKeeper's usual `syncLimit`: its followers keep their clients until they lag by this much. */
const PATIENCE_MS = 10_000;
/** An impaired replica has recovered once its delay is below this share of the lease's duration. */
const RECOVERED_SHARE = 0.75;
/** A write that takes less than this is not slow. */
const PROMPT_MS = 100;
/** Attaching a session to another replica keeps the cluster busy for at least this long. */
const MOVE_MS_PER_SESSION = 0.05;

/**
 * - `starting`: no leader has confirmed this replica yet. Clients wait for the first election.
 * - `healthy`: the lease is valid, and forwarded writes arrive.
 * - `suspect`: they do not, but a pause, an election or a slow cluster may explain that. Clients stay.
 * - `impaired`: another replica would do better. Clients that move unnoticed are sent away. A leader cannot be sure, and lets them return.
 * - `failed`: the delay, or the wait of a write, exceeds the lease's duration by `PATIENCE_MS`. All clients are sent away.
 */
export type HealthState = 'starting' | 'healthy' | 'suspect' | 'impaired' | 'failed';

/** Decides from the lease, and from the forwarded writes, whether this replica's clients would be better served elsewhere (P13). */
export class ReplicaHealth {
  state: HealthState = 'starting';
  /** For how long clients may have waited because of this replica, or 0 if that is normal. Pongs report it, in case it freezes next. */
  behindMs = 0;
  /**
   * On the leader, the part of the lease's age that only slow links can explain. It counts from the newest confirmed report, the end of
   * the election or the last pause.
   */
  unconfirmedMs = 0;
  private leadingSinceMs = 0;
  private stateSinceMs = this.context.nowMs();
  /** No replica can renew its lease during an election, so none becomes impaired before this time. */
  private electionEndsMs = -Infinity;
  /** From the last heartbeat that had any. */
  private leaderProgress: (PeerProgress & { readonly atMs: number }) | null = null;
  /** The longest delay of the leader's own writes since the date of the lease. */
  private sharedDelay = { delayMs: 0, atMs: -Infinity };
  /** When this replica first forwarded something after the leader last received any of its bytes. */
  private unreceivedSinceMs: number | null = null;

  constructor(private readonly context: Context) {}

  get isImpaired(): boolean {
    return this.state === 'impaired' || this.state === 'failed';
  }

  /** Called for a new term or leader. A term begins only with the consent of a quorum, so an isolated replica cannot stay suspect. */
  onElection(): void {
    this.electionEndsMs = this.context.nowMs() + this.context.options.electionTimeoutMsMax;
    this.unreceivedSinceMs = null;
  }

  /** Called when writes are sent to a remote leader. */
  onForwarded(): void {
    this.unreceivedSinceMs ??= this.context.nowMs();
  }

  /** Handles a heartbeat of the current leader. A busy leader repeats heartbeats without progress. */
  onHeartbeat(progress: PeerProgress | undefined, nowMs: number): void {
    const receivedBytes = progress?.receivedBytes ?? 0;
    if (receivedBytes === 0 || receivedBytes !== this.leaderProgress?.receivedBytes) this.unreceivedSinceMs = null;
    if (progress === undefined) return;
    this.leaderProgress = { ...progress, atMs: nowMs };
    const { delayMs, atMs } = this.sharedDelay;
    if (progress.delayMs >= delayMs || atMs < this.context.lease.dateMs) this.sharedDelay = { delayMs: progress.delayMs, atMs: nowMs };
  }

  /** Called periodically and after each confirmation. */
  update(nowMs: number): void {
    const { forwarder, leader, lease, progress, raft, runningClock, sessions } = this.context;
    const { durationMs } = lease;
    const { leaderProgress } = this;
    const isLeader = raft.role === 'leader';
    const hasLeader = leaderProgress !== null && nowMs - leaderProgress.atMs < durationMs;
    const leaderDelayMs = isLeader ? progress.pendingMs : hasLeader ? leaderProgress.delayMs : 0;
    if (!leader.isReadyLeader || runningClock.recentPausesMs > 0) this.leadingSinceMs = nowMs;
    this.unconfirmedMs = nowMs - Math.max(lease.confirmedDateMs, this.leadingSinceMs);
    const lagMs = Math.max(lease.renew(nowMs), this.forwardDelayMs(nowMs, leaderDelayMs));
    const moveMs = sessions.hostedCount * MOVE_MS_PER_SESSION;
    // Attaching elsewhere takes a write. If that is slow, a client would lose its locks on the way.
    const canMove = leaderDelayMs < durationMs && nowMs >= this.electionEndsMs + moveMs;
    // One replica is always the first to recover from an overload, so the leader's earlier delay still counts.
    const excusedMs = moveMs + (hasLeader ? Math.min(this.sharedDelay.delayMs, durationMs) : 0);
    const next = this.nextState(isLeader ? this.unconfirmedMs : lagMs, nowMs, canMove || isLeader ? excusedMs : Infinity);
    if (next !== this.state) this.stateSinceMs = nowMs;
    this.state = next;

    const stalledMs = Math.min(nowMs - lease.renewedMs, durationMs);
    const ownDelayMs = (isLeader ? Math.max(stalledMs, leaderDelayMs) : stalledMs - leaderDelayMs) - moveMs;
    this.behindMs = canMove && ownDelayMs > CATCH_UP_MS ? Math.ceil(ownDelayMs) : 0;
    // At the leader, a write waits for one block before its own. The cap leaves time to replace the leader within 3 s.
    const explainedMs = Math.min(2 * leaderDelayMs + this.behindMs, durationMs) + runningClock.recentPausesMs;
    progress.forwardDelayMs = Math.max(0, forwarder.oldestSentMsAgo(nowMs) - explainedMs);
  }

  /**
   * `excusedMs` is the delay that moving the clients would not save them. A suspect replica must exceed the lease by that much, and for
   * longer than that.
   */
  private nextState(delayMs: number, nowMs: number, excusedMs: number): HealthState {
    const { forwarder, lease } = this.context;
    const { durationMs } = lease;
    if (lease.confirmedMs === -Infinity) return 'starting';
    if (delayMs <= (this.isImpaired ? RECOVERED_SHARE : 1) * durationMs) return 'healthy';
    if (this.isImpaired) return Math.max(delayMs, forwarder.waitedMs(nowMs)) >= durationMs + PATIENCE_MS ? 'failed' : 'impaired';
    return this.state === 'suspect' && Math.min(delayMs - durationMs, nowMs - this.stateSinceMs - CATCH_UP_MS) >= excusedMs
      ? 'impaired'
      : 'suspect';
  }

  /**
   * Returns how long forwarded writes have not arrived. Bytes that trickle in count as arriving, because all links may be equally slow,
   * until a write has been slow here although the leader's were prompt.
   */
  private forwardDelayMs(nowMs: number, leaderDelayMs: number): number {
    const { forwarder } = this.context;
    if (forwarder.pendingCount === 0) this.unreceivedSinceMs = null;
    const isLinkSlow = forwarder.queueDelayMs > PROMPT_MS && leaderDelayMs < PROMPT_MS;
    return Math.max(nowMs - (this.unreceivedSinceMs ?? nowMs), isLinkSlow ? forwarder.oldestSentMsAgo(nowMs) : 0);
  }
}
