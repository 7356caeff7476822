/** The cached children of one znode. Lists are returned as copies. */
export class Siblings<Znode extends { readonly path: string; readonly czxid: number }> {
  private readonly byPath = new Map<string, Znode>();
  /** The znodes in creation order, or null if they must be sorted first. */
  private sorted: Znode[] | null = null;
  /**
   * True if `sorted` was read since it was last searched. A search takes linear time, so it is worthwhile only for a caller that reads the
   * list after each change.
   */
  private wasRead = false;

  get size(): number {
    return this.byPath.size;
  }

  all(): Znode[] {
    return [...this.byPath.values()];
  }

  oldestFirst(): Znode[] {
    this.sorted ??= this.all().sort((one, other) => one.czxid - other.czxid);
    this.wasRead = true;
    return this.sorted.slice();
  }

  put(znode: Znode, previous: Znode | null): void {
    this.byPath.set(znode.path, znode);
    if (this.sorted === null) return;
    if (previous?.czxid === znode.czxid) this.replaceSorted(previous, znode);
    else if (previous === null && znode.czxid >= (this.sorted.at(-1)?.czxid ?? 0)) this.sorted.push(znode);
    else this.sorted = null;
  }

  delete(znode: Znode): void {
    if (this.byPath.delete(znode.path)) this.replaceSorted(znode);
  }

  private replaceSorted(previous: Znode, ...replacement: Znode[]): void {
    if (this.wasRead) this.sorted?.splice(this.sorted.indexOf(previous), 1, ...replacement);
    else this.sorted = null;
    this.wasRead = false;
  }
}
