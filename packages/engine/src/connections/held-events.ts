import type { ReadCaller } from '@grove/tree';
import type { Context } from '../context';
import type { SharedEvent } from '../watches/encoded-events';
import type { WatchToSet } from '../watches/watch-requests';
import type { SessionWatcher } from './session-watcher';
import { FRAME_BYTES_MAX } from './read-executor';

/** Estimated memory overhead of one held event. */
const EVENT_OVERHEAD_BYTES = 128;
/** The fraction of a client's backlog limit that its held events may use. They are all sent in one tick. */
const BACKLOG_SHARE = 1 / 2;

/**
 * Watches on behalf of a session whose missed events are being read from disk, and holds the live events until that read is complete. The
 * session can therefore catch up even if the in-memory history is shorter than a read takes.
 */
export class HeldEvents implements SessionWatcher {
  /** The encoded events, grouped into frames. Null if they did not fit in memory, or after `release`. */
  private frames: Uint8Array[][] | null = [];
  private readonly afterZxid: number;
  private bytes = 0;
  private frameBytes = 0;
  private lastZxid = 0;
  private lastOrdinal = 0;

  /** Holds the events of the entries after the current state. */
  constructor(
    private readonly context: Context,
    private readonly connection: SessionWatcher,
    watches: readonly WatchToSet[],
  ) {
    this.afterZxid = context.tree.appliedZxid;
    const bytes = watches.reduce((sum, { path }) => sum + context.watches.bytesToAdd(path, this), 0);
    if (!context.watchBudget.admits(bytes, 0)) this.frames = null;
    else for (const { kind, path, options } of watches) context.watches.add(kind, path, this, options);
  }

  get sessionId(): number {
    return this.connection.sessionId;
  }

  get reader(): ReadCaller {
    return this.connection.reader;
  }

  event(shared: SharedEvent): void {
    const { zxid, ordinal } = shared.change;
    const { frames, context } = this;
    // The events of the current state may still be in delivery. The disk has them too.
    if (frames === null || zxid <= this.afterZxid) return;
    const event = shared.encoded(true).slice();
    const bytes = event.length + EVENT_OVERHEAD_BYTES;
    if (this.bytes + bytes > context.options.maxClientBacklogBytes * BACKLOG_SHARE || !context.requestMemory.admits(this.bytes, bytes)) {
      this.release();
      return;
    }
    this.bytes += bytes;
    context.requestMemory.bytes += bytes;
    // The two events of one change share a cursor, so they must stay in the same frame.
    const isSameChange = zxid === this.lastZxid && ordinal === this.lastOrdinal;
    if (frames.length === 0 || (this.frameBytes >= FRAME_BYTES_MAX && !isSameChange)) {
      frames.push([]);
      this.frameBytes = 0;
    }
    frames.at(-1)?.push(event);
    this.frameBytes += event.length;
    this.lastZxid = zxid;
    this.lastOrdinal = ordinal;
  }

  bookmark(): void {
    // A replay from disk always ends with a bookmark that has `access_changed` set, which supersedes this one.
  }

  /** Removes and returns the events since the last call, or null if some were discarded. */
  take(): Uint8Array[][] | null {
    this.context.requestMemory.bytes -= this.bytes;
    this.bytes = 0;
    return this.frames?.splice(0) ?? null;
  }

  /** Removes the watches and discards the events. */
  release(): void {
    this.context.watches.removeWatcher(this);
    this.take();
    this.frames = null;
  }
}
