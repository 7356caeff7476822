import { parseLockNode } from '@grove/recipes/lock-rules';
import { parentOf } from '@grove/wire/client/znode-path';
import { comparePaths } from '../tree/natural-order';
import { nameOf } from '../tree/paths';

/**
 * Returns true if a znode name has the format of a lock node name. Returns false for the znodes that register service instances for service
 * discovery.
 */
export function isLockNode(name: string): boolean {
  return (parseLockNode(name)?.kind ?? 'instance') !== 'instance';
}

/** Returns the paths of the locks that the given ephemeral znodes belong to, in the order of the Tree view. */
export function locksAmong(paths: readonly string[]): readonly string[] {
  return [...new Set(paths.filter((path) => isLockNode(nameOf(path))).map(parentOf))].sort(comparePaths);
}
