/** After a ping from the peer, this end waits slightly longer than its interval, so that only one end of an idle connection pings. */
const YIELD_FACTOR = 1.1;
/** Pings fall on multiples of at most this time, so that the connections to one peer wake each process only once. */
const GRID_MS_MAX = 250;
/** The maximum extension of the timeout for output that may be ahead of a ping. */
const TRANSFER_MS_MAX = 300_000;

/** Pings the peer periodically, and reports the peer as lost if nothing is received in time. */
export class Keepalive {
  /** True if any data has arrived since the timeout was last started. */
  hasReceived = false;
  private pingTimer: NodeJS.Timeout;
  private pongTimer: NodeJS.Timeout | null = null;
  /** The values of `transferMs` at the awaited ping, and at the last acknowledged ping. */
  private awaitedTransferMs = 0;
  private acknowledgedTransferMs = 0;

  constructor(
    private readonly everyMs: number,
    private readonly timeoutMs: number,
    private readonly ping: () => void,
    private readonly lost: () => void,
    /** Returns how long a slow link may take to carry all the output so far. Only the growth of this value matters. */
    private readonly transferMs: () => number = () => 0,
  ) {
    this.pingTimer = setTimeout(this.onDue, everyMs).unref();
  }

  private readonly onDue = (): void => {
    const nowMs = Math.floor(performance.now());
    const gridMs = Math.min(GRID_MS_MAX, this.everyMs / 8);
    this.pingTimer = setTimeout(this.onDue, Math.round((nowMs + this.everyMs) / gridMs) * gridMs - nowMs).unref();
    // Keep pinging while an ACK is outstanding. A peer whose own ping waits behind its data needs to receive something.
    this.ping();
    if (this.pongTimer !== null) return;
    this.awaitedTransferMs = this.transferMs();
    this.waitForPong();
  };

  /** Postpones the next ping, because the peer's ping and its ACK serve both ends. */
  onPing(): void {
    clearTimeout(this.pingTimer);
    this.pingTimer = setTimeout(this.onDue, YIELD_FACTOR * this.everyMs).unref();
  }

  onPong(): void {
    this.acknowledgedTransferMs = this.awaitedTransferMs;
    if (this.pongTimer !== null) clearTimeout(this.pongTimer);
    this.pongTimer = null;
  }

  stop(): void {
    clearTimeout(this.pingTimer);
    this.onPong();
  }

  /** Waits for the ACK of a ping. Any received data extends the timeout, because the ACK may be queued behind a large amount of data. */
  private waitForPong(): void {
    this.hasReceived = false;
    const extensionMs = Math.min(TRANSFER_MS_MAX, this.awaitedTransferMs - this.acknowledgedTransferMs);
    this.pongTimer = setTimeout(() => {
      if (this.hasReceived) this.waitForPong();
      else this.lost();
    }, this.timeoutMs + extensionMs);
    this.pongTimer.unref();
  }
}
