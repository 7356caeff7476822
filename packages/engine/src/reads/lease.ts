import type { Context } from '../context';

/**
 * Maximum time that a local read waits for the replica to catch up. This is long enough for an election; after that, the client should try
 * another replica.
 */
export const FRESH_WAIT_MS = 2_000;
export const NOT_FRESH = 'this replica has not caught up with the cluster; retry on another replica';
/** Retry delay suggested when this replica is behind or has no leader. */
export const RETRY_AFTER_MS = 1_000;
/** The age that a lease reaches without any lag: one beat until the next report, and one until the leader's next heartbeat round. */
export const RENEWAL_MS = 200;
/** Further renewals replace the newest one, which can only make the lease look older. */
const UNAPPLIED_MAX = 1_024;

/**
 * The one measure of a replica's lag. The lease dates from the newest session report that a quorum has confirmed, and whose commit index is
 * applied here. The state therefore has every write that was acknowledged before that date, whether the delay is in a disk, a link or a
 * pause of this process (P13).
 */
export class Lease {
  /** Local reads are served until the lease is this old. */
  readonly durationMs = Math.max(this.context.options.lagMsMax, 2 * this.context.options.electionTimeoutMsMax) + RENEWAL_MS;
  dateMs = -Infinity;
  /** When `dateMs` last advanced. */
  renewedMs = -Infinity;
  /** When the leader last confirmed a report, even if its index is not applied yet. */
  confirmedMs = -Infinity;
  /** When that report was sent. */
  confirmedDateMs = -Infinity;
  /** True if the lease has been valid at least once since startup. */
  wasValid = false;
  /** The confirmed reports whose index is not applied yet, oldest first. */
  private unapplied: { readonly sentAtMs: number; readonly index: number }[] = [];
  /** The result of `allowsLocalReads` in this tick, or null if no session has read yet. */
  private resultInTick: boolean | null = null;

  constructor(private readonly context: Context) {}

  /** Called if a quorum has confirmed the report that was sent at `sentAtMs`. `index` covers every write acknowledged before that. */
  onConfirmed(sentAtMs: number, index: number): void {
    this.confirmedMs = this.context.nowMs();
    this.confirmedDateMs = sentAtMs;
    this.unapplied[Math.min(this.unapplied.length, UNAPPLIED_MAX - 1)] = { sentAtMs, index };
    this.context.eviction.check(this.confirmedMs);
  }

  /** Advances the lease as far as the log is applied, and returns its age. */
  renew(nowMs: number): number {
    const { appliedZxid } = this.context.tree;
    // A new leader may confirm a lower index than its predecessor, so the indexes are not sorted.
    const newest = this.unapplied.reduce((found, { index }, at) => (index <= appliedZxid ? at : found), -1);
    if (newest >= 0) {
      this.dateMs = this.unapplied[newest]?.sentAtMs ?? this.dateMs;
      this.renewedMs = nowMs;
      this.unapplied = this.unapplied.slice(newest + 1);
      this.wasValid ||= nowMs - this.dateMs <= this.durationMs;
    }
    return nowMs - this.dateMs;
  }

  /** Reads the clock, because the process may have been paused since any earlier check. */
  allowsLocalReads(): boolean {
    const nowMs = this.context.nowMs();
    return nowMs - this.dateMs <= this.durationMs || this.renew(nowMs) <= this.durationMs;
  }

  /** Like `allowsLocalReads`, but reads the clock only once per tick. */
  allowsLocalReadsInTick(): boolean {
    if (this.resultInTick !== null) return this.resultInTick;
    this.context.requestFlush();
    return (this.resultInTick = this.allowsLocalReads());
  }

  endTick(): void {
    this.resultInTick = null;
  }

  /** Returns true if no report has been confirmed for as long as a lease lasts. */
  isCutOff(nowMs: number): boolean {
    return nowMs - this.confirmedMs > this.durationMs;
  }
}
