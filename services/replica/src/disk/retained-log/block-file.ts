import { closeSync, openSync } from 'node:fs';
import type { BlockReference } from '@grove/history';
import type { Block } from '@grove/raft';
import { openBlock, peekBlock } from '@grove/storage';
import type { IndexRange } from './log-files';
import { bytesOfFile, type FileBytes, type PagedFile } from './paged-file';
import { openTableFile } from './table-file';
import { openWalFile } from './wal-file';

interface StoredBlock extends BlockReference {
  readonly bytes: Uint8Array;
}

/** Finds log blocks in one write-ahead log or table. It keeps one page in memory, and sees the pages that existed when it was opened. */
export class BlockFile {
  private current: { readonly page: number; readonly blocks: readonly StoredBlock[] } = { page: -1, blocks: [] };
  /** The lowest and highest first index in each page that has been read, or null for a page in which no block begins. */
  private readonly ranges = new Map<number, IndexRange | null>();

  private readonly file: PagedFile;

  constructor(
    format: 'table' | 'wal',
    bytes: FileBytes,
    readonly close: () => void = () => undefined,
  ) {
    this.file = format === 'table' ? openTableFile(bytes) : openWalFile(bytes);
  }

  static open(path: string): BlockFile {
    const fd = openSync(path, 'r');
    try {
      return new BlockFile(path.endsWith('.sst') ? 'table' : 'wal', bytesOfFile(fd), () => closeSync(fd));
    } catch (error) {
      closeSync(fd);
      throw error;
    }
  }

  /**
   * Returns the first indexes of the blocks at both ends of the file, or null if it has no blocks. No applied block is above this range,
   * because a running replica never truncates one. After a truncation, a block may be below it.
   */
  range(): IndexRange | null {
    const first = this.nextWithBlocks(0, this.file.pages - 1)?.range.first;
    if (first === undefined) return null;
    for (let page = this.file.pages - 1; page >= 0; page--) {
      const range = this.rangeOf(page);
      if (range !== null) return { first: Math.min(first, range.first), last: range.last };
    }
    return null;
  }

  /** Returns a verified block by binary search, which can miss it if the log was truncated while the file was written. */
  search(reference: BlockReference): Block | null {
    const { firstIndex } = reference;
    if (contains(this.ranges.get(this.current.page) ?? null, firstIndex)) return this.blockIn(this.current.page, reference);
    let low = 0;
    let high = this.file.pages - 1;
    while (low <= high) {
      const middle = (low + high) >>> 1;
      const found = this.nextWithBlocks(middle, high);
      if (found === null || firstIndex < found.range.first) high = middle - 1;
      else if (firstIndex > found.range.last) low = found.page + 1;
      else return this.blockIn(found.page, reference);
    }
    return null;
  }

  /** Returns a verified block by examining every page. */
  scan(reference: BlockReference): Block | null {
    for (let page = 0; page < this.file.pages; page++) {
      const block = contains(this.rangeOf(page), reference.firstIndex) ? this.blockIn(page, reference) : null;
      if (block !== null) return block;
    }
    return null;
  }

  private blockIn(page: number, { firstIndex, chain }: BlockReference): Block | null {
    for (const stored of this.load(page)) {
      const opened = stored.firstIndex === firstIndex && stored.chain === chain ? openBlock(stored.bytes, null) : null;
      if (opened?.ok === true) return opened.block;
    }
    return null;
  }

  private nextWithBlocks(from: number, to: number): { page: number; range: IndexRange } | null {
    for (let page = from; page <= to; page++) {
      const range = this.rangeOf(page);
      if (range !== null) return { page, range };
    }
    return null;
  }

  private rangeOf(page: number): IndexRange | null {
    if (!this.ranges.has(page)) this.load(page);
    return this.ranges.get(page) ?? null;
  }

  private load(page: number): readonly StoredBlock[] {
    if (this.current.page === page) return this.current.blocks;
    const blocks: StoredBlock[] = [];
    let first = Infinity;
    let last = 0;
    for (const bytes of this.file.valuesIn(page)) {
      const header = peekBlock(bytes);
      if (header === null) continue;
      blocks.push({ firstIndex: header.firstIndex, chain: header.chain, bytes });
      first = Math.min(first, header.firstIndex);
      last = Math.max(last, header.firstIndex);
    }
    this.ranges.set(page, blocks.length === 0 ? null : { first, last });
    this.current = { page, blocks };
    return blocks;
  }
}

export function contains(range: IndexRange | null, index: number): boolean {
  return range !== null && range.first <= index && index <= range.last;
}
