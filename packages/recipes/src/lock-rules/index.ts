export { isLockName, mayIgnore, recipeOfName } from './foreign-recipe';
export type { ForeignRecipe } from './foreign-recipe';
export { CURATOR_LEASES, KAZOO_MUTEX_SUFFIX, ephemeralNames, foreignSemaphoreClues, foreignSemaphoreRefusal } from './foreign-semaphore';
export type { SemaphoreEvidence } from './foreign-semaphore';
export { ELECTION_TAG, nameTag, parseLockNode } from './lock-node';
export type { LockKind, LockNode } from './lock-node';
export { LockQueue } from './lock-queue';
