/** A queue in which keys, such as identities or addresses, take turns. The items of each key keep their order. */
export class RoundRobinQueue<Item> {
  /** The key whose turn is next comes first. No lane is empty. */
  private readonly lanes = new Map<string, Set<Item>>();
  private readonly keys = new Map<Item, string>();

  get size(): number {
    return this.keys.size;
  }

  sizeOf(key: string): number {
    return this.lanes.get(key)?.size ?? 0;
  }

  /** An item that is already queued keeps its key and its position. */
  add(key: string, item: Item): void {
    if (this.keys.has(item)) return;
    this.keys.set(item, key);
    this.lanes.set(key, (this.lanes.get(key) ?? new Set<Item>()).add(item));
  }

  delete(item: Item): void {
    const key = this.keys.get(item);
    if (key === undefined) return;
    this.keys.delete(item);
    this.lanes.get(key)?.delete(item);
    if (this.sizeOf(key) === 0) this.lanes.delete(key);
  }

  /** Removes and returns the oldest item of the next key. A key whose oldest item is not eligible is skipped, and keeps its position. */
  shift(isEligible?: (item: Item) => boolean): Item | undefined {
    for (const [key, [item]] of this.lanes) {
      if (item === undefined || isEligible?.(item) === false) continue;
      this.delete(item);
      this.moveToBack(key);
      return item;
    }
    return undefined;
  }

  moveToBack(key: string): void {
    const lane = this.lanes.get(key);
    this.lanes.delete(key);
    if (lane !== undefined) this.lanes.set(key, lane);
  }

  /** Returns the newest item of the key that has the most, if that is at least two more than `key` has. */
  excessOver(key: string): Item | undefined {
    const [longest] = [...this.lanes.values()].sort((a, b) => b.size - a.size);
    return longest !== undefined && longest.size >= this.sizeOf(key) + 2 ? [...longest].at(-1) : undefined;
  }
}
