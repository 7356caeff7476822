/** The immutable properties of a lock node. `token` is its fencing token. */
export interface Place {
  readonly znode: string;
  readonly token: number;
  readonly sessionId: number;
}

interface KnownPlace {
  readonly place: Place;
  /** True once the lock is granted. It stays granted until the node is deleted, because no node can be inserted ahead of it. */
  holds: boolean;
}

const KNOWN_MAX = 20_000;
/** Longer paths are not cached, which bounds the cache in bytes. */
const ZNODE_LENGTH_MAX = 512;

/** An LRU cache of lock nodes by name prefix, which lets a renewal skip listing the path. */
export class KnownPlaces {
  /** Ordered from least to most recently used. */
  private readonly places = new Map<string, KnownPlace>();

  get(prefix: string): KnownPlace | undefined {
    const known = this.places.get(prefix);
    if (known === undefined) return undefined;
    this.places.delete(prefix);
    this.places.set(prefix, known);
    return known;
  }

  add(prefix: string, place: Place): void {
    if (place.znode.length > ZNODE_LENGTH_MAX) return;
    this.places.set(prefix, { place, holds: false });
    const [oldest] = this.places.size > KNOWN_MAX ? this.places.keys() : [];
    if (oldest !== undefined) this.places.delete(oldest);
  }

  forget(prefix: string): void {
    this.places.delete(prefix);
  }
}
