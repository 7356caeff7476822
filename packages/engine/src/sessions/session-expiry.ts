import type { ReplicaId } from '@grove/raft';

interface Lease {
  timeoutMs: number;
  /** Expiry time on the leader's monotonic clock. */
  deadlineMs: number;
  /** The replica that last reported the session. */
  host: ReplicaId;
  bucket: number;
  /** When the session last became active after it was overdue. */
  returnedAtMs: number;
}

/** Width of the time buckets that group session deadlines. A session expires at most this much later than its deadline. */
const BUCKET_MS = 100;
/**
 * Each overdue session that reattaches defers all expiry by this long, so the deferral lasts while 50 sessions return per second. A session
 * is overdue after half of its timeout without activity. Reconnecting is activity, so a client cannot defer expiry by doing it in a loop.
 */
const DEFERRAL_MS_PER_SESSION = 20;
/** The deferral ends at most this long after the last return. This spans a client's failed connection attempt and its backoff. */
const DEFERRAL_AHEAD_MS_MAX = 4_000;
/**
 * The most time that a session gains if its replica falls silent. The replica may have lost the client's last heartbeat, and a ZooKeeper
 * client then leaves it only when the timeout has just elapsed.
 */
const SILENT_HOST_CREDIT_MS_MAX = 1_000;

/**
 * Tracks session deadlines on the leader in time buckets, like ZooKeeper's expiry queue. `touch` only updates the deadline; a session moves
 * to a new bucket when its old one comes due.
 */
export class SessionExpiry {
  private readonly leases = new Map<number, Lease>();
  private readonly buckets = new Map<number, Set<number>>();
  private readonly lastReportMs = new Map<ReplicaId, number>();
  private nextBucket: number;
  private deferredUntilMs = -Infinity;

  constructor(nowMs: number) {
    this.nextBucket = Math.floor(nowMs / BUCKET_MS);
  }

  /** Tracks a session that was last active at `activeMs`. */
  add(id: number, timeoutMs: number, host: ReplicaId, activeMs: number): void {
    const deadlineMs = activeMs + timeoutMs;
    const bucket = Math.max(Math.floor(deadlineMs / BUCKET_MS) + 1, this.nextBucket);
    this.leases.set(id, { timeoutMs, deadlineMs, host, bucket, returnedAtMs: -Infinity });
    this.bucketOf(bucket).add(id);
  }

  /** Tracks a session of an earlier term. If many are overdue, the previous leader may have been deferring their expiry. */
  inherit(id: number, timeoutMs: number, activeMs: number, nowMs: number): void {
    this.add(id, timeoutMs, 0, activeMs);
    if (isOverdue({ timeoutMs, deadlineMs: activeMs + timeoutMs }, nowMs)) this.defer(nowMs);
  }

  /** Gives an opened or attached session a full timeout. */
  restart(id: number, timeoutMs: number, host: ReplicaId, nowMs: number): void {
    const lease = this.leases.get(id);
    if (lease === undefined) {
      this.add(id, timeoutMs, host, nowMs);
      return;
    }
    this.touch(id, host, nowMs);
    // The report of the attach request may have arrived before its entry.
    if (nowMs - lease.returnedAtMs < timeoutMs) this.defer(nowMs);
    lease.returnedAtMs = -Infinity;
  }

  private defer(nowMs: number): void {
    this.deferredUntilMs = Math.min(Math.max(this.deferredUntilMs, nowMs) + DEFERRAL_MS_PER_SESSION, nowMs + DEFERRAL_AHEAD_MS_MAX);
  }

  remove(id: number): void {
    const lease = this.leases.get(id);
    if (lease === undefined) return;
    this.leases.delete(id);
    this.buckets.get(lease.bucket)?.delete(id);
  }

  /** Extends a session's deadline. Returns false if the session has ended or is already being expired. */
  touch(id: number, host: ReplicaId, nowMs: number): boolean {
    const lease = this.leases.get(id);
    if (lease === undefined) return false;
    if (isOverdue(lease, nowMs)) lease.returnedAtMs = nowMs;
    lease.deadlineMs = nowMs + lease.timeoutMs;
    lease.host = host;
    return true;
  }

  /** Records the time of a replica's report, which `credit` uses to detect replicas that have stopped reporting. */
  onReport(host: ReplicaId, nowMs: number): void {
    this.lastReportMs.set(host, nowMs);
  }

  /**
   * Returns the sessions that have timed out. Each session is returned only once, and is treated as ended until it is added to this tracker
   * again.
   */
  due(nowMs: number): number[] {
    const ended: number[] = [];
    const current = Math.floor(nowMs / BUCKET_MS);
    for (; this.nextBucket <= current; this.nextBucket += 1) {
      const ids = this.buckets.get(this.nextBucket);
      if (ids === undefined) continue;
      this.buckets.delete(this.nextBucket);
      for (const id of ids) {
        const lease = this.leases.get(id);
        if (lease === undefined) continue;
        const deadlineMs = lease.deadlineMs + this.credit(lease, nowMs);
        if (deadlineMs > nowMs) {
          lease.bucket = Math.max(Math.floor(deadlineMs / BUCKET_MS) + 1, this.nextBucket + 1);
          this.bucketOf(lease.bucket).add(id);
        } else {
          this.leases.delete(id);
          ended.push(id);
        }
      }
    }
    return ended;
  }

  /**
   * Returns the extra time, up to one timeout in total, for a session whose client may be alive but unable to reach the leader:
   *
   * - Its replica has stopped reporting, for example because it is paused or partitioned. The session gets up to a second.
   * - Many overdue sessions are still returning. Its request may be waiting behind theirs, in a socket that no replica has read yet.
   */
  private credit(lease: Lease, nowMs: number): number {
    const hostSilentMs = Math.min(SILENT_HOST_CREDIT_MS_MAX, nowMs - (this.lastReportMs.get(lease.host) ?? nowMs));
    return Math.min(lease.timeoutMs, Math.max(hostSilentMs, this.deferredUntilMs - lease.deadlineMs));
  }

  private bucketOf(bucket: number): Set<number> {
    return this.buckets.getOrInsertComputed(bucket, () => new Set());
  }
}

function isOverdue({ deadlineMs, timeoutMs }: Pick<Lease, 'deadlineMs' | 'timeoutMs'>, nowMs: number): boolean {
  return deadlineMs - nowMs < timeoutMs / 2;
}
