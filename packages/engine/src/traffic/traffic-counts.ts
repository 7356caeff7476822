import type { Context } from '../context';

/** Counts client requests during a tick, and reports the counts to the observer at the end of the tick. */
export class TrafficCounts {
  private reads = 0;
  private writes = 0;
  answered = 0;
  /** Requests that were delayed or rejected because of their identity's limits. */
  readonly limited = { delayed: 0, rejected: 0 };
  /** A lower bound on the arrival time of the oldest unanswered write, or 0 if there is no such write. */
  private oldestWriteMs = 0;

  constructor(private readonly context: Context) {}

  countReads(count: number): void {
    this.reads += count;
  }

  countWrite(): void {
    this.writes += 1;
    if (this.oldestWriteMs === 0) this.oldestWriteMs = this.context.nowMs();
  }

  /** Counts the response to a write. */
  countResponse(): void {
    this.answered += 1;
  }

  /** Reports and resets the counts. */
  report(nowMs: number): void {
    const { observe } = this.context.host;
    if (this.reads > 0) observe.reads(this.reads);
    if (this.writes > 0) observe.writesReceived(this.writes);
    if (this.answered > 0) observe.writesAnswered(this.answered, nowMs - this.oldestWriteMs);
    const { limited } = this;
    if (limited.delayed + limited.rejected > 0) observe.identitiesLimited?.(limited.delayed, limited.rejected);
    limited.delayed = limited.rejected = 0;
    // Reset the arrival time even if nothing was answered, so that a rejected or lost write does not inflate the next write's latency.
    if (this.context.forwarder.pendingCount === 0) this.oldestWriteMs = 0;
    else if (this.answered > 0) this.oldestWriteMs = nowMs;
    this.reads = 0;
    this.writes = 0;
    this.answered = 0;
  }
}
