import type { BufferedConnection } from '../clients/connection-roles';

/**
 * Maximum clients flushed per tick. Sending a frame over HTTP/2 takes tens of microseconds, so flushing 10,000 clients at once would block
 * the event loop for about 300 ms.
 */
export const FRAMES_PER_TURN = 500;
/** Time limit for sending frames in one tick, and how often the clock is read to check that limit. */
const SENDING_MS_PER_TURN = 8;
const FRAMES_PER_CLOCK_CHECK = 32;
/** If at most this many clients are waiting, their responses are sent immediately after a commit. */
const FRAMES_AT_ONCE = 4;

/**
 * A FIFO queue of connections with buffered output. In one tick, all of a connection's output is sent as a single frame. Connections beyond
 * the per-tick limit wait and keep buffering; the order of their output is preserved.
 */
export class OutgoingFrames {
  private waiting: BufferedConnection[] = [];

  /** Queues a connection that has output to send. */
  mark(connection: BufferedConnection): void {
    connection.dirty = true;
    this.waiting.push(connection);
  }

  get isWaiting(): boolean {
    return this.waiting.length > 0;
  }

  /** True if so few clients are waiting that flushing early would not reduce batching. */
  get areFew(): boolean {
    return this.waiting.length > 0 && this.waiting.length <= FRAMES_AT_ONCE;
  }

  /** True if flushing the waiting clients would take at least two ticks, so the apply loop must pause. */
  get isBehind(): boolean {
    return this.waiting.length >= 2 * FRAMES_PER_TURN;
  }

  /** Sends frames at the end of a tick. */
  flush(nowMs: () => number): void {
    const { waiting } = this;
    if (waiting.length === 0) return;
    this.waiting = [];
    const count = Math.min(waiting.length, FRAMES_PER_TURN);
    const startMs = count > FRAMES_PER_CLOCK_CHECK ? nowMs() : 0;
    let sent = 0;
    for (; sent < count; sent += 1) {
      const connection = waiting[sent];
      if (connection === undefined) break;
      if (sent > 0 && sent % FRAMES_PER_CLOCK_CHECK === 0 && nowMs() - startMs > SENDING_MS_PER_TURN) break;
      connection.dirty = false;
      connection.endOfTurn();
    }
    // Connections that were not flushed in this tick stay ahead of the connections that were queued during this flush.
    if (sent < waiting.length) this.waiting = waiting.slice(sent).concat(this.waiting);
  }
}
