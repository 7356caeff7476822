const SLOTS = 1 << 16;

/**
 * A direct-mapped cache that holds one number for each recently used znode, keyed by the znode's row number. It is meant for values derived
 * from the znode's path. The cache is not replicated and only saves lookups.
 */
export class RowCache {
  /** Pairs of znode row number and cached value, indexed by the low bits of the row number. */
  private readonly slots = new Int32Array(2 * SLOTS);

  /** Returns the value cached for `row`, or -1 on a cache miss. */
  get(row: number): number {
    const at = 2 * (row & (SLOTS - 1));
    return this.slots[at] === row ? (this.slots[at + 1] ?? -1) : -1;
  }

  set(row: number, value: number): void {
    const at = 2 * (row & (SLOTS - 1));
    this.slots[at] = row;
    this.slots[at + 1] = value;
  }

  /** Invalidates the cached value of a deleted znode, because its row may be reused for another path. */
  forget(row: number): void {
    this.set(row, -1);
  }
}
