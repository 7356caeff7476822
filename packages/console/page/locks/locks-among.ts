import { LockQueue, parseLockNode } from '@grove/lock-rules';
import { nameOf, parentOf } from '../tree/paths';
import { countQueue, type QueueCounts } from './queue-counts';

/** A lock that has at least one holder or waiter. */
export interface BusyLock extends QueueCounts {
  readonly path: string;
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
  const namesByLock = new Map<string, string[]>();
  for (const path of paths) {
    if (!isLockNode(nameOf(path))) continue;
    const names = namesByLock.get(parentOf(path)) ?? [];
    names.push(nameOf(path));
    namesByLock.set(parentOf(path), names);
  }
  const locks = [...namesByLock].map(([path, names]) => {
    const queue = new LockQueue(names);
    const states = queue.nodes.map((_, at) => ({ holds: queue.ahead(at) === 0 }));
    return { path, ...countQueue(states, states.length) };
  });
  return locks.sort((one, other) => other.waiting - one.waiting || other.holding - one.holding || (one.path < other.path ? -1 : 1));
}
