import { LockQueue, type LockKind, type LockNode } from './lock-rules';
import { PREFIX_LENGTH } from './lock-node-keys';

/** The lock queue of a path at one zxid. Lock nodes are indexed by their name prefix, which the Hold RPC derives from the caller's ID. */
export class QueueSnapshot {
  private constructor(
    private readonly listed: LockQueue,
    private readonly byPrefix: ReadonlyMap<string, number>,
    /** The number of nodes at the front of `listed` that have been deleted since. */
    private readonly deletedCount: number,
    readonly zxid: number,
    /** True if the lock path exists. */
    readonly exists: boolean,
    /** See `accessVersionOf`. */
    readonly accessVersion: number,
  ) {}

  static of(names: readonly string[], zxid: number, exists: boolean, accessVersion: number): QueueSnapshot {
    const listed = new LockQueue(names);
    const byPrefix = new Map(listed.nodes.map(({ name }, at) => [name.slice(0, PREFIX_LENGTH), at]));
    return new QueueSnapshot(listed, byPrefix, 0, zxid, exists, accessVersion);
  }

  get length(): number {
    return this.listed.nodes.length - this.deletedCount;
  }

  get hasForeignPermits(): boolean {
    return this.listed.hasForeignPermits;
  }

  at(index: number): LockNode | undefined {
    return this.listed.nodes[this.deletedCount + index];
  }

  /** Returns, in constant time, the queue after its first `count` nodes were deleted. None of them may belong to a LeaderLatch. */
  withoutFirst(count: number, zxid: number): QueueSnapshot {
    return new QueueSnapshot(this.listed, this.byPrefix, this.deletedCount + count, zxid, true, this.accessVersion);
  }

  /** Returns the name of the lock node with this prefix, or null. */
  find(prefix: string): string | null {
    return this.listed.nodes[this.indexOf(prefix)]?.name ?? null;
  }

  /** Returns true if both snapshots have the same lock nodes and permissions. */
  isSame(other: QueueSnapshot): boolean {
    if (other.exists !== this.exists || other.length !== this.length || other.accessVersion !== this.accessVersion) return false;
    for (let index = 0; index < this.length; index++) if (other.at(index)?.name !== this.at(index)?.name) return false;
    return true;
  }

  /** Returns how many nodes must be deleted before the node with this prefix gets the lock, or null if there is no such node. */
  aheadOf(prefix: string): number | null {
    const at = this.indexOf(prefix);
    return at < 0 ? null : this.listed.ahead(at, this.deletedCount);
  }

  /** Returns the reason why a new node of this kind may not join the queue, or null. */
  refusal(kind: LockKind): string | null {
    return this.listed.refusal(kind);
  }

  /** Returns the reason why the node with this prefix must leave the queue, or null. */
  refusalOf(prefix: string): string | null {
    return this.listed.refusalAt(this.indexOf(prefix));
  }

  private indexOf(prefix: string): number {
    const at = this.byPrefix.get(prefix) ?? -1;
    return at < this.deletedCount ? -1 : at;
  }
}
