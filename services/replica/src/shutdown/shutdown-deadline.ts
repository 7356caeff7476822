/** The time limit of a graceful shutdown. Time spent waiting for other voters does not count toward it. */
export class ShutdownDeadline {
  /** The time at which the limit expires. */
  endMs: number;
  private timer: NodeJS.Timeout;

  constructor(
    timeoutMs: number,
    private readonly nowMs: () => number,
    private readonly onExpired: () => void,
  ) {
    this.endMs = nowMs() + timeoutMs;
    this.timer = setTimeout(onExpired, timeoutMs).unref();
  }

  /** Stops the countdown until `work` has finished. */
  async suspendDuring(work: Promise<void>): Promise<void> {
    this.clear();
    const leftMs = Math.max(0, this.endMs - this.nowMs());
    await work;
    this.endMs = this.nowMs() + leftMs;
    this.timer = setTimeout(this.onExpired, leftMs).unref();
  }

  clear(): void {
    clearTimeout(this.timer);
  }
}
