/** Pings the peer periodically, and reports the peer as lost if nothing is received in time. */
export class Keepalive {
  /** True if any data has arrived since the timeout was last started. */
  hasReceived = false;
  private readonly interval: NodeJS.Timeout;
  private pongTimer: NodeJS.Timeout | null = null;

  constructor(
    everyMs: number,
    private readonly timeoutMs: number,
    private readonly ping: () => void,
    private readonly lost: () => void,
  ) {
    this.interval = setInterval(() => {
      // Keep pinging while an ACK is outstanding. A peer whose own ping waits behind its data needs to receive something.
      this.ping();
      if (this.pongTimer === null) this.waitForPong();
    }, everyMs);
    this.interval.unref();
  }

  onPong(): void {
    if (this.pongTimer !== null) clearTimeout(this.pongTimer);
    this.pongTimer = null;
  }

  stop(): void {
    clearInterval(this.interval);
    this.onPong();
  }

  /** Waits for the ACK of a ping. Any received data extends the timeout, because the ACK may be queued behind a large amount of data. */
  private waitForPong(): void {
    this.hasReceived = false;
    this.pongTimer = setTimeout(() => {
      if (this.hasReceived) this.waitForPong();
      else this.lost();
    }, this.timeoutMs);
    this.pongTimer.unref();
  }
}
