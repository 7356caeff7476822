export { ELECTION_TAG, canSharePath, nameTag, parseLockNode } from './lock-node';
export type { LockKind, LockNode } from './lock-node';
export { LockQueue } from './lock-queue';
