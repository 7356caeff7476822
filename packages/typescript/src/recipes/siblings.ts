/** The cached children of one znode. */
export class Siblings<Znode extends { readonly path: string; readonly czxid: number }> {
  /** The znodes in insertion order. An array is cheaper to fill, so they are indexed by path only when one is replaced or deleted. */
  private znodes: Znode[] | Map<string, Znode> = [];
  /** The znodes in creation order, or null if they must be sorted first. */
  private sorted: Znode[] | null = null;
  /**
   * True if `sorted` was read since it was last searched. A search takes linear time, so it is worthwhile only for a caller that reads the
   * list after each change.
   */
  private wasRead = false;
  /** The frozen copy of `sorted` that all readers share until the next change. */
  private published: readonly Znode[] | null = null;

  get size(): number {
    return Array.isArray(this.znodes) ? this.znodes.length : this.znodes.size;
  }

  all(): Znode[] {
    return Array.isArray(this.znodes) ? this.znodes.slice() : [...this.znodes.values()];
  }

  oldestFirst(): readonly Znode[] {
    this.sorted ??= this.all().sort((one, other) => one.czxid - other.czxid);
    this.wasRead = true;
    return (this.published ??= Object.freeze(this.sorted.slice()));
  }

  put(znode: Znode, previous: Znode | null): void {
    this.published = null;
    if (previous === null && Array.isArray(this.znodes)) this.znodes.push(znode);
    else this.byPath().set(znode.path, znode);
    if (this.sorted === null) return;
    if (previous?.czxid === znode.czxid) this.replaceSorted(previous, znode);
    else if (previous === null && znode.czxid >= (this.sorted.at(-1)?.czxid ?? 0)) this.sorted.push(znode);
    else this.sorted = null;
  }

  delete(znode: Znode): void {
    this.published = null;
    if (this.byPath().delete(znode.path)) this.replaceSorted(znode);
  }

  private byPath(): Map<string, Znode> {
    if (Array.isArray(this.znodes)) this.znodes = new Map(this.znodes.map((znode) => [znode.path, znode]));
    return this.znodes;
  }

  private replaceSorted(previous: Znode, ...replacement: Znode[]): void {
    if (this.wasRead) this.sorted?.splice(this.sorted.indexOf(previous), 1, ...replacement);
    else this.sorted = null;
    this.wasRead = false;
  }
}
