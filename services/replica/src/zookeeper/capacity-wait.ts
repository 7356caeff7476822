import type { ZooKeeperConnection } from './connection';

/** Interval between capacity checks. */
const RETRY_MS = 100;

/**
 * Delays a write, and all later requests from the same client, while the replica lacks the memory or disk space for the write. ZooKeeper
 * applies backpressure in the same way. If the condition persists, the connection is closed so that the client tries another server.
 */
export class CapacityWait {
  private timer: NodeJS.Timeout | null = null;
  private untilMs = 0;

  constructor(private readonly connection: ZooKeeperConnection) {}

  /** True if the current request has been delayed, and must be processed again. */
  get holdsRequest(): boolean {
    return this.untilMs !== 0;
  }

  /** True until the next retry. */
  get isWaiting(): boolean {
    return this.timer !== null;
  }

  /**
   * Schedules a retry. Call this method after each failed capacity check. The total wait is limited to a third of the session timeout, so
   * that the wait ends before the client gives up. A client reconnects after two thirds of the timeout without a response, and one third
   * may already have passed when the wait starts.
   */
  wait(nowMs: number): void {
    const { connection } = this;
    if (this.timer !== null) return;
    if (this.untilMs === 0) this.untilMs = nowMs + Math.max(connection.timeoutMs, connection.host.startMs) / 3;
    const isOver = nowMs >= this.untilMs;
    // Always continue from a timer, never synchronously, because the caller is in the middle of processing input.
    const retry = (): void => {
      this.timer = null;
      if (isOver) connection.disconnect();
      else connection.reader.resume();
    };
    this.timer = setTimeout(retry, isOver ? 0 : RETRY_MS).unref();
  }

  /** Cancels the wait because capacity is available or the connection has closed. */
  end(): void {
    this.untilMs = 0;
    if (this.timer !== null) clearTimeout(this.timer);
    this.timer = null;
  }
}
