const SLOTS = 1 << 16;

/**
 * A direct-mapped cache of one number per recently used row, for values derived from the row's path. It is not replicated and only saves
 * lookups.
 */
export class RowCache {
  /** Pairs of row and value, indexed by the low bits of the row. */
  private readonly slots = new Int32Array(2 * SLOTS);

  /** Returns the cached value, or -1. */
  get(row: number): number {
    const at = 2 * (row & (SLOTS - 1));
    return this.slots[at] === row ? (this.slots[at + 1] ?? -1) : -1;
  }

  set(row: number, value: number): void {
    const at = 2 * (row & (SLOTS - 1));
    this.slots[at] = row;
    this.slots[at + 1] = value;
  }

  /** Invalidates the entry, because the row may be reused for another path. */
  forget(row: number): void {
    this.set(row, -1);
  }
}
