import { ELECTION_TAG, nameTag } from '@grove/lock-rules';

/**
 * The kind of lock to acquire. The kind is encoded in the lock node's name, and `@grove/lock-rules` uses the names to determine which nodes
 * hold the lock.
 */
export interface LockType {
  /** The part of the lock node's name that precedes its sequence number. */
  readonly tag: string;
}

export const exclusiveLock: LockType = { tag: nameTag('exclusive', 1) };
export const electionLock: LockType = { tag: ELECTION_TAG };
export const readLockType: LockType = { tag: nameTag('read', 1) };
export const writeLockType: LockType = { tag: nameTag('write', 1) };
export const semaphoreLock = (permits: number): LockType => ({ tag: nameTag('semaphore', permits) });
