import type { ByteArena } from './byte-arena';
import { invalidReference } from './invalid-reference';
import { Field, type ZnodeColumns } from './znode-columns';

/**
 * Maps znode paths to their rows in the znode table, using linear hashing (Litwin 1980). Each bucket is a list linked through
 * `nextInBucket`, and the list heads are stored in chunks. When rows outnumber buckets, one bucket is split. Growth therefore costs a small
 * constant per insertion, the table is never copied, and deletions leave no tombstones.
 */

const CHUNK_BITS = 14;
const CHUNK_MASK = (1 << CHUNK_BITS) - 1;

export class PathIndex {
  private readonly heads: Int32Array[] = [new Int32Array(1 << CHUNK_BITS)];
  /**
   * Hash mask for the current round of linear hashing: 2^level - 1. There are 2^level + split buckets, where `split` is the number of
   * buckets already split in this round. Those buckets use one more hash bit.
   */
  private levelMask = 1023;
  private buckets = 1024;
  private count = 0;

  constructor(
    private readonly columns: ZnodeColumns,
    private readonly arena: ByteArena,
  ) {}

  get reservedBytes(): number {
    return this.heads.length * (4 << CHUNK_BITS);
  }

  /**
   * Returns the row number of the znode whose path is bytes[start, end), or 0 if there is no such znode. `hash` is the hash of that path.
   */
  find(bytes: Uint8Array, start: number, end: number, hash: number): number {
    const bucket = this.bucketOf(hash);
    let row = this.headsOf(bucket)[bucket & CHUNK_MASK] ?? 0;
    const length = end - start;
    while (row !== 0) {
      const words = this.columns.words(row);
      const base = this.columns.base(row);
      if (words[base + Field.pathHash] === hash && words[base + Field.pathLength] === length) {
        if (this.arena.equals((words[base + Field.pathRef] ?? 0) >>> 0, length, bytes, start)) {
          return row;
        }
      }
      row = words[base + Field.nextInBucket] ?? 0;
    }
    return 0;
  }

  /** Adds a znode's row to the index. The row's path and hash must be set, and the path must not be in the index already. */
  insert(row: number): void {
    this.insertAll(row, row + 1);
  }

  /** Adds the znode rows [start, end) to the index. */
  insertAll(start: number, end: number): void {
    for (let row = start; row < end; row += 1) {
      const words = this.columns.words(row);
      const base = this.columns.base(row);
      const bucket = this.bucketOf(words[base + Field.pathHash] ?? 0);
      const heads = this.headsOf(bucket);
      words[base + Field.nextInBucket] = heads[bucket & CHUNK_MASK] ?? 0;
      heads[bucket & CHUNK_MASK] = row;
    }
    this.count += end - start;
    while (this.count > this.buckets) {
      this.split();
    }
  }

  /**
   * Preallocates buckets for `count` rows so that later insertions need no splits. This rehashes all existing rows, so call it while the
   * index is still small.
   */
  reserve(count: number): void {
    if (count <= this.buckets) {
      return;
    }
    const rows: number[] = [];
    for (const heads of this.heads) {
      for (let row of heads) {
        for (; row !== 0; row = this.columns.get(row, Field.nextInBucket)) {
          rows.push(row);
        }
      }
      heads.fill(0);
    }
    this.buckets = count;
    while (this.buckets > (this.levelMask + 1) * 2) {
      this.levelMask = this.levelMask * 2 + 1;
    }
    while (this.heads.length << CHUNK_BITS < count) {
      this.heads.push(new Int32Array(1 << CHUNK_BITS));
    }
    for (const row of rows) {
      this.push(this.bucketOf(this.columns.get(row, Field.pathHash)), row);
    }
  }

  remove(row: number): void {
    const bucket = this.bucketOf(this.columns.get(row, Field.pathHash));
    const heads = this.headsOf(bucket);
    const next = this.columns.get(row, Field.nextInBucket);
    let at = heads[bucket & CHUNK_MASK] ?? 0;
    if (at === row) {
      heads[bucket & CHUNK_MASK] = next;
    } else {
      let following = this.columns.get(at, Field.nextInBucket);
      while (following !== row) {
        if (following === 0) {
          throw new Error(`row ${row} is not in the index`);
        }
        at = following;
        following = this.columns.get(at, Field.nextInBucket);
      }
      this.columns.set(at, Field.nextInBucket, next);
    }
    this.columns.set(row, Field.nextInBucket, 0);
    this.count -= 1;
  }

  private bucketOf(hash: number): number {
    const wide = hash & ((this.levelMask << 1) | 1);
    return wide < this.buckets ? wide : hash & this.levelMask;
  }

  private headsOf(bucket: number): Int32Array {
    const chunk = this.heads[bucket >>> CHUNK_BITS];
    if (chunk === undefined) {
      throw invalidReference('bucket', bucket);
    }
    return chunk;
  }

  private push(bucket: number, row: number): void {
    const heads = this.headsOf(bucket);
    this.columns.set(row, Field.nextInBucket, heads[bucket & CHUNK_MASK] ?? 0);
    heads[bucket & CHUNK_MASK] = row;
  }

  private split(): void {
    const added = this.buckets;
    if (added > this.levelMask * 2 + 1) {
      this.levelMask = this.levelMask * 2 + 1;
    }
    if (added >>> CHUNK_BITS === this.heads.length) {
      this.heads.push(new Int32Array(1 << CHUNK_BITS));
    }
    this.buckets = added + 1;
    const old = added & this.levelMask;
    const heads = this.headsOf(old);
    let row = heads[old & CHUNK_MASK] ?? 0;
    heads[old & CHUNK_MASK] = 0;
    while (row !== 0) {
      const next = this.columns.get(row, Field.nextInBucket);
      this.push(this.bucketOf(this.columns.get(row, Field.pathHash)), row);
      row = next;
    }
  }
}
