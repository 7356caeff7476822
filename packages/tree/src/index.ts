export * from './types';
export { Feature, FEATURE_LEVEL_MIN, FEATURE_LEVEL_NEWEST, OPERATION_LEVELS } from './feature-level';
export { UnsupportedSnapshotFormatError, checkSnapshotFormat, summaryOf } from './snapshot/snapshot-format';
export type { SnapshotSummary } from './snapshot/snapshot-format';
export { SnapshotLoader } from './snapshot-loader';
export type { ResolvedPrincipal } from './policy/principals';
export type { ItemOrder, ItemRef } from './queues/item-order';
export { Tree } from './tree';
export type { ImportView } from './imports/import-view';
export type { HistoryView } from './state/change-history';
export { WatchTable, requestedValuesOf } from './watch-table';
export { textBytes } from './memory/text-bytes';
export {
  CREATED_PARENTS_MAX,
  LIST_BYTES_MAX,
  MULTI_READ_BYTES_MAX,
  PAGE_BYTES_MAX,
  SUBTREE_DELETIONS_MAX,
  TTL_MS_MAX,
} from './tree-limits';
export { QUOTAS_MAX } from './state/quota-table';
export { limitsOf } from './state/quota-znodes';
export { ACL_EVALUATED_BYTES_MAX } from './operations/access-check';
export { zxidOfPreviousPage } from './operations/subtree-token';
export { ACL_BYTES_MAX, ACL_ENTRIES_MAX } from './state/acl-table';
export { IDENTITIES_MAX, IDENTITY_BYTES_MAX, parseAnyIdentity } from './state/identity';
export * from './state/request-id-limits';
export { REQUEST_ID_BYTES, REQUEST_ID_BYTES_MAX } from './state/request-ids';
export { LOGIN_LENGTH_MAX, decodeLogin, encodeLogin, identityBytes, isLogin, withoutReplacedToken } from './state/login';
export { redactSessionNames } from './past/redaction';
export type { Login } from './state/login';
export { CLOSING_MARKER, KEY_MARKER_PREFIX, ZOOKEEPER_MARKER, isMarker } from './state/session-markers';
export { openerMarkers, parseOpenerMarker } from './state/session-opener';
export { importedSecretHash } from './state/imported-secret';
export { storedAcl, whyNotImportable } from './imports/importable';
export * from './past';
export { CREATIONS_MAX } from './operations/new-cluster';
export { LOST_NUMBERS, skipForAge } from './operations/sequence-skip';
