import type { WatchSink } from '../api';

/**
 * If the total backlog of all streams is near its limit, a stream is ended once its client has read nothing for this long. The client can
 * resume from its cursor.
 */
const STALLED_MS = 2_000;
/** The front end drops the unread responses of an ended stream after this grace period. */
const END_GRACE_MS = 5_000;

/** A stream is paused while its unread responses exceed this size. */
const STREAM_BYTES_MAX = 1024 * 1024;
const COUNTED_PER_MS = 100;

/** Limits the total size of the unread responses of all Watch streams. */
export class StreamBacklog {
  bytes = 0;
  private countedMs = 0;
  /** For each sink with unread responses: its backlog at the last count, and when its client last made progress. */
  private readonly unread = new Map<WatchSink, { bytes: number; progressMs: number; dropMs: number }>();

  constructor(private readonly maxBytes: number) {}

  /**
   * Returns true if more responses may be sent to this sink. If the total backlog exceeds half of the limit, only clients that have read
   * all their responses are served.
   */
  admits(sink: WatchSink): boolean {
    return sink.backlogBytes() <= STREAM_BYTES_MAX && this.bytes < (this.unread.has(sink) ? this.maxBytes / 2 : this.maxBytes);
  }

  isStalled(sink: WatchSink, nowMs: number): boolean {
    return this.bytes >= this.maxBytes / 2 && nowMs - (this.unread.get(sink)?.progressMs ?? nowMs) >= STALLED_MS;
  }

  onSent(sink: WatchSink, nowMs: number): void {
    const bytes = sink.backlogBytes();
    if (bytes === 0) return;
    const entry = this.unread.get(sink) ?? { bytes: 0, progressMs: nowMs, dropMs: Infinity };
    this.bytes += bytes - entry.bytes;
    entry.bytes = bytes;
    this.unread.set(sink, entry);
  }

  onEnded(sink: WatchSink, nowMs: number): void {
    const entry = this.unread.get(sink);
    if (entry !== undefined) entry.dropMs = nowMs + END_GRACE_MS;
  }

  forget(sink: WatchSink): void {
    this.bytes -= this.unread.get(sink)?.bytes ?? 0;
    this.unread.delete(sink);
  }

  /** Updates the total backlog by subtracting the bytes that clients have read since the last count. Long counts are rarer. */
  recount(nowMs: number): void {
    if (nowMs - this.countedMs < Math.floor(this.unread.size / COUNTED_PER_MS)) return;
    this.countedMs = nowMs;
    for (const [sink, entry] of this.unread) {
      const bytes = nowMs >= entry.dropMs ? 0 : sink.backlogBytes();
      if (bytes < entry.bytes) entry.progressMs = nowMs;
      this.bytes += bytes - entry.bytes;
      entry.bytes = bytes;
      if (bytes === 0) this.unread.delete(sink);
    }
  }
}
