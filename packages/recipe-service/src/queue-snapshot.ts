import { LockQueue } from '@grove/lock-rules';
import { PREFIX_LENGTH } from './lock-node-keys';

/** The lock queue of a path at one zxid. Lock nodes are indexed by their name prefix, which the Hold RPC derives from the caller's ID. */
export class QueueSnapshot extends LockQueue {
  private readonly byPrefix = new Map(this.nodes.map(({ name }, at) => [name.slice(0, PREFIX_LENGTH), at]));

  constructor(
    names: readonly string[],
    readonly zxid: number,
    /** True if the lock path exists. */
    readonly exists: boolean,
  ) {
    super(names);
  }

  /** Returns the name of the lock node with this prefix, or null. */
  find(prefix: string): string | null {
    return this.nodes[this.byPrefix.get(prefix) ?? -1]?.name ?? null;
  }

  /** Returns true if both snapshots have the same lock nodes. */
  isSame({ nodes, exists }: QueueSnapshot): boolean {
    return exists === this.exists && nodes.length === this.nodes.length && nodes.every(({ name }, at) => name === this.nodes[at]?.name);
  }

  /** Returns how many nodes must be deleted before the node with this prefix gets the lock, or null if there is no such node. */
  aheadOf(prefix: string): number | null {
    const at = this.byPrefix.get(prefix);
    return at === undefined ? null : this.ahead(at);
  }

  /** Returns the reason why the node with this prefix must leave the queue, or null. */
  refusalOf(prefix: string): string | null {
    return this.refusalAt(this.byPrefix.get(prefix) ?? -1);
  }
}
