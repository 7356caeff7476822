export * from './types';
export { raftDefaults } from './defaults';
export { InvariantError } from './invariant';
export { completed, stepTowards } from './joint';
export type { ConfigRejection } from './membership';
export { electorateOf, isQuorum, votersOf } from './quorum';
export { MOVED_GRACE_MS } from './moved-members';
export { Raft } from './raft';
