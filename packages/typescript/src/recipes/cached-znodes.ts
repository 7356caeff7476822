import { decodeJson, type Stat } from '../index';
import { Siblings } from './siblings';
import { nameOf, parentOf } from './znodes';

/** An immutable copy of a znode in a {@link Cache}. */
export class CachedZnode {
  /**
   * Only the cache constructs instances of this class.
   * @internal
   */
  constructor(
    /** The absolute path. */
    readonly path: string,
    /** The znode's data. */
    readonly data: Uint8Array,
    /** The data version, as in the znode's Stat. */
    readonly version: number,
    /** The zxid of the znode's creation. */
    readonly czxid: number,
    /** The zxid of the last data change. */
    readonly mzxid: number,
  ) {}

  /** The last component of the path. */
  get name(): string {
    return nameOf(this.path);
  }

  /** The data, decoded as UTF-8. A byte order mark is ignored, and invalid bytes become U+FFFD. */
  get text(): string {
    return textOf(this.data);
  }

  /**
   * Parses the data as JSON. The value is not checked against `T`.
   * @throws {@link DataFormatError} if the data is not valid JSON.
   */
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- The caller asserts the type.
  json<T = unknown>(): T {
    return decodeJson(this.path, this.data) as T;
  }
}

const utf8 = new TextDecoder();

export function textOf(data: Uint8Array): string {
  return utf8.decode(data);
}

/** A change to one znode in a {@link Cache}. */
export interface CacheChange {
  /** The path of the znode that changed. */
  readonly path: string;
  /** The znode after the change; null if the znode was deleted. */
  readonly znode: CachedZnode | null;
  /** The znode before the change; null if the znode was created. */
  readonly previous: CachedZnode | null;
}

const NO_ZNODES: readonly CachedZnode[] = Object.freeze([]);

/** The znodes of a subtree, indexed by path and by parent. */
export class CachedZnodes {
  private readonly byPath = new Map<string, CachedZnode>();
  private readonly byParent = new Map<string, Siblings<CachedZnode>>();
  /** The parent of the znode that was stored last. Consecutive znodes are usually siblings, and a new string is expensive to look up. */
  private lastParent = '/';

  get size(): number {
    return this.byPath.size;
  }

  get(path: string): CachedZnode | undefined {
    return this.byPath.get(path);
  }

  children(path: string): CachedZnode[] {
    return this.byParent.get(path)?.all() ?? [];
  }

  childrenByAge(path: string): readonly CachedZnode[] {
    return this.byParent.get(path)?.oldestFirst() ?? NO_ZNODES;
  }

  childCount(path: string): number {
    return this.byParent.get(path)?.size ?? 0;
  }

  values(): IterableIterator<CachedZnode> {
    return this.byPath.values();
  }

  /** Stores a znode and returns the change, or null if the cached version is at least as new. */
  put(path: string, data: Uint8Array, stat: Pick<Stat, 'version' | 'czxid' | 'mzxid'>): CacheChange | null {
    const previous = this.byPath.get(path) ?? null;
    // Compare versions too, because all writes of one multi have the same zxid.
    if (previous !== null && (previous.mzxid > stat.mzxid || (previous.mzxid === stat.mzxid && previous.version >= stat.version)))
      return null;
    const znode = new CachedZnode(path, data, stat.version, stat.czxid, stat.mzxid);
    this.byPath.set(path, znode);
    if (path === '/') return { path, znode, previous };
    const { length } = this.lastParent;
    if (path[length] !== '/' || !path.startsWith(this.lastParent) || path.includes('/', length + 1)) this.lastParent = parentOf(path);
    const parent = this.lastParent;
    const siblings = this.byParent.getOrInsertComputed(parent, () => new Siblings());
    siblings.put(znode, previous);
    return { path, znode, previous };
  }

  delete(path: string): CacheChange | null {
    const previous = this.byPath.get(path);
    if (previous === undefined) return null;
    this.byPath.delete(path);
    const siblings = this.byParent.get(parentOf(path));
    siblings?.delete(previous);
    if (siblings?.size === 0) this.byParent.delete(parentOf(path));
    return { path, znode: null, previous };
  }

  /** Returns the changes that turn this copy into `newer`. */
  changesTo(newer: CachedZnodes): CacheChange[] {
    const changes: CacheChange[] = [];
    for (const previous of this.values()) {
      if (newer.get(previous.path) === undefined) changes.push({ path: previous.path, znode: null, previous });
    }
    for (const znode of newer.values()) {
      const previous = this.get(znode.path) ?? null;
      if (previous?.mzxid !== znode.mzxid || previous.version !== znode.version) changes.push({ path: znode.path, znode, previous });
    }
    return changes;
  }
}
