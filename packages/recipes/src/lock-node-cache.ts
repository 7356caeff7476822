/** The immutable properties of a lock node. `token` is its fencing token. */
export interface LockNodeRef {
  readonly znode: string;
  readonly token: number;
  readonly sessionId: number;
}

interface CachedLockNode {
  readonly lockNode: LockNodeRef;
  /**
   * True once the lock has been granted to this node. It stays granted until the node is deleted, because no other node can be inserted
   * ahead of it in the queue.
   */
  holds: boolean;
  /** The arrival time of the last call that was exempt from the rate limit. */
  exemptMs: number;
}

const CACHE_ENTRIES_MAX = 20_000;
/** Paths longer than this are not cached, which bounds the cache's memory use. */
const ZNODE_LENGTH_MAX = 512;

/** An LRU cache of lock nodes, keyed by name prefix. It lets a lock renewal skip listing the children of the lock path. */
export class LockNodeCache {
  /** Ordered from least to most recently used. */
  private readonly entries = new Map<string, CachedLockNode>();

  get(prefix: string): CachedLockNode | undefined {
    const known = this.entries.get(prefix);
    if (known === undefined) return undefined;
    this.entries.delete(prefix);
    this.entries.set(prefix, known);
    return known;
  }

  add(prefix: string, lockNode: LockNodeRef): void {
    if (lockNode.znode.length > ZNODE_LENGTH_MAX) return;
    this.entries.set(prefix, { lockNode, holds: false, exemptMs: -Infinity });
    const [oldest] = this.entries.size > CACHE_ENTRIES_MAX ? this.entries.keys() : [];
    if (oldest !== undefined) this.entries.delete(oldest);
  }

  forget(prefix: string): void {
    this.entries.delete(prefix);
  }
}
