import { fail } from './invariant';

interface PendingPersist {
  readonly token: number;
  /** Last log index that this write makes durable. Lowered if the log is truncated while the write is pending. */
  endIndex: number;
  readonly bytes: number;
}

/** A write of more than this size gets extra time before the disk counts as stalled, as if the disk wrote 32 MiB/s. */
const LARGE_WRITE_BYTES = 4 * 1024 * 1024;
const SLOW_DISK_BYTES_PER_MS = 32 * 1024;

/**
 * Tracks pending disk writes and the durable index. Each write is identified by a token; tokens are consecutive integers and are confirmed
 * in order. `durableIndex` refers to the current in-memory log: once an entry has been truncated in memory, its index no longer counts as
 * durable, even if the truncation has not reached the disk yet.
 */
export class PersistQueue {
  durableIndex: number;
  /** Time at which the disk last made progress. Distinguishes a slow disk from a stalled one. */
  progressMs = 0;
  /** The total size of the blocks that are not durable yet. */
  bytes = 0;
  private readonly pending: PendingPersist[] = [];
  private lastToken = 0;
  private lastHardStateToken = 0;
  private confirmedToken = 0;

  constructor(durableIndex: number) {
    this.durableIndex = durableIndex;
  }

  get count(): number {
    return this.pending.length;
  }

  /** Extra time for the oldest pending write, in milliseconds. A write reports no progress until all of it is durable. */
  get allowanceMs(): number {
    const bytes = this.pending[0]?.bytes ?? 0;
    return bytes > LARGE_WRITE_BYTES ? bytes / SLOW_DISK_BYTES_PER_MS : 0;
  }

  /**
   * Does not count a pause of the event loop against a large write. Such a write takes several event loop iterations, and the values that
   * arrive meanwhile make those iterations long.
   */
  discountPause(fromMs: number, untilMs: number): void {
    if (this.allowanceMs > 0) this.progressMs += untilMs - Math.max(fromMs, this.progressMs);
  }

  /** Token of the latest pending write, or 0 if all writes are durable. */
  get newestToken(): number {
    return this.pending.length === 0 ? 0 : this.lastToken;
  }

  /** Token of the latest pending hard state write, or 0 if the hard state is durable. */
  get hardStateToken(): number {
    return this.isDurable(this.lastHardStateToken) ? 0 : this.lastHardStateToken;
  }

  /** Returns the token of the write that makes the log durable up to `index`, or 0 if the log is already durable up to that index. */
  tokenFor(index: number): number {
    if (index <= this.durableIndex) return 0;
    // A hung disk can have very many pending writes. Nearly every call is for the newest.
    if (this.pending.at(-1)?.endIndex === index) return this.lastToken;
    for (const persist of this.pending) if (persist.endIndex >= index) return persist.token;
    return fail(`index ${index} is neither durable (durable index ${this.durableIndex}) nor part of a pending write`);
  }

  isDurable(token: number): boolean {
    return token <= this.confirmedToken;
  }

  /** Registers a write and returns its token. `endIndex` is the last index written, or 0 for a write without blocks. */
  issue(nowMs: number, endIndex: number, hasHardState: boolean, bytes = 0): number {
    if (this.pending.length === 0) this.progressMs = nowMs;
    this.lastToken += 1;
    if (hasHardState) this.lastHardStateToken = this.lastToken;
    this.pending.push({ token: this.lastToken, endIndex, bytes });
    this.bytes += bytes;
    return this.lastToken;
  }

  confirm(nowMs: number, token: number): void {
    if (token > this.lastToken) fail(`disk write ${token} was confirmed, but only ${this.lastToken} writes were issued`);
    for (;;) {
      const first = this.pending[0];
      if (first === undefined || first.token > token) break;
      this.durableIndex = Math.max(this.durableIndex, first.endIndex);
      this.bytes -= first.bytes;
      this.pending.shift();
    }
    this.confirmedToken = Math.max(this.confirmedToken, token);
    this.progressMs = nowMs;
  }

  /** Records that the in-memory log was truncated at `fromIndex`. Must be called before issuing the disk write for that truncation. */
  truncateFrom(fromIndex: number): void {
    this.durableIndex = Math.min(this.durableIndex, fromIndex - 1);
    for (const persist of this.pending) persist.endIndex = Math.min(persist.endIndex, fromIndex - 1);
  }

  /** Records that a snapshot has replaced the entire log. */
  restartAt(index: number): void {
    this.durableIndex = index;
    for (const persist of this.pending) persist.endIndex = 0;
  }
}
