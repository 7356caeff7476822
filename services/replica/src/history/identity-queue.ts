/** A queue in which identities take turns. Each identity's items keep their order. */
export class IdentityQueue<Item> {
  size = 0;
  /** The identity whose turn is next comes first. */
  private readonly items = new Map<string, Set<Item>>();

  add(identity: string, item: Item): void {
    this.items.set(identity, (this.items.get(identity) ?? new Set<Item>()).add(item));
    this.size += 1;
  }

  delete(identity: string, item: Item): void {
    const own = this.items.get(identity);
    if (own?.delete(item) !== true) return;
    this.size -= 1;
    if (own.size === 0) this.items.delete(identity);
  }

  /** Removes and returns the oldest item of the identity whose turn it is. */
  shift(): Item | undefined {
    const [next] = this.items;
    if (next === undefined) return undefined;
    const [identity, own] = next;
    const [item] = own;
    this.items.delete(identity);
    this.items.set(identity, own);
    if (item !== undefined) this.delete(identity, item);
    return item;
  }

  /** Returns the newest item of the identity that has the most, if that is at least two more than `identity` has. */
  excessOver(identity: string): Item | undefined {
    const [longest] = [...this.items.values()].sort((a, b) => b.size - a.size);
    return longest !== undefined && longest.size >= (this.items.get(identity)?.size ?? 0) + 2 ? [...longest].at(-1) : undefined;
  }
}
