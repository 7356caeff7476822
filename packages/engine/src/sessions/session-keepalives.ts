import type { Context } from '../context';

/** Clients drop a replica that sends nothing for 2 s after a ping. A stream gets a frame at least every second round. */
const ROUND_INTERVAL_MS = 600;
/** Rounds continue for this long after the backlog of attaches, while the admitted clients restore their watches. */
const LINGER_MS = 3_000;
/** Between these limits, a tick visits as many streams as it must for the round to finish on time. */
const STREAMS_PER_TICK_MIN = 500;
const STREAMS_PER_TICK_MAX = 5_000;

interface KeptAlive {
  /** Sends an empty frame, unless a frame was sent by or since the last call. */
  keepAlive(): void;
}

/**
 * Shows connected clients that this replica is running while it works through a mass reconnect. Their pings may wait unread behind the
 * attach requests. If they took the replica for frozen, they would reconnect too, and the overload would sustain itself.
 */
export class SessionKeepalives {
  private dueMs = -Infinity;
  private untilMs = -Infinity;
  private isSending = false;

  constructor(
    private readonly streams: ReadonlyMap<number, KeptAlive>,
    private readonly context: Pick<Context, 'nowMs' | 'defer'>,
  ) {}

  /** Called periodically. */
  poll(hasBacklog: boolean): void {
    const nowMs = this.context.nowMs();
    if (hasBacklog) this.untilMs = nowMs + LINGER_MS;
    if (this.isSending || nowMs < this.dueMs || nowMs > this.untilMs) return;
    this.dueMs = nowMs + ROUND_INTERVAL_MS;
    this.sendNextTick([...this.streams.values()], 0);
  }

  private sendNextTick(streams: readonly KeptAlive[], from: number): void {
    this.isSending = from < streams.length;
    if (!this.isSending) return;
    this.context.defer(() => {
      const due = Math.ceil(streams.length * (1 - (this.dueMs - this.context.nowMs()) / ROUND_INTERVAL_MS)) - from;
      const to = from + Math.min(STREAMS_PER_TICK_MAX, Math.max(STREAMS_PER_TICK_MIN, due));
      for (const stream of streams.slice(from, to)) stream.keepAlive();
      this.sendNextTick(streams, to);
      this.poll(false);
    });
  }
}
