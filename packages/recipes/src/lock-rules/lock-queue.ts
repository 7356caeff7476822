import { foreignSemaphoreClues } from './foreign-semaphore';
import { parseLockNode, type LockKind, type LockNode } from './lock-node';

/**
 * The lock nodes under one path, in arrival order. Determines which nodes hold the lock.
 *
 * Whether a node holds the lock depends only on the nodes before it. Earlier nodes can be deleted but never added, so a holder keeps the
 * lock until its own node is deleted.
 */
export class LockQueue {
  readonly nodes: readonly LockNode[];
  /** True if some children are named like those of Curator's or kazoo's semaphore. */
  readonly hasForeignPermits: boolean;
  /** For each node, the number of earlier nodes of each kind. */
  private readonly earlierCounts: readonly Readonly<Record<LockKind, number>>[];
  private readonly firstLatchIndex: number;
  /** For each number of permits in the queue, and each index: how many earlier semaphore nodes have at least that number. */
  private tolerantCounts: ReadonlyMap<number, readonly number[]> | undefined;

  /** Builds the queue from the names of the lock path's children. Children that are not lock nodes are ignored. */
  constructor(names: readonly string[]) {
    // Sort by the difference of the sequence numbers as an int32, so that the order stays correct when the numbers wrap around.
    this.nodes = names.flatMap((name) => parseLockNode(name) ?? []).sort((a, b) => (a.sequence - b.sequence) | 0);
    const earlier: Record<LockKind, number> = { exclusive: 0, read: 0, write: 0, semaphore: 0, instance: 0 };
    this.earlierCounts = this.nodes.map(({ kind }) => {
      const counts = { ...earlier };
      earlier[kind] += 1;
      return counts;
    });
    this.firstLatchIndex = this.nodes.findIndex(({ isLatch }) => isLatch);
    this.hasForeignPermits = foreignSemaphoreClues(names).length > 0;
  }

  /**
   * Returns the reason why a node of `kind` at `index` must leave the queue, or null if it may stay. The default is a new node. A node
   * cannot wait for a LeaderLatch, because the latches behind the leading one may in turn wait for that node.
   */
  refusal(kind: LockKind, index = this.nodes.length): string | null {
    if (kind !== 'instance' && this.firstLatchIndex >= 0 && this.firstLatchIndex < index) {
      return "the path is in use by Curator's LeaderLatch; use another path, or Curator's LeaderSelector, which can share a path with Grove";
    }
    return kind === 'semaphore' && this.hasForeignPermits
      ? "the path is in use by a semaphore of Curator or kazoo, which does not count Grove's permits; use another path"
      : null;
  }

  /** Like `refusal`, for the node at `index`. Returns null if there is no such node. */
  refusalAt(index: number): string | null {
    const node = this.nodes[index];
    return node === undefined ? null : this.refusal(node.kind, index);
  }

  /**
   * Returns how many nodes must be deleted before the node at `index` gets the lock, or 0 if that node already holds the lock. The first
   * `deletedCount` nodes count as deleted.
   */
  ahead(index: number, deletedCount = 0): number {
    const [node, earlier, deleted] = [this.nodes[index], this.earlierCounts[index], this.earlierCounts[deletedCount]];
    if (node === undefined || earlier === undefined || deleted === undefined) throw new RangeError(`no lock node at index ${index}`);
    let count = node.kind === 'semaphore' ? earlier.semaphore - deleted.semaphore - this.companyMax(node, deletedCount, index) : 0;
    for (const other of CONFLICTS[node.kind]) count += earlier[other] - deleted[other];
    return count;
  }

  /** Returns how many of the semaphore nodes in [start, end) can hold permits beside `node`, without exceeding the number of any of them. */
  private companyMax(node: LockNode, start: number, end: number): number {
    this.tolerantCounts ??= new Map(
      [...new Set(this.nodes.map(({ permits }) => permits))].map((least) => {
        let count = 0;
        return [least, [0, ...this.nodes.map(({ kind, permits }) => (count += Number(kind === 'semaphore' && permits >= least)))]];
      }),
    );
    let most = 0;
    for (const [least, counts] of this.tolerantCounts)
      most = Math.max(most, Math.min(least - 1, node.permits - 1, (counts[end] ?? 0) - (counts[start] ?? 0)));
    return most;
  }
}

/** Returns true if a node of `kind` must wait for an earlier node of the kind `earlier`. */
export function conflicts(kind: LockKind, earlier: LockKind): boolean {
  return CONFLICTS[kind].includes(earlier);
}

/**
 * For each kind of lock node, the kinds that it conflicts with. In addition, semaphore nodes limit each other through the smallest
 * of their numbers of permits.
 */
const CONFLICTS: Readonly<Record<LockKind, readonly LockKind[]>> = {
  exclusive: ['exclusive', 'read', 'write', 'semaphore'],
  write: ['exclusive', 'read', 'write', 'semaphore'],
  read: ['exclusive', 'write', 'semaphore'],
  semaphore: ['exclusive', 'read', 'write'],
  instance: [],
};
