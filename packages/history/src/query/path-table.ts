import { randomInt } from 'node:crypto';
import { ByteArena, readUtf8 } from '@grove/tree';
import { parentEndOf } from './path-scope';
import type { QueryBudget } from './query-budget';
import { RowTable } from './row-table';

const { imul } = Math;
const Word = { next: 0, hash: 1, reference: 2, length: 3, state: 4 } as const;
const WORD_COUNT = 5;
/** The memory that a path takes besides its bytes and its row: its buckets, the arena's rounding, and the arrays that sort a result. */
const OVERHEAD_BYTES = 64;

/** A set of paths, each with an ID and one value, its current state. The ID 0 means "not in the set". */
export class PathTable {
  private readonly rows: RowTable;
  private readonly arena = new ByteArena();
  /** A random seed keeps clients from choosing paths that collide. */
  private readonly seed = randomInt(2 ** 31);
  private buckets = new Int32Array(256);
  private count = 0;
  /** No longer path has been added, so a lookup can reject one without hashing it. */
  private lengthMax = 0;

  constructor(private readonly budget: QueryBudget) {
    this.rows = new RowTable(budget, WORD_COUNT, 0);
  }

  /** All IDs are below this number. */
  get limit(): number {
    return this.rows.limit;
  }

  has(id: number): boolean {
    return this.lengthOf(id) !== 0;
  }

  find(bytes: Uint8Array, start: number, end: number): number {
    return end - start > this.lengthMax ? 0 : this.findHashed(bytes, start, end, this.hashOf(bytes, start, end));
  }

  /** Returns the ID of a path, after adding it if necessary. */
  add(bytes: Uint8Array, start: number, end: number): number {
    const hash = this.hashOf(bytes, start, end);
    const known = this.findHashed(bytes, start, end, hash);
    if (known !== 0) return known;
    this.budget.charge(end - start + OVERHEAD_BYTES);
    if (this.count === this.buckets.length) this.grow();
    const { rows } = this;
    const id = rows.allocate();
    rows.setWord(id, Word.hash, hash);
    rows.setWord(id, Word.reference, this.arena.store(bytes, start, end));
    rows.setWord(id, Word.length, end - start);
    this.link(id);
    this.count += 1;
    if (end - start > this.lengthMax) this.lengthMax = end - start;
    return id;
  }

  remove(id: number): void {
    const { rows, buckets } = this;
    const bucket = rows.word(id, Word.hash) & (buckets.length - 1);
    let previous = 0;
    for (let at = buckets[bucket] ?? 0; at !== id; at = rows.word(at, Word.next)) previous = at;
    if (previous === 0) buckets[bucket] = rows.word(id, Word.next);
    else rows.setWord(previous, Word.next, rows.word(id, Word.next));
    this.budget.charge(-this.lengthOf(id) - OVERHEAD_BYTES);
    this.arena.free(rows.word(id, Word.reference) >>> 0, this.lengthOf(id));
    rows.release(id);
    this.count -= 1;
  }

  stateOf(id: number): number {
    return this.rows.word(id, Word.state);
  }

  setState(id: number, state: number): void {
    this.rows.setWord(id, Word.state, state);
  }

  lengthOf(id: number): number {
    return this.rows.word(id, Word.length);
  }

  /** Returns a view of the path, which is valid until the path is removed. */
  bytesOf(id: number): Uint8Array {
    const reference = this.rows.word(id, Word.reference) >>> 0;
    const start = this.arena.offsetOf(reference);
    return this.arena.bytesOf(reference).subarray(start, start + this.lengthOf(id));
  }

  textOf(id: number): string {
    return readUtf8(this.bytesOf(id), 0, this.lengthOf(id));
  }

  /** Returns the ID of the parent's path, or 0 if it is not in the set. */
  parentOf(id: number): number {
    const bytes = this.bytesOf(id);
    return bytes.length === 1 ? 0 : this.find(bytes, 0, parentEndOf(bytes, 0, bytes.length));
  }

  private findHashed(bytes: Uint8Array, start: number, end: number, hash: number): number {
    const { rows } = this;
    let id = this.buckets[hash & (this.buckets.length - 1)] ?? 0;
    for (; id !== 0; id = rows.word(id, Word.next)) {
      if (rows.word(id, Word.hash) !== hash || this.lengthOf(id) !== end - start) continue;
      if (this.arena.equals(rows.word(id, Word.reference) >>> 0, end - start, bytes, start)) break;
    }
    return id;
  }

  /** FNV-1a, with the high bits folded into the low bits that select the bucket. */
  private hashOf(bytes: Uint8Array, start: number, end: number): number {
    let hash = this.seed;
    for (let at = start; at < end; at += 1) hash = imul(hash ^ (bytes[at] ?? 0), 0x01000193);
    return hash ^ (hash >>> 15);
  }

  private link(id: number): void {
    const bucket = this.rows.word(id, Word.hash) & (this.buckets.length - 1);
    this.rows.setWord(id, Word.next, this.buckets[bucket] ?? 0);
    this.buckets[bucket] = id;
  }

  private grow(): void {
    this.buckets = new Int32Array(2 * this.buckets.length);
    for (let id = 1; id < this.limit; id += 1) if (this.has(id)) this.link(id);
  }
}
