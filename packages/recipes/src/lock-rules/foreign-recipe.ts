import { CURATOR_PERMIT, KAZOO_PERMIT } from './foreign-semaphore';
import { ELECTION_TAG, parseLockNode, type LockNode } from './lock-node';
import { conflicts } from './lock-queue';

/** A recipe of another library. `curator-mutex` is InterProcessMutex and LeaderSelector. */
export type ForeignRecipe =
  | 'kazoo-lock'
  | 'kazoo-semaphore'
  | 'go-zookeeper-lock'
  | 'curator-mutex'
  | 'curator-read-write-lock'
  | 'curator-latch'
  | 'curator-semaphore';

/** Unlike Curator, go-zookeeper writes its UUID without hyphens. */
const GO_ZOOKEEPER_LOCK = /^_c_[0-9a-f]{32}-lock-/;

/** Returns the recipe that gives its nodes this name, or null. */
export function recipeOfName(name: string): ForeignRecipe | null {
  const node = parseLockNode(name);
  if (node === null) return KAZOO_PERMIT.test(name) ? 'kazoo-semaphore' : CURATOR_PERMIT.test(name) ? 'curator-semaphore' : null;
  if (node.isKazoo) return 'kazoo-lock';
  if (node.isLatch) return 'curator-latch';
  if (node.kind === 'exclusive') return GO_ZOOKEEPER_LOCK.test(name) ? 'go-zookeeper-lock' : 'curator-mutex';
  return node.kind === 'read' || node.kind === 'write' ? 'curator-read-write-lock' : null;
}

/**
 * Returns true if an ephemeral znode with this name holds or waits for a lock, a permit or a leadership, in any known library. The tree
 * applies subtree deletions by this rule, so changing its result for any name requires a new feature level.
 */
export function isLockName(name: string): boolean {
  return recipeOfName(name) !== null || parseLockNode(name)?.kind === 'semaphore';
}

/** Returns true if the foreign recipe that created the node `name` must wait for the earlier node `earlierName`, but may not do so. */
export function mayIgnore(name: string, earlierName: string): boolean {
  const [own, earlier] = [parseLockNode(name), parseLockNode(earlierName)];
  if (earlier === null || !conflicts(own?.kind ?? 'exclusive', earlier.kind)) return false;
  return !waitsFor(recipeOfName(name), earlier);
}

function waitsFor(recipe: ForeignRecipe | null, earlier: LockNode): boolean {
  switch (recipe) {
    case 'kazoo-lock':
      // kazoo's WriteLock also waits for readers, but its name is that of kazoo's Lock, which does not.
      return earlier.isKazoo && earlier.kind !== 'read';
    case 'go-zookeeper-lock':
      return earlier.kind !== 'semaphore';
    case 'curator-mutex':
      return !earlier.isKazoo && earlier.kind === 'exclusive';
    case 'curator-read-write-lock':
      return !earlier.isKazoo && (earlier.kind === 'read' || earlier.kind === 'write');
    case 'curator-latch':
      return earlier.name.includes(ELECTION_TAG);
    case 'kazoo-semaphore':
    case 'curator-semaphore':
    case null:
      return false;
  }
}
