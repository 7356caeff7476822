import type { Clock, TimerHandle } from './ports';

/** Interval for periodic tasks such as session reports, expiry, retries and promotions. */
const EVERY_MS = 50;
/** A timer that fires this late indicates that the event loop was blocked. */
const LATE_TURN_MS = 20;

/** A repeating timer. If it fires late, it lets the sockets be read first and passes `late` to the callback. */
export class DutyTimer {
  /** Null while stopped. */
  private timer: TimerHandle | null = null;
  private dueMs = 0;
  private rounds = 0;

  constructor(
    private readonly clock: Clock,
    private readonly look: (round: number, late: boolean) => void,
  ) {}

  start(): void {
    this.dueMs = this.clock.nowMs() + EVERY_MS;
    this.timer = this.clock.setTimer(EVERY_MS, () => {
      if (this.clock.nowMs() - this.dueMs > LATE_TURN_MS) {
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
    this.look(this.rounds, late);
    if (this.timer !== null) this.start();
  }
}
