import type { Clock, TimerHandle } from '../ports';

/** The beat of periodic tasks such as session reports, expiry, retries and promotions. It is also the default interval of heartbeats. */
export const INTERVAL_MS = 100;
/** A timer that fires this late indicates that the event loop was blocked. */
const LATE_TIMER_MS = 20;

/**
 * A repeating timer whose callback returns the number of intervals until its next call. `round` counts the intervals that have passed. If
 * the timer fires late, the callback runs only after pending socket input is read, and its `late` argument is true.
 */
export class PeriodicTimer {
  /** Null while the callback is due or running, and while stopped. */
  private timer: TimerHandle | null = null;
  private isStopped = false;
  private dueMs = 0;
  private dueRound = 0;
  /** True if the pending timer spans several intervals. */
  private isSleeping = false;

  constructor(
    private readonly clock: Clock,
    private readonly callback: (round: number, late: boolean) => number,
  ) {}

  start(): void {
    this.schedule(1);
  }

  stop(): void {
    this.isStopped = true;
    this.clear();
  }

  /** Makes the next call at the end of the current interval. */
  wake(): void {
    if (!this.isSleeping) return;
    const leftMs = Math.max(0, this.dueMs - this.clock.nowMs());
    const skipped = Math.max(0, Math.ceil(leftMs / INTERVAL_MS) - 1);
    this.clear();
    this.dueRound -= skipped;
    this.dueMs -= skipped * INTERVAL_MS;
    this.timer = this.clock.setTimer(leftMs - skipped * INTERVAL_MS, this.onTimer);
  }

  private clear(): void {
    if (this.timer !== null) this.clock.clearTimer(this.timer);
    this.timer = null;
    this.isSleeping = false;
  }

  private schedule(intervals: number): void {
    if (this.isStopped) return;
    this.isSleeping = intervals > 1;
    this.dueRound += intervals;
    this.dueMs = this.clock.nowMs() + intervals * INTERVAL_MS;
    this.timer = this.clock.setTimer(intervals * INTERVAL_MS, this.onTimer);
  }

  private readonly onTimer = (): void => {
    this.timer = null;
    this.isSleeping = false;
    if (this.clock.nowMs() - this.dueMs > LATE_TIMER_MS) this.clock.defer(() => this.round(true));
    else this.round(false);
  };

  private round(late: boolean): void {
    if (!this.isStopped) this.schedule(this.callback(this.dueRound, late));
  }
}
