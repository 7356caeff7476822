import type { Clock, TimerHandle } from './ports';

/** Interval for periodic tasks such as session reports, expiry, retries and promotions. */
const INTERVAL_MS = 50;
/** A timer that fires this late indicates that the event loop was blocked. */
const LATE_TIMER_MS = 20;

/**
 * A repeating timer. If the timer fires late, the callback runs only after pending socket input is read, and its `late` argument is true.
 */
export class PeriodicTimer {
  /** The pending timer, or null while stopped. */
  private timer: TimerHandle | null = null;
  private dueMs = 0;
  private rounds = 0;

  constructor(
    private readonly clock: Clock,
    private readonly callback: (round: number, late: boolean) => void,
  ) {}

  start(): void {
    this.dueMs = this.clock.nowMs() + INTERVAL_MS;
    this.timer = this.clock.setTimer(INTERVAL_MS, () => {
      if (this.clock.nowMs() - this.dueMs > LATE_TIMER_MS) {
        this.clock.defer(() => {
          this.round(true);
        });
      } else this.round(false);
    });
  }

  stop(): void {
    if (this.timer !== null) this.clock.clearTimer(this.timer);
    this.timer = null;
  }

  private round(late: boolean): void {
    if (this.timer === null) return;
    this.rounds += 1;
    this.callback(this.rounds, late);
    if (this.timer !== null) this.start();
  }
}
