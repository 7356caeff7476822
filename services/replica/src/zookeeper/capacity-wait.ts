/** Interval between capacity checks. */
const RETRY_MS = 100;

/**
 * Delays a write, and all later requests of its client, while the replica lacks memory or disk space for it. ZooKeeper applies backpressure
 * in the same way. If the condition persists, the connection is closed so that the client tries another server.
 */
export class CapacityWait {
  private timer: NodeJS.Timeout | null = null;
  private untilMs = 0;

  constructor(
    /** Retries the write. */
    private readonly retry: () => void,
    private readonly giveUp: () => void,
  ) {}

  get isWaiting(): boolean {
    return this.timer !== null;
  }

  /**
   * Schedules a retry. Call this after each failed capacity check. The wait is limited to a third of the session timeout: a client
   * reconnects after two thirds of the timeout without a response, and one third may already have passed since the last response.
   */
  wait(nowMs: number, timeoutMs: number): void {
    if (this.timer !== null) return;
    if (this.untilMs === 0) this.untilMs = nowMs + timeoutMs / 3;
    const isOver = nowMs >= this.untilMs;
    // Always use a timer, because the caller is in the middle of processing input.
    this.timer = setTimeout(
      () => {
        this.timer = null;
        if (isOver) this.giveUp();
        else this.retry();
      },
      isOver ? 0 : RETRY_MS,
    );
    this.timer.unref();
  }

  /** Cancels the wait because capacity is available or the connection has closed. */
  end(): void {
    this.untilMs = 0;
    if (this.timer !== null) clearTimeout(this.timer);
    this.timer = null;
  }
}
