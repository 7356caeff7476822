import { CURATOR_PERMIT, KAZOO_PERMIT } from './foreign-semaphore';
import { ELECTION_TAG, parseLockNode, type LockNode } from './lock-node';

/** A recipe of another library. `mutex` is Curator's InterProcessMutex and LeaderSelector, and go-zookeeper's Lock. */
export type ForeignRecipe = 'kazoo-lock' | 'kazoo-semaphore' | 'mutex' | 'curator-read-write-lock' | 'curator-latch' | 'curator-semaphore';

/** Returns the recipe that gives its ephemeral nodes this name, or null. */
export function recipeOfName(name: string): ForeignRecipe | null {
  const node = parseLockNode(name);
  if (node === null) return KAZOO_PERMIT.test(name) ? 'kazoo-semaphore' : CURATOR_PERMIT.test(name) ? 'curator-semaphore' : null;
  if (node.isKazoo) return 'kazoo-lock';
  if (node.isLatch) return 'curator-latch';
  if (node.kind === 'exclusive') return 'mutex';
  return node.kind === 'read' || node.kind === 'write' ? 'curator-read-write-lock' : null;
}

/** Returns true if the recipe that created `own` waits for `other` without any configuration. */
export function recognizes(own: LockNode, other: LockNode): boolean {
  if (own.isLatch && other.name.includes(ELECTION_TAG)) return true;
  // kazoo's Lock and WriteLock have the same names, but only WriteLock waits for readers. Assume that it matches kazoo's own readers, whose
  // names lack Grove's prefix.
  if (own.isKazoo && other.kind === 'read' && other.name.startsWith('_c_')) return false;
  return recipeOfName(own.name) === recipeOfName(other.name);
}
