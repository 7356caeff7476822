/** Number of recent blocks whose timings are kept in the ring buffer. Must be a power of two and exceed the number of in-flight blocks. */
const KEPT = 1_024;
const MASK = KEPT - 1;

/**
 * The times when a block was appended, made durable and committed on this replica. 0 means that the step is pending or its time is unknown.
 */
export interface BlockTime {
  readonly appendedMs: number;
  readonly durableMs: number;
  readonly committedMs: number;
}

/** Records timings of recent blocks, to break down the latency of slow writes. */
export class BlockTimes {
  private readonly lastIndexes = new Float64Array(KEPT);
  private readonly appendedMs = new Float64Array(KEPT);
  private readonly durableMs = new Float64Array(KEPT);
  private readonly committedMs = new Float64Array(KEPT);
  /** Running counts of the blocks that were appended, made durable and committed. */
  private count = 0;
  private durable = 0;
  private committed = 0;

  onAppended(lastIndex: number, nowMs: number): void {
    const slot = this.count & MASK;
    this.lastIndexes[slot] = lastIndex;
    this.appendedMs[slot] = nowMs;
    this.durableMs[slot] = 0;
    this.committedMs[slot] = 0;
    this.count += 1;
  }

  /** Records the time at which blocks became durable. `undurable` is the number of blocks that are still not on disk. */
  onPersisted(undurable: number, nowMs: number): void {
    for (let at = Math.max(this.durable, this.count - KEPT); at < this.count - undurable; at += 1) this.durableMs[at & MASK] = nowMs;
    this.durable = Math.max(this.durable, this.count - undurable);
  }

  onCommitted(index: number, nowMs: number): void {
    this.committed = Math.max(this.committed, this.count - KEPT);
    while (this.committed < this.count && (this.lastIndexes[this.committed & MASK] ?? 0) <= index) {
      this.committedMs[this.committed & MASK] = nowMs;
      this.committed += 1;
    }
  }

  /** Discards all timings after the log is truncated. */
  onTruncated(): void {
    this.durable = this.count;
    this.committed = this.count;
    this.lastIndexes.fill(0);
  }

  /** Returns the timings of the block that contains this entry, or null if it is no longer tracked. */
  of(index: number): BlockTime | null {
    for (let at = this.count - 1; at >= Math.max(0, this.count - KEPT); at -= 1) {
      if ((this.lastIndexes[at & MASK] ?? 0) < index) return null;
      // Skip this block if the entry is in an earlier one. Also skip the oldest block in the ring, because its first index is unknown.
      if (at > 0 && (at === this.count - KEPT || (this.lastIndexes[(at - 1) & MASK] ?? 0) >= index)) continue;
      const slot = at & MASK;
      return {
        appendedMs: this.appendedMs[slot] ?? 0,
        durableMs: this.durableMs[slot] ?? 0,
        committedMs: this.committedMs[slot] ?? 0,
      };
    }
    return null;
  }
}
