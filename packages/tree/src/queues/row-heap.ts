import { compareCreation } from '../memory/sibling-order';
import type { ZnodeColumns } from '../memory/znode-columns';

const CHUNK_BITS = 12;
const CHUNK_ROWS = 1 << CHUNK_BITS;

/** What all heaps of a tree share. A row is in at most one of them. */
export class HeapPositions {
  /** The size of all heaps and positions. */
  bytes = 0;
  private readonly chunks: (Int32Array | undefined)[] = [];

  constructor(readonly columns: ZnodeColumns) {}

  /** Returns the row's position in the heap to which it was last added. */
  get(row: number): number {
    return this.chunks[row >>> CHUNK_BITS]?.[row % CHUNK_ROWS] ?? 0;
  }

  set(row: number, position: number): void {
    if (this.chunks[row >>> CHUNK_BITS] === undefined) this.bytes += CHUNK_ROWS * Int32Array.BYTES_PER_ELEMENT;
    (this.chunks[row >>> CHUNK_BITS] ??= new Int32Array(CHUNK_ROWS))[row % CHUNK_ROWS] = position;
  }
}

/** A binary heap of znode rows, ordered by a key and then by creation. It stays off the JavaScript heap, and is free while it is empty. */
export class RowHeap {
  size = 0;
  /** The key and the row at each position. */
  private pairs: Float64Array | null = null;

  constructor(private readonly positions: HeapPositions) {}

  /** Returns 0 beyond the last position. */
  rowAt(position: number): number {
    return position < this.size ? (this.pairs?.[2 * position + 1] ?? 0) : 0;
  }

  /** Returns Infinity beyond the last position. */
  keyAt(position: number): number {
    return position < this.size ? (this.pairs?.[2 * position] ?? 0) : Infinity;
  }

  has(row: number): boolean {
    return row !== 0 && this.rowAt(this.positions.get(row)) === row;
  }

  add(row: number, key: number): void {
    this.resize(this.size + 1);
    this.settle(this.size - 1, row, key);
  }

  remove(row: number): void {
    if (!this.has(row)) return;
    const [lastRow, lastKey] = [this.rowAt(this.size - 1), this.keyAt(this.size - 1)];
    this.resize(this.size - 1);
    if (lastRow !== row) this.settle(this.positions.get(row), lastRow, lastKey);
  }

  /** Returns the positions of the first `count` rows, in order. */
  first(count: number): number[] {
    const found: number[] = [];
    for (const next = new Set(this.size > 0 ? [0] : []); next.size > 0 && found.length < count;) {
      const at = next.values().reduce((best, each) => (this.precedes(each, this.rowAt(best), this.keyAt(best)) ? each : best));
      next.delete(at);
      found.push(at);
      for (const child of [2 * at + 1, 2 * at + 2]) if (child < this.size) next.add(child);
    }
    return found;
  }

  /** Counts the rows whose key is at most `key`, in time proportional to the result. */
  countUpTo(key: number, from = 0): number {
    return this.keyAt(from) > key ? 0 : 1 + this.countUpTo(key, 2 * from + 1) + this.countUpTo(key, 2 * from + 2);
  }

  private precedes(position: number, row: number, key: number): boolean {
    const own = this.keyAt(position);
    return position < this.size && (own === key ? compareCreation(this.positions.columns, this.rowAt(position), row) < 0 : own < key);
  }

  /** Stores a row, starting at the vacant position `at`. */
  private settle(at: number, row: number, key: number): void {
    for (;;) {
      const [parent, left] = [(at - 1) >> 1, 2 * at + 1];
      const child = this.precedes(left + 1, this.rowAt(left), this.keyAt(left)) ? left + 1 : left;
      const next = at > 0 && !this.precedes(parent, row, key) ? parent : this.precedes(child, row, key) ? child : at;
      if (next === at) return this.store(at, row, key);
      this.store(at, this.rowAt(next), this.keyAt(next));
      at = next;
    }
  }

  private store(position: number, row: number, key: number): void {
    if (this.pairs === null) return;
    this.pairs[2 * position] = key;
    this.pairs[2 * position + 1] = row;
    this.positions.set(row, position);
  }

  private resize(size: number): void {
    const { pairs } = this;
    this.size = size;
    if (pairs !== null && 2 * size <= pairs.length && 8 * size > pairs.length) return;
    this.pairs = size === 0 ? null : new Float64Array(2 * Math.ceil(1.5 * size));
    this.pairs?.set(pairs?.subarray(0, 2 * size) ?? []);
    this.positions.bytes += (this.pairs?.byteLength ?? 0) - (pairs?.byteLength ?? 0);
  }
}
