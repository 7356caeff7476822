import { ErrorCode } from '@grove/client';
import type { ChildrenPage, GroveClient, Stat } from '@grove/client';
import { hasCode } from './errors';

/** The size of the first page of a refresh, which usually has all new children. */
const FIRST_PAGE = 16;
const CHECKS_MAX = 256;

/**
 * A sorted copy of the names of a znode's children. Children are listed newest first, so a refresh reads only those created since the
 * previous one. It does not see deletions: the copy can contain children that are gone, until they come first or outnumber the others.
 */
export class SortedChildren<Item extends { readonly name: string }> {
  private sorted: Item[] = [];
  private readonly byName = new Map<string, Item>();
  /** The copy has every existing child that was created up to this zxid. */
  private listedZxid = 0;
  private mayHaveDeleted = false;

  constructor(
    private readonly path: string,
    /** Returns null for a child that is ignored. `stat` is null if the child is unreadable. */
    private readonly itemOf: (name: string, stat: Stat | null) => Item | null,
    private readonly compare: (one: Item, other: Item) => number,
  ) {}

  get items(): readonly Item[] {
    return this.sorted;
  }

  has(name: string): boolean {
    return this.byName.has(name);
  }

  async refresh(client: GroveClient): Promise<void> {
    try {
      const { value: first } = await client.getChildrenPages(this.path, { withStat: true, pageSize: FIRST_PAGE }).next();
      if (first !== undefined) await this.addNew(client, first);
    } catch (error) {
      if (!hasCode(error, ErrorCode.NONODE)) throw error;
      this.clear();
    }
  }

  /** Returns the first `count` items that `accepts`, and forgets the deleted ones that precede them. */
  async firstExisting(client: GroveClient, count: number, accepts: (item: Item) => boolean): Promise<Item[]> {
    for (let checks = 2 * count; ; checks = Math.min(CHECKS_MAX, 2 * checks)) {
      const first: Item[] = [];
      for (const item of this.sorted) if (accepts(item) && first.push(item) === checks) break;
      if (!this.mayHaveDeleted) return first.slice(0, count);
      const exist = await Promise.all(first.map((item) => this.exists(client, item)));
      const existing = first.filter((_, at) => exist[at]);
      if (existing.length >= count || first.length < checks) return existing.slice(0, count);
    }
  }

  /** Makes the next refresh list all children. */
  invalidate(): void {
    this.listedZxid = 0;
  }

  forget(item: Item): void {
    if (this.byName.get(item.name) !== item) return;
    this.byName.delete(item.name);
    this.sorted.splice(this.sorted.indexOf(item), 1);
  }

  private async exists(client: GroveClient, item: Item): Promise<boolean> {
    try {
      if ((await client.exists(`${this.path}/${item.name}`)) !== null) return true;
    } catch (error) {
      if (hasCode(error, ErrorCode.NOAUTH)) return true;
      throw error;
    }
    this.forget(item);
    return false;
  }

  private async addNew(client: GroveClient, first: ChildrenPage): Promise<void> {
    const { numChildren, pzxid } = first.stat;
    const isWhole = first.children.length === numChildren;
    // Start again if that costs nothing, or if most of the copy is gone.
    const sinceZxid = isWhole || this.sorted.length > 2 * numChildren ? 0 : this.listedZxid;
    const isNew = ({ stat }: ChildrenPage['children'][number]): boolean => stat === null || stat.czxid > sinceZxid;
    let children = [...first.children];
    if (!isWhole && children.every(isNew)) {
      children = [];
      // The number of new children is unknown, so try a page of a moderate size before the largest.
      for await (const page of client.getChildrenPages(this.path, { withStat: true, ...(sinceZxid > 0 && { pageSize: CHECKS_MAX }) })) {
        children.push(...page.children);
        if (!page.children.every(isNew)) break;
      }
    }
    // A concurrent refresh may have read a newer state.
    if (pzxid < this.listedZxid) return;
    if (sinceZxid === 0) this.clear();
    const added = children.filter(isNew).flatMap(({ name, stat }) => this.itemOf(name, stat) ?? []);
    this.insert(added);
    // An unreadable child is listed again, because it may become readable.
    if (children.every(({ stat }) => stat !== null)) this.listedZxid = pzxid;
    this.mayHaveDeleted = sinceZxid > 0;
  }

  private insert(items: readonly Item[]): void {
    for (const item of items) {
      const replaced = this.byName.get(item.name);
      if (replaced !== undefined) this.forget(replaced);
      this.byName.set(item.name, item);
      this.sorted.push(item);
    }
    // The array is almost sorted, so this takes linear time.
    if (items.length > 0) this.sorted.sort(this.compare);
  }

  private clear(): void {
    this.sorted = [];
    this.byName.clear();
    this.listedZxid = 0;
  }
}
