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

/** A listing or a replay, current events with large values, or other current events. */
export type ResponseKind = 'bulk' | 'large' | 'small';
/**
 * The share of the limit up to which a client that has read all its responses is served. Slow readers of listings thus leave room for current
 * events. A small response is always sent, because it costs about as much as its stream does.
 */
const SHARES: Readonly<Record<ResponseKind, number>> = { bulk: 0.75, large: 1, small: Infinity };
const UNREAD_SHARE = 0.5;
const SMALL_BYTES = 2 * 1024;

/** Limits the total size of the unread responses of all Watch streams. */
export class StreamBacklog {
  bytes = 0;
  private countedMs = 0;
  /** For each sink with unread responses: its backlog at the last count, and when its client last made progress. */
  private readonly unread = new Map<WatchSink, { bytes: number; progressMs: number; dropMs: number }>();

  constructor(private readonly maxBytes: number) {}

  /** Returns true if a response of this kind may be sent to the sink. */
  admits(sink: WatchSink, kind: ResponseKind): boolean {
    return sink.backlogBytes() <= STREAM_BYTES_MAX && this.bytes < this.maxBytes * (this.unread.has(sink) ? UNREAD_SHARE : SHARES[kind]);
  }

  /** The size at which a response must end, and above which an event must wait. */
  get responseBytesMax(): number {
    return this.bytes < this.maxBytes ? Infinity : SMALL_BYTES;
  }

  isStalled(sink: WatchSink, nowMs: number): boolean {
    return this.bytes >= this.maxBytes * UNREAD_SHARE && nowMs - (this.unread.get(sink)?.progressMs ?? nowMs) >= STALLED_MS;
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
