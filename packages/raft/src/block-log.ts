import { fail } from './invariant';
import { SkippedRanges } from './skipped-ranges';
import type { Block, BlockType, LogPosition } from './types';

interface IndexedBlock {
  readonly type: BlockType;
  readonly term: number;
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly chain: number;
  readonly byteLength: number;
  /** The cached block, or null if it was evicted from memory. An evicted block can be reloaded from disk. */
  block: Block | null;
}

/**
 * In-memory index of the log. For every block (a batch of entries), it stores the index range, the term and the cumulative checksum
 * (`chain`). It also keeps a bounded cache of the newest blocks' bytes. Every `LogPosition` refers to the end of a block or to the start of
 * the log.
 */
export class BlockLog {
  readonly skips = new SkippedRanges();
  private origin: LogPosition;
  private held: IndexedBlock[] = [];
  /** The position in the `held` array of the oldest block whose bytes are cached. */
  private cachedFrom = 0;
  private cachedBytes = 0;

  constructor(
    start: LogPosition,
    private readonly cacheBytesMax: number,
  ) {
    this.origin = position(start);
  }

  /** The position just before the first block that is still in the log (that is, not yet compacted). */
  get start(): LogPosition {
    return this.origin;
  }

  get last(): LogPosition {
    const last = this.held[this.held.length - 1];
    return last === undefined ? this.origin : endOf(last);
  }

  get lastIndex(): number {
    const last = this.held[this.held.length - 1];
    return last === undefined ? this.origin.index : last.lastIndex;
  }

  get bytesInMemory(): number {
    return this.cachedBytes;
  }

  /** Returns the position of the block that ends exactly at `index`, or null. */
  positionAt(index: number): LogPosition | null {
    if (index === this.origin.index) return this.origin;
    const block = this.held[this.slotOf(index)];
    return block !== undefined && block.lastIndex === index ? endOf(block) : null;
  }

  /** Returns the term of the entry at `index`, or null if the index is outside the retained log. */
  termAt(index: number): number | null {
    if (index === this.origin.index) return this.origin.term;
    return this.held[this.slotOf(index)]?.term ?? null;
  }

  /** Returns the end position of the block that starts at `firstIndex`, or null. */
  blockEndFrom(firstIndex: number): LogPosition | null {
    const block = this.held[this.slotOf(firstIndex)];
    return block !== undefined && block.firstIndex === firstIndex ? endOf(block) : null;
  }

  /**
   * Returns the end position of the last block that ends at or before `index` and whose term is at most `term`. Returns null if that
   * position precedes the start of the log. Relies on terms never decreasing along the log.
   */
  endAtOrBefore(index: number, term: number): LogPosition | null {
    let low = 0;
    let high = this.held.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const block = this.held[middle];
      if (block !== undefined && block.lastIndex <= index && block.term <= term) low = middle + 1;
      else high = middle;
    }
    const block = this.held[low - 1];
    if (block !== undefined) return endOf(block);
    return this.origin.index <= index && this.origin.term <= term ? this.origin : null;
  }

  /**
   * Appends a block. Blocks up to `durableIndex` may be evicted to keep the cache within its size limit. Newer blocks stay cached because
   * they are not on disk yet.
   */
  append(block: Block, durableIndex: number): void {
    const last = this.last;
    if (block.firstIndex !== last.index + 1 || block.lastIndex < block.firstIndex) {
      fail(`block ${block.firstIndex}..${block.lastIndex} does not follow index ${last.index}`);
    }
    if (block.term < last.term)
      fail(
        `terms must not decrease, but the block at index ${block.firstIndex} has term ${block.term} and follows a block of term ${last.term}`,
      );
    this.held.push({
      type: block.type,
      term: block.term,
      firstIndex: block.firstIndex,
      lastIndex: block.lastIndex,
      chain: block.chain,
      byteLength: block.bytes.length,
      block,
    });
    if (block.type === 'skip') this.skips.add(block);
    this.cachedBytes += block.bytes.length;
    this.release(durableIndex, this.cacheBytesMax);
  }

  /** Evicts the oldest blocks until at most `keptBytes` remain cached. Blocks after `durableIndex` are never evicted. */
  release(durableIndex: number, keptBytes: number): void {
    while (this.cachedBytes > keptBytes) {
      const oldest = this.held[this.cachedFrom];
      if (oldest === undefined || oldest.lastIndex > durableIndex) break;
      oldest.block = null;
      this.cachedBytes -= oldest.byteLength;
      this.cachedFrom += 1;
    }
  }

  /** Removes the block that starts at `firstIndex` and all later blocks. */
  truncateFrom(firstIndex: number): void {
    const slot = this.slotOf(firstIndex);
    if (this.held[slot]?.firstIndex !== firstIndex)
      fail(`cannot truncate the log at index ${firstIndex}: it is not the first index of a log block`);
    for (let at = Math.max(slot, this.cachedFrom); at < this.held.length; at++) this.cachedBytes -= this.held[at]?.byteLength ?? 0;
    this.held.length = slot;
    this.skips.retain(0, firstIndex - 1);
    this.cachedFrom = Math.min(this.cachedFrom, slot);
  }

  /** Discards all blocks up to `to`, which must be the end of a block. Does nothing if `to` precedes the start of the log. */
  compactTo(to: LogPosition): void {
    if (to.index <= this.origin.index) return;
    const own = this.positionAt(to.index);
    if (own === null || own.term !== to.term || own.chain !== to.chain) {
      fail(
        `cannot compact the log to index ${to.index} of term ${to.term}: the log has ${own === null ? 'no block boundary' : `term ${own.term}`} at that index`,
      );
    }
    const slot = this.slotOf(to.index) + 1;
    for (let at = this.cachedFrom; at < slot; at++) this.cachedBytes -= this.held[at]?.byteLength ?? 0;
    this.held = this.held.slice(slot);
    this.skips.retain(to.index, Infinity);
    this.cachedFrom = Math.max(0, this.cachedFrom - slot);
    this.origin = position(to);
  }

  /** Empties the log. The next block will follow `start`. */
  restartAt(start: LogPosition): void {
    this.held = [];
    this.skips.retain(0, 0);
    this.cachedFrom = 0;
    this.cachedBytes = 0;
    this.origin = position(start);
  }

  /**
   * Returns as many blocks starting at `firstIndex` as fit in `maxBytes`, but at least one block. Returns an empty array if `firstIndex` is
   * past the end of the log, and null if the first block is not cached.
   */
  read(firstIndex: number, maxBytes: number): Block[] | null {
    const blocks: Block[] = [];
    if (firstIndex > this.lastIndex) return blocks;
    let slot = this.slotOf(firstIndex);
    if (this.held[slot]?.firstIndex !== firstIndex)
      fail(`cannot read the log at index ${firstIndex}: it is not the first index of a log block`);
    let bytes = 0;
    for (; slot < this.held.length; slot++) {
      const held = this.held[slot];
      if (held === undefined) break;
      if (held.block === null) return blocks.length === 0 ? null : blocks;
      if (blocks.length > 0 && bytes + held.byteLength > maxBytes) break;
      blocks.push(held.block);
      bytes += held.byteLength;
    }
    return blocks;
  }

  /** Returns the position in the `held` array of the block that contains log index `index`, or `held.length` if no block contains it. */
  private slotOf(index: number): number {
    let low = 0;
    let high = this.held.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const block = this.held[middle];
      if (block !== undefined && block.lastIndex < index) low = middle + 1;
      else high = middle;
    }
    const block = this.held[low];
    return block !== undefined && block.firstIndex > index ? this.held.length : low;
  }
}

function endOf(block: IndexedBlock): LogPosition {
  return { index: block.lastIndex, term: block.term, chain: block.chain };
}

function position(of: LogPosition): LogPosition {
  return { index: of.index, term: of.term, chain: of.chain };
}
