import type { Context } from '../context';

/** Time that the replica takes to read the requests that waited in its sockets during a stall. */
export const BACKLOG_MS = 1_000;
/** Time for the front ends to read a hang-up that follows a request in the same socket. */
const HOLD_MS = 50;

/**
 * Keeps a replica that has stalled from forwarding writes whose callers have given up, and may have written again elsewhere. A request is
 * read before the hang-up behind it, so the writes from before a stall and from its backlog are held briefly, and then checked.
 */
export class StallGuard {
  private frontEndResumedMs = -Infinity;
  /** When the last hold ended. That clears the earlier stalls, for the writes that had waited for `HOLD_MS`. */
  private releasedMs = -Infinity;
  private isHolding = false;

  constructor(private readonly context: Context) {}

  onFrontEndStalled(): void {
    this.frontEndResumedMs = this.context.nowMs();
  }

  /** Returns true if a stall may have delayed a request that was read at `readMs`. */
  hasDelayed(readMs: number): boolean {
    return readMs < this.resumedMs() + BACKLOG_MS;
  }

  /** Returns true if a write that was queued at `queuedMs` must not be sent yet. The forwarder is then flushed after the hold. */
  holds(queuedMs: number): boolean {
    if (!this.hasDelayed(queuedMs) || Math.max(queuedMs + HOLD_MS, this.resumedMs()) <= this.releasedMs) return false;
    if (this.isHolding) return true;
    const { context } = this;
    const release = (): void => {
      this.isHolding = false;
      // A stall during the hold must not repeat it, or else a replica that keeps stalling would never forward a write.
      this.releasedMs = Math.max(this.resumedMs(), context.nowMs());
      context.forwarder.dropAbandoned();
      context.requestFlush();
    };
    this.isHolding = true;
    // The sockets are read between a timer and the end of its tick.
    context.clock.setTimer(HOLD_MS, () => context.defer(release));
    return true;
  }

  private resumedMs(): number {
    const { runningClock } = this.context;
    runningClock.nowMs();
    return Math.max(runningClock.resumedMs, this.frontEndResumedMs);
  }
}
