import type { ReplicaId } from '@grove/raft';

interface Lease {
  timeoutMs: number;
  /** Expiry time on the leader's monotonic clock. */
  deadlineMs: number;
  /** The replica that last reported the session. */
  host: ReplicaId;
  bucket: number;
}

/** Width of the time buckets that group session deadlines. A session expires at most this much later than its deadline. */
const BUCKET_MS = 100;

/**
 * Tracks session deadlines on the leader in time buckets, like ZooKeeper's expiry queue. `touch` only updates the deadline; a session moves
 * to a new bucket when its old one comes due.
 */
export class SessionExpiry {
  private readonly leases = new Map<number, Lease>();
  private readonly buckets = new Map<number, Set<number>>();
  private readonly lastReportMs = new Map<ReplicaId, number>();
  private nextBucket: number;

  constructor(nowMs: number) {
    this.nextBucket = Math.floor(nowMs / BUCKET_MS);
  }

  /** Tracks a session that was last active at `activeMs`. */
  add(id: number, timeoutMs: number, host: ReplicaId, activeMs: number): void {
    const deadlineMs = activeMs + timeoutMs;
    const bucket = Math.max(Math.floor(deadlineMs / BUCKET_MS) + 1, this.nextBucket);
    this.leases.set(id, { timeoutMs, deadlineMs, host, bucket });
    this.bucketOf(bucket).add(id);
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
   * Returns the extra time granted to a session whose replica has stopped reporting, for example because it is paused or partitioned. The
   * extra time is how long the replica has been silent, up to one session timeout.
   */
  private credit(lease: Lease, nowMs: number): number {
    const lastReportMs = this.lastReportMs.get(lease.host);
    if (lastReportMs === undefined) return 0;
    return Math.min(lease.timeoutMs, nowMs - lastReportMs);
  }

  private bucketOf(bucket: number): Set<number> {
    let ids = this.buckets.get(bucket);
    if (ids === undefined) {
      ids = new Set();
      this.buckets.set(bucket, ids);
    }
    return ids;
  }
}
