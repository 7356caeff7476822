import { lockTag, nameTag, type LockNaming } from '@grove/recipes/lock-rules';

/**
 * The kind of lock to acquire. The kind is encoded in the lock node's name, and the lock rules use the names to determine which nodes
 * hold the lock.
 */
export interface LockType {
  /** Returns the part of the lock node's name that precedes its sequence number. */
  tag(naming: LockNaming): string;
}

export const exclusiveLock: LockType = { tag: (naming) => lockTag('exclusive', naming) };
export const electionLock: LockType = { tag: (naming) => lockTag('election', naming) };
export const readLockType: LockType = { tag: (naming) => lockTag('read', naming) };
export const writeLockType: LockType = { tag: (naming) => lockTag('write', naming) };
export const semaphoreLock = (permits: number): LockType => ({
  tag: (naming) => {
    if (naming === 'kazoo') throw new TypeError("a semaphore cannot share a path with kazoo's Semaphore; omit the option naming");
    return nameTag('semaphore', permits);
  },
});
