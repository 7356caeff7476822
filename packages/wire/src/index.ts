export * from './client/access-policy';
export { identityMistake, policyMistakes } from './client/policy-mistakes';
export { Right, isMasked } from './client/acl';
export type { Acl, Credential, Identity } from './client/acl';
export * from './client/operation-table';
export * from './encoding/byte-reader';
export * from './encoding/byte-writer';
export * from './client/children-token';
export * from './client/client-frame';
export * from './client/client-name';
export * from './client/cluster-id';
export type { Messages } from './generated/messages';
export * from './client/path-characters';
export * from './client/znode-path';
export * from './codec';
export * from './encoding/duration';
export * from './maintenance/diagnostics';
export * from './maintenance/numbered-request';
export { pathOfOperation } from './client/operation-path';
export * from './maintenance/traffic';
export * from './client/error-cause';
export * from './client/error-code';
export * from './client/remedies';
export * from './peer/block-body';
export type { DigestSamples } from './peer/digest-samples';
export type { PeerProgress } from './peer/peer-progress';
export { EntryGroupBuilder, EntryKind, firstOperationOf, withNoops, withOriginEpoch, readGroupHeader } from './peer/log-entry';
export type { EntryFields, EntryView, GroupHeader, Origin } from './peer/log-entry';
export { encodeSessionAttached, encodeSessionAuthenticated, encodeSessionOpened, encodeSessionsExpired } from './peer/log-payload';
export { decodeSilentSessions, encodeSilentSessions, encodeZnodesReaped } from './peer/log-payload';
export type {
  FeatureLevelRaised,
  ReapedZnode,
  SessionAttached,
  SessionAuthenticated,
  SessionOpened,
  SessionsExpired,
  SilentSessions,
} from './peer/log-payload';
export * from './maintenance/membership';
export * from './client/operation';
export { decodeOperation } from './client/operation-reader';
export { decodeAppend, decodeSnapshot, encodeAppend, encodeSnapshot } from './peer/peer-bulk';
export { decodeControl, encodeControl } from './peer/peer-control';
export * from './peer/peer-message';
export { decodeResult, encodeAnswer, newAnswerView, operationTypeOf, readAnswer } from './client/result';
export type { AnswerView, Child, GetChildrenResult, MultiPartResult, MultiPartSuccess, MultiReadPartResult } from './client/result';
export type { GetSubtreeResult, OperationResult, ReadPartSuccess, ResultOf, SubtreeNode } from './client/result';
export { KEEP_LIMIT, type Quota, type QuotaUse } from './client/quota';
export * from './client/recipe';
export { messageCodec, type Encodable } from './client/message-codec';
export * from './maintenance/saved-snapshot';
export * from './client/session-frame';
export * from './client/stat';
export * from './client/status-details';
export {
  answerToUnaryResponse,
  decodeUnaryResponse,
  encodeUnaryRequest,
  failingPart,
  pathOfPart,
  splitUnary,
  unaryKinds,
} from './client/unary';
export type { CallOptions } from './client/call-options';
export type { UnaryKind, SplitUnaryRequest } from './client/unary';
export { decodeUnaryAnswer } from './client/unary-answer';
export type { UnaryAnswer } from './client/unary-answer';
export { subjectMistake, subjectOfLines } from './encoding/certificate-subject';
export { claimHeadroom } from './encoding/headroom';
export { pooledCopy } from './encoding/pooled-copy';
export { cleanSetting, parseBoolean } from './encoding/setting-text';
export { decodeUtf8, encodeUtf8 } from './encoding/utf8';
export { WatchEventTypeNumber, decodeWatchResponse, writeWatchEvent } from './client/watch';
export type {
  DecodedEvent,
  EncodedEventDetails,
  EventDetails,
  WatchEvent,
  WatchEventType,
  WatchRequest,
  WatchResponse,
} from './client/watch';
export { END_OF_ZXID, decodeCursor, encodeCursor } from './client/watch-cursor';
export { WatcherTypeNumber } from './client/watch-operations';
export type { AddWatchOperation, SetWatchesOperation, WatchMode, WatcherType } from './client/watch-operations';
export * from './maintenance/import-state';
export type * from './history/history-types';
export { UnrestoredSteps } from './history/unrestored-steps';
export * from './history/history-requests';
export * from './history/history-responses';
export * from './history/peer-missed-events';
export { isWrittenBy } from './history/writer-filter';
export type * as Json from './generated/json-types';
