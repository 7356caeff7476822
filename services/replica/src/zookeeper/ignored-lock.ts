import type { DiagnosisApi } from '@grove/engine';
import { CURATOR_LEASES, KAZOO_MUTEX_SUFFIX, mayIgnore, recipeOfName, type ForeignRecipe } from '@grove/recipes/lock-rules';

/** A node of a ZooKeeper library that may ignore the earlier lock node of a native client. */
export interface IgnoredLock {
  readonly recipe: ForeignRecipe;
  readonly znode: string;
  readonly ignoredZnode: string;
}

/** Returns true if a ZooKeeper library could take the znode for a lock node or a permit. */
export function isForeignLockNode(znode: string): boolean {
  return recipeOfName(split(znode)[1]) !== null;
}

/** Examines a znode of a ZooKeeper client. Earlier nodes can only disappear, so a result of null is final. */
export function findIgnoredLock(tree: DiagnosisApi, znode: string): IgnoredLock | null {
  const [parent, name] = split(znode);
  const recipe = recipeOfName(name);
  const stat = tree.stat(znode);
  if (recipe === null || stat === null) return null;
  const [grandparent, parentName] = split(parent);
  if (recipe === 'curator-semaphore' && parentName !== CURATOR_LEASES) return null;
  if (recipe === 'kazoo-semaphore' && tree.stat(parent + KAZOO_MUTEX_SUFFIX) === null) return null;
  const path = recipe === 'curator-semaphore' ? grandparent : parent;
  for (const earlier of tree.childrenUpTo(path, stat.czxid - 1)) {
    if (!mayIgnore(name, earlier)) continue;
    const ignoredZnode = `${path === '/' ? '' : path}/${earlier}`;
    if (tree.isNativeSession(tree.stat(ignoredZnode)?.ownerSessionId ?? 0)) return { recipe, znode, ignoredZnode };
  }
  return null;
}

function split(path: string): [parent: string, name: string] {
  const at = path.lastIndexOf('/');
  return [path.slice(0, Math.max(1, at)), path.slice(at + 1)];
}
