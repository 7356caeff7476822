/** The parts of the tree that packages/history needs to compute past states. */
export { ByteArena } from '../memory/byte-arena';
export { PathScan } from '../memory/path-scan';
export { readUtf8, utf8Bytes } from '../memory/utf8';
export { nextVersion } from '../operations/command-executor';
export { ChangeNumber } from '../state/change-history';
export { quotaZnodeOf } from '../state/quota-znodes';
export { PastAccess } from './past-access';
export { redactAcl, redactCredentials, redactPolicy } from './redaction';
export { SnapshotScanner } from './snapshot-scanner';
export type { ScannedZnode, SnapshotVisitor } from './snapshot-scanner';
export { creationsAfter } from '../state/sequence-floor';
export { IMPLICIT_CONTAINER, isImplicit } from '../memory/znode-columns';
