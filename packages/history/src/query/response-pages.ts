import type { Identity, PastZnode } from '@grove/wire';

const PAGE_ITEMS_MAX = 1000;
const PAGE_BYTES_MAX = 512 * 1024;
/** Upper bounds on the encoded size of a znode's or change's fixed fields, and of an identity without its text. */
export const FIXED_BYTES = 128;
const IDENTITY_BYTES = 16;

/** Collects items into responses of bounded size. A full page is returned only once another item follows it. */
export class ResponsePages<Item> {
  private items: Item[] = [];
  private bytes = 0;

  /** Adds an item. Returns the preceding items if they fill a page. */
  add(item: Item, bytes: number): Item[] | null {
    return this.addAll([item], bytes);
  }

  /** Like `add`, for a few items that must be in the same page. */
  addAll(items: readonly Item[], bytes: number): Item[] | null {
    const full = this.items.length + items.length > PAGE_ITEMS_MAX || this.bytes >= PAGE_BYTES_MAX ? this.take() : null;
    this.items.push(...items);
    this.bytes += bytes;
    return full;
  }

  /** Returns the items that have not been returned yet. */
  take(): Item[] {
    const { items } = this;
    this.items = [];
    this.bytes = 0;
    return items;
  }
}

export function identityBytes({ scheme, id }: Identity): number {
  return IDENTITY_BYTES + scheme.length + Buffer.byteLength(id);
}

/** Returns an upper bound on the encoded size of a znode. */
export function znodeBytes(znode: PastZnode | null): number {
  if (znode === null) return 0;
  let bytes = FIXED_BYTES + Buffer.byteLength(znode.path) + znode.data.length;
  for (const { identity } of znode.acl) bytes += identityBytes(identity);
  return bytes;
}
