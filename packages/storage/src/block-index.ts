import type { Block, LogPosition } from '@grove/raft';

/** Metadata of a block (a batch of log entries) that is stored in the log. */
export interface IndexedBlock {
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly term: number;
  readonly chain: number;
  readonly byteLength: number;
  /** True once the block is durable. */
  synced: boolean;
}

export function indexed(block: Block, synced: boolean): IndexedBlock {
  return {
    firstIndex: block.firstIndex,
    lastIndex: block.lastIndex,
    term: block.term,
    chain: block.chain,
    byteLength: block.bytes.length,
    synced,
  };
}

/** In-memory index of the log's blocks, in order and contiguous from the log's start. */
export class BlockIndex {
  private blocks: IndexedBlock[];
  /** Number of leading elements of `blocks` that were compacted away but not yet removed from the array. */
  private dropped = 0;
  private bytes = 0;

  constructor(
    private from: LogPosition,
    blocks: readonly Block[],
  ) {
    this.blocks = blocks.map((block) => indexed(block, true));
    for (const block of this.blocks) this.bytes += block.byteLength;
  }

  get start(): LogPosition {
    return this.from;
  }

  get end(): LogPosition {
    const last = this.length > 0 ? this.blocks[this.blocks.length - 1] : undefined;
    return last === undefined ? this.from : { index: last.lastIndex, term: last.term, chain: last.chain };
  }

  get length(): number {
    return this.blocks.length - this.dropped;
  }

  get byteLength(): number {
    return this.bytes;
  }

  append(block: IndexedBlock): void {
    this.blocks.push(block);
    this.bytes += block.byteLength;
  }

  /** Returns the n-th block among the blocks that have not been compacted. */
  at(n: number): IndexedBlock | undefined {
    return n < 0 ? undefined : this.blocks[this.dropped + n];
  }

  /** Returns the number of uncompacted blocks whose first index is below `index`. */
  countBefore(index: number): number {
    let low = 0;
    let high = this.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.at(middle)?.firstIndex ?? Infinity) < index) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Returns the last block boundary at or before `index`, or the log's start if there is none. */
  endAtOrBefore(index: number): LogPosition {
    const count = this.countBefore(index + 1);
    for (const n of [count - 1, count - 2]) {
      const block = this.at(n);
      if (block !== undefined && block.lastIndex <= index) return { index: block.lastIndex, term: block.term, chain: block.chain };
    }
    return this.from;
  }

  /** Removes and returns the blocks that begin at or after log index `index`. */
  cut(index: number): readonly IndexedBlock[] {
    const removed = this.blocks.splice(this.dropped + this.countBefore(index));
    for (const block of removed) this.bytes -= block.byteLength;
    return removed;
  }

  /** Removes and returns the blocks up to `position`, which must be the end of a block. */
  dropTo(position: LogPosition): readonly IndexedBlock[] {
    const count = this.countBefore(position.index + 1);
    const removed = this.blocks.slice(this.dropped, this.dropped + count);
    for (const block of removed) this.bytes -= block.byteLength;
    this.dropped += count;
    this.from = position;
    // Removing the dropped blocks copies the array, so do it only occasionally. This keeps the amortized cost per block constant.
    if (this.dropped > 1024 && this.dropped > this.blocks.length / 2) {
      this.blocks = this.blocks.slice(this.dropped);
      this.dropped = 0;
    }
    return removed;
  }

  /** Removes and returns all blocks, and restarts the index at `position`. */
  reset(position: LogPosition): readonly IndexedBlock[] {
    const removed = this.blocks.slice(this.dropped);
    this.blocks = [];
    this.dropped = 0;
    this.bytes = 0;
    this.from = position;
    return removed;
  }
}
