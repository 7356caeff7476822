import { clientDrainedBytes, type ClientSink } from '../api';
import type { EngineOptions } from '../options';
import type { Clock } from '../ports';

/**
 * A client's read requests are paused while it has at least this many unread response bytes. The pause lets a client pipeline reads whose
 * responses would together exceed the backlog limit. It also bounds the memory used by a client that never consumes its responses.
 */
const READ_AHEAD_BYTES = 2 * clientDrainedBytes;
/** Each client may always have this many unread response bytes, even if the backlog limit that all clients share is reached. */
const GUARANTEED_BACKLOG_BYTES = 256 * 1024;
/**
 * One frame of more than this size does not count against the per-client limit. Such a frame holds a large value, which may have been
 * written through a replica with higher limits.
 */
const LARGE_FRAME_BYTES = 8 * 1024 * 1024;

/**
 * Tracks the response bytes that one client has not consumed yet, and pauses the client's read requests if there are too many such bytes.
 */
export class ClientBacklog {
  /** When reads were paused for this client, or null if they are not paused. */
  private fullSinceMs: number | null = null;
  /** The size of the largest frame above `LARGE_FRAME_BYTES` that was sent since the backlog last drained, or 0. */
  private largeFrameBytes = 0;

  constructor(
    private readonly sink: ClientSink,
    private readonly limits: Pick<EngineOptions, 'maxClientBacklogBytes' | 'maxBacklogBytes'>,
    private readonly clock: Pick<Clock, 'nowMs'>,
  ) {}

  /** Returns true if reads must pause. `gatheredBytes` is the size of the buffered output that will be sent at the end of this tick. */
  isFull(gatheredBytes: number): boolean {
    if (gatheredBytes + this.sink.backlogBytes() < READ_AHEAD_BYTES) return false;
    this.fullSinceMs ??= this.clock.nowMs();
    return true;
  }

  onSending(frameBytes: number): void {
    if (frameBytes > LARGE_FRAME_BYTES) this.largeFrameBytes = Math.max(this.largeFrameBytes, frameBytes);
  }

  drained(): void {
    this.largeFrameBytes = 0;
    this.fullSinceMs = null;
  }

  /**
   * Returns true if reads have been paused for longer than `timeoutMs`, and other clients need the memory. A long pause alone is no fault:
   * socket buffers and flow control hide the progress of a slow link for many seconds.
   */
  isUnreadFor(timeoutMs: number, nowMs: number): boolean {
    if (this.fullSinceMs === null || nowMs - this.fullSinceMs <= timeoutMs) return false;
    return (this.sink.backlogOfAllBytes?.() ?? 0) >= this.limits.maxBacklogBytes / 2;
  }

  /**
   * True if the client's backlog is so large that it must be disconnected. The per-client limit shrinks as the total backlog of all clients
   * grows.
   */
  get isOverLimit(): boolean {
    const { maxClientBacklogBytes, maxBacklogBytes } = this.limits;
    const availableBytes = maxBacklogBytes - (this.sink.backlogOfAllBytes?.() ?? 0);
    return (
      this.sink.backlogBytes() > Math.min(maxClientBacklogBytes + this.largeFrameBytes, Math.max(GUARANTEED_BACKLOG_BYTES, availableBytes))
    );
  }
}
