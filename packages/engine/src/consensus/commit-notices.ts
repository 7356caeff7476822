import type { Message, ReplicaId } from '@grove/raft';

type Heartbeat = Extract<Message, { type: 'heartbeat' }>;
type Append = Extract<Message, { type: 'append' }>;

/**
 * Maximum delay of a commit notice (a message that tells a follower the new commit index) if no client is waiting for the commit. An append
 * that is sent within this time carries the commit index and makes the notice unnecessary.
 */
export const NOTICE_DELAY_MS_MAX = 5;
/** For this long after a follower forwards a write, its clients are assumed to be waiting for commits. */
const FORWARDED_MS = 1_000;

/** Returns true for a commit notice: a heartbeat with round 0 that announces the commit index and needs no reply. */
export function isCommitNotice(message: Message): message is Heartbeat {
  return message.type === 'heartbeat' && message.round === 0;
}

interface Waiting {
  readonly notice: Heartbeat;
  /** Time of the oldest commit that this follower has not been notified of. */
  readonly sinceMs: number;
}

/**
 * Coalesces commit notices, the messages that tell followers the new commit index. Only the newest notice per follower is kept, and it is
 * dropped if an append or heartbeat carries the same commit index.
 *
 * Notices are sent at the end of the tick, because a client may be waiting for a response or an event. If a follower reports no watches and
 * has forwarded no recent write, the notice to that follower may wait briefly for the next append.
 */
export class CommitNotices {
  private readonly notices = new Map<ReplicaId, Waiting>();
  /** Followers that have reported that no client waits for commits. */
  private readonly delayable = new Set<ReplicaId>();
  private readonly forwardedAtMs = new Map<ReplicaId, number>();
  private isNew = false;

  /** True if a notice was added since the last `takeDue`. */
  get isWaiting(): boolean {
    return this.isNew;
  }

  add(to: ReplicaId, notice: Heartbeat, nowMs: number): void {
    this.notices.set(to, { notice, sinceMs: this.notices.get(to)?.sinceMs ?? nowMs });
    this.isNew = true;
  }

  /** Drops the pending commit notice for a follower if `message` makes the notice redundant. */
  carriedBy(to: ReplicaId, message: Append | Heartbeat): void {
    const notice = this.notices.get(to)?.notice;
    if (notice !== undefined && notice.term === message.term && notice.commitIndex <= message.commitIndex) this.notices.delete(to);
  }

  /** Records whether commit notices to this follower may be delayed. */
  onReport(from: ReplicaId, isDelayable: boolean): void {
    if (isDelayable) this.delayable.add(from);
    else this.delayable.delete(from);
  }

  /** Records that a follower has forwarded a write. */
  onForwarded(from: ReplicaId, nowMs: number): void {
    this.forwardedAtMs.set(from, nowMs);
  }

  /** Sends the notices that are urgent or due. Returns the time when the next notice is due, or null if none remains. */
  takeDue(nowMs: number, send: (to: ReplicaId, notice: Heartbeat) => void): number | null {
    this.isNew = false;
    let dueMs: number | null = null;
    for (const [to, { notice, sinceMs }] of [...this.notices]) {
      const untilMs = sinceMs + NOTICE_DELAY_MS_MAX;
      if (this.mayWait(to, nowMs) && nowMs < untilMs) {
        dueMs = dueMs === null ? untilMs : Math.min(dueMs, untilMs);
        continue;
      }
      this.notices.delete(to);
      send(to, notice);
    }
    return dueMs;
  }

  /** Removes and returns the pending commit notice for a follower, if there is one. */
  takeFor(to: ReplicaId): Heartbeat | undefined {
    const waiting = this.notices.get(to);
    this.notices.delete(to);
    return waiting?.notice;
  }

  /** Resets all state when this replica's Raft role changes, because the followers' reports are valid for only one term. */
  clear(): void {
    this.notices.clear();
    this.delayable.clear();
    this.forwardedAtMs.clear();
    this.isNew = false;
  }

  /** Returns true if no client of this follower is waiting for commits. */
  mayWait(to: ReplicaId, nowMs: number): boolean {
    return this.delayable.has(to) && nowMs - (this.forwardedAtMs.get(to) ?? -Infinity) >= FORWARDED_MS;
  }
}
