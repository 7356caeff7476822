import { Field } from '../memory/znode-columns';
import type { ZnodeStore } from './znode-store';

/** Limits on the znodes visited and the bytes moved in one compaction step. A step takes 1 to 2 ms. */
const ROWS_PER_STEP = 20_000;
const MOVED_BYTES_PER_STEP = 1024 * 1024;
/** Compaction starts once fragmented free space reaches both this size and this fraction of the used space. */
const FREE_BYTES_MIN = 16 * 1024 * 1024;
const FREE_SHARE_MIN = 1 / 8;

/**
 * Defragments the arena by moving paths and data, so that space freed by deletions can hold values of any length. Without compaction,
 * deleting many znodes and then creating values of a different length could double the memory use.
 *
 * Compaction changes only replica-local memory references, not replicated state. Each step must run between log entries.
 */
export class Compaction {
  /** Row number of the next znode to visit, or 0 if no compaction is in progress. */
  private row = 0;

  constructor(private readonly store: ZnodeStore) {}

  get isRunning(): boolean {
    return this.row !== 0;
  }

  step(): void {
    const { arena, columns } = this.store;
    if (this.row === 0) {
      const { usedBytes } = arena;
      const freeBytes = arena.reservedBytes - arena.pooledBytes - usedBytes;
      if (freeBytes < FREE_BYTES_MIN || freeBytes < usedBytes * FREE_SHARE_MIN || !arena.beginCompaction()) return;
      this.row = 1;
    }
    const end = Math.min(columns.rowLimit, this.row + ROWS_PER_STEP);
    let movedBytes = 0;
    for (; this.row < end && movedBytes < MOVED_BYTES_PER_STEP; this.row += 1) {
      movedBytes += this.move(Field.pathRef, Field.pathLength) + this.move(Field.dataRef, Field.dataLength);
    }
    if (this.row < columns.rowLimit) return;
    this.row = 0;
    arena.endCompaction();
  }

  private move(refField: number, lengthField: number): number {
    const { arena, columns } = this.store;
    const words = columns.words(this.row);
    const base = columns.base(this.row);
    const reference = (words[base + refField] ?? 0) >>> 0;
    const length = words[base + lengthField] ?? 0;
    const moved = arena.relocate(reference, length);
    if (moved === reference) return 0;
    words[base + refField] = moved;
    return length;
  }
}
