import { parseLockNode } from '@grove/lock-rules';

/** A lock that has at least one holder or waiter. */
export interface BusyLock {
  readonly path: string;
  /** Number of holders and waiters. */
  readonly lockNodeCount: number;
}

/**
 * Returns true if a znode name has the format of a lock node name. Returns false for the znodes that register service instances for service
 * discovery.
 */
export function isLockNode(name: string): boolean {
  return (parseLockNode(name)?.kind ?? 'instance') !== 'instance';
}

/** Finds the locks among the given ephemeral znode paths, most contended first. */
export function locksAmong(paths: readonly string[]): readonly BusyLock[] {
  const lockNodeCounts = new Map<string, number>();
  for (const path of paths) {
    const slash = path.lastIndexOf('/');
    const parent = path.slice(0, slash) || '/';
    if (isLockNode(path.slice(slash + 1))) lockNodeCounts.set(parent, (lockNodeCounts.get(parent) ?? 0) + 1);
  }
  const locks = [...lockNodeCounts].map(([path, count]) => ({ path, lockNodeCount: count }));
  return locks.sort((one, other) => other.lockNodeCount - one.lockNodeCount || (one.path < other.path ? -1 : 1));
}
