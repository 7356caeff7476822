import type { BufferedConnection } from '../connections/session-connection';
import type { Context } from '../context';

/**
 * Maximum clients flushed per tick. Sending a frame over HTTP/2 takes tens of microseconds, so flushing 10,000 clients at once would block
 * the event loop for about 300 ms.
 */
export const FRAMES_PER_TICK = 500;
/** Time limit for sending frames in one tick, and how often the clock is read to check that limit. */
const SENDING_MS_PER_TICK = 8;
const FRAMES_PER_CLOCK_CHECK = 32;
/** If at most this many clients are waiting, their responses are sent immediately after a commit. */
const FRAMES_AT_ONCE = 4;
/** Events are batched across ticks only if at least this many clients receive them. */
const BATCH_CLIENTS_MIN = 32;
/** Limits on a batch of events. Its delay is proportional to the time that it takes to send a frame to each of its clients. */
const BATCH_MS_PER_CLIENT = 0.25;
const BATCH_MS_MAX = 100;
const BATCH_BYTES_MAX = 8 * 1024 * 1024;

/**
 * A FIFO queue of connections with buffered output. In one tick, all of a connection's output is sent as a single frame. Connections beyond
 * the per-tick limit wait and keep buffering; the order of their output is preserved.
 *
 * A frame costs far more than an event. Connections that have only events to send therefore form a batch, which joins the queue after the
 * first tick that adds no event to it, or when it reaches a limit. A response queues its connection immediately, with the earlier events.
 */
export class OutgoingFrames {
  private waiting: BufferedConnection[] = [];
  private readonly batch = new Set<BufferedConnection>();
  private batchBytes = 0;
  /** The time of the first flush that left the batch unsent, or null. */
  private batchSinceMs: number | null = null;
  private hasBatchGrown = false;

  constructor(private readonly context: Context) {}

  /** Queues a connection that has output to send at the end of this tick. */
  markDirty(connection: BufferedConnection): void {
    // Hot path: called for every response. If the connection is marked dirty, a flush is already scheduled.
    if (connection.dirty) return;
    this.enqueue(connection);
    this.context.requestFlush();
  }

  private enqueue(connection: BufferedConnection): void {
    connection.dirty = true;
    this.waiting.push(connection);
  }

  /** Records that a connection has buffered an event or a bookmark of this size. */
  markEvent(connection: BufferedConnection, bytes: number): void {
    this.context.requestFlush();
    if (this.batch.size === 0 && this.waiting.length <= FRAMES_AT_ONCE) {
      if (!connection.dirty) this.enqueue(connection);
      return;
    }
    this.batchBytes += bytes;
    if (connection.dirty) return;
    this.batch.add(connection);
    this.hasBatchGrown = true;
  }

  get isWaiting(): boolean {
    return this.waiting.length > 0 || this.batch.size > 0;
  }

  /** True if so few clients are waiting that flushing early would not reduce batching. */
  get areFew(): boolean {
    return this.waiting.length > 0 && this.waiting.length <= FRAMES_AT_ONCE && this.batch.size === 0;
  }

  /** True if flushing the waiting clients would take at least two ticks, so the apply loop must pause. */
  get isBehind(): boolean {
    return this.waiting.length + (this.batchBytes >= BATCH_BYTES_MAX ? this.batch.size : 0) >= 2 * FRAMES_PER_TICK;
  }

  /** Sends frames at the end of a tick. */
  flush(): void {
    if (this.isBatchDue()) this.queueBatch();
    this.hasBatchGrown = false;
    const { waiting } = this;
    if (waiting.length === 0) return;
    this.waiting = [];
    const count = Math.min(waiting.length, FRAMES_PER_TICK);
    const startMs = count > FRAMES_PER_CLOCK_CHECK ? this.context.nowMs() : 0;
    let sent = 0;
    for (; sent < count; sent += 1) {
      const connection = waiting[sent];
      if (connection === undefined) break;
      if (sent > 0 && sent % FRAMES_PER_CLOCK_CHECK === 0 && this.context.nowMs() - startMs > SENDING_MS_PER_TICK) break;
      connection.dirty = false;
      connection.endOfTick();
    }
    // Connections that were not flushed in this tick stay ahead of the connections that were queued during this flush.
    if (sent < waiting.length) this.waiting = waiting.slice(sent).concat(this.waiting);
  }

  private isBatchDue(): boolean {
    const { size } = this.batch;
    if (!this.hasBatchGrown || size < BATCH_CLIENTS_MIN || this.batchBytes >= BATCH_BYTES_MAX) return true;
    this.batchSinceMs ??= this.context.nowMs();
    return this.context.nowMs() - this.batchSinceMs >= Math.min(BATCH_MS_MAX, size * BATCH_MS_PER_CLIENT);
  }

  private queueBatch(): void {
    this.batchBytes = 0;
    this.batchSinceMs = null;
    if (this.batch.size === 0) return;
    for (const connection of this.batch) if (!connection.dirty) this.enqueue(connection);
    this.batch.clear();
  }
}
