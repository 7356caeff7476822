import { OperationField, isWrite as takesSequenceNumber, type OperationType } from '@grove/wire';
import { extensionCases } from './extension-cases';
import { codes, type Code } from './codes';
import { samples, streamOnly, writes } from './samples';
import { znodeCases } from './znode-cases';

/**
 * Checks that every combination of operation and error is accounted for. Each combination needs one of the following: a case in
 * `znodeCases` or `extensionCases`, a test that depends on cluster or session state (such as those in situations.test.ts), or a reason in
 * this file why it cannot occur.
 */
const table = [...znodeCases, ...extensionCases];
/** Writes that are available only on the stream and act on the session itself. They are tested in admission.test.ts. */
const ofSession: readonly OperationType[] = ['addAuth', 'close'];
const operations = [...(Object.keys(samples) as OperationType[]), ...ofSession];

type CallType = 'stream' | 'unary';
type Applies = (operation: OperationType, callType: CallType) => boolean;
const isWrite = (operation: OperationType): boolean => writes.includes(operation) || ofSession.includes(operation);
const isStreamOnly = (operation: OperationType): boolean => streamOnly.includes(operation) || ofSession.includes(operation);
const oneOf =
  (...named: readonly OperationType[]): Applies =>
  (operation) =>
    named.includes(operation);
const inStream =
  (...named: readonly OperationType[]): Applies =>
  (operation, callType) =>
    callType === 'stream' && named.includes(operation);

/**
 * Errors caused by the state of the cluster or session, and the operations that each error applies to. The comments below name the files
 * that test the errors.
 */
const situations: Partial<Record<Code, readonly Applies[]>> = {
  // SESSIONEXPIRED is tested in situations.test.ts, and for addAuth and close in admission.test.ts.
  SESSIONEXPIRED: [() => true],
  SESSIONMOVED: [(_, callType) => callType === 'stream'],
  GAP: [(operation, callType) => callType === 'stream' && isWrite(operation)],
  MARSHALLINGERROR: [(operation) => operation !== 'sync' && operation !== 'close'],
  THROTTLEDOP: [(operation, callType) => callType === 'stream' || isWrite(operation)],
  // On a stream, OUTCOMEUNKNOWN occurs if a client resends a write after acknowledging its response. Tested in admission.test.ts.
  OUTCOMEUNKNOWN: [(operation) => isWrite(operation) && operation !== 'close'],
  // For unary calls, CONNECTIONLOSS is tested in admission.test.ts.
  CONNECTIONLOSS: [() => true],
  AUTHFAILED: [(_, callType) => callType === 'unary', inStream('addAuth')],
  NOTREADONLY: [(_, callType) => callType === 'stream'],
  // NOAUTH is tested in permissions.test.ts, and for quota operations in situations.test.ts.
  NOAUTH: [
    oneOf('create', 'delete', 'setData', 'multi', 'exists', 'getData', 'getChildren', 'getAllChildrenNumber', 'setAcl', 'getAcl'),
    oneOf('put', 'getSubtree', 'advanceSequence', 'setQuota', 'removeQuota', 'listQuotas'),
  ],
  // LISTTOOLONG is tested in oversized-responses.test.ts.
  LISTTOOLONG: [oneOf('getChildren', 'getEphemerals', 'listQuotas')],
  // COMPACTED is tested in resumption.test.ts.
  COMPACTED: [inStream('setWatches')],
  // BADARGUMENTS is tested in request-ids.test.ts and resumption.test.ts. admission.test.ts covers an unreachable minZxid, misplaced call
  // options and too many identities.
  BADARGUMENTS: [(operation) => operation !== 'close'],
  // DATATOOLARGE is tested in admission.test.ts.
  DATATOOLARGE: [(operation, callType) => callType === 'unary' && isWrite(operation)],
};

/**
 * The errors that the request itself or the contents of the tree can cause, by operation. Each error needs a test case for every call type
 * (stream or unary) that supports the operation.
 */
const requestErrors: Partial<Record<OperationType, readonly Code[]>> = {
  create: ['BADARGUMENTS', 'DATATOOLARGE', 'INVALIDACL', 'NONODE', 'NOAUTH', 'NODEEXISTS', 'NOCHILDRENFOREPHEMERALS', 'QUOTAEXCEEDED'],
  delete: ['BADARGUMENTS', 'NONODE', 'NOAUTH', 'BADVERSION', 'NOTEMPTY'],
  setData: ['BADARGUMENTS', 'DATATOOLARGE', 'NONODE', 'NOAUTH', 'QUOTAEXCEEDED', 'BADVERSION'],
  put: ['BADARGUMENTS', 'DATATOOLARGE', 'INVALIDACL', 'NONODE', 'NOAUTH', 'NOCHILDRENFOREPHEMERALS', 'QUOTAEXCEEDED', 'BADVERSION'],
  multi: [
    'BADARGUMENTS',
    'DATATOOLARGE',
    'INVALIDACL',
    'NONODE',
    'NOAUTH',
    'NODEEXISTS',
    'NOCHILDRENFOREPHEMERALS',
    'QUOTAEXCEEDED',
    'BADVERSION',
    'NOTEMPTY',
  ],
  setAcl: ['BADARGUMENTS', 'INVALIDACL', 'NONODE', 'NOAUTH', 'BADVERSION'],
  advanceSequence: ['BADARGUMENTS', 'NONODE'],
  setQuota: ['BADARGUMENTS', 'NONODE'],
  removeQuota: ['BADARGUMENTS', 'NONODE'],
  exists: ['BADARGUMENTS', 'NONODE'],
  getData: ['BADARGUMENTS', 'NONODE'],
  getChildren: ['BADARGUMENTS', 'NONODE'],
  getSubtree: ['BADARGUMENTS'],
  getAcl: ['BADARGUMENTS', 'NONODE'],
  getAllChildrenNumber: ['BADARGUMENTS', 'NONODE'],
  getEphemerals: [],
  multiRead: ['BADARGUMENTS'],
  whoAmI: [],
  listQuotas: ['BADARGUMENTS'],
  sync: [],
  addWatch: ['BADARGUMENTS'],
  removeWatches: ['NOWATCHER'],
  checkWatches: ['NOWATCHER'],
  setWatches: [],
  addAuth: [],
  close: [],
};

/** The combinations of error and operation that cannot occur, each with the reason. */
const unreachable: Partial<Record<Code, readonly (readonly [reason: string, of: Applies])[]>> = {
  RUNTIMEINCONSISTENCY: [['reported only for sub-operations after the one that failed', () => true]],
  DATAINCONSISTENCY: [['reserved for ZooKeeper compatibility: on corruption, a replica exits or repairs itself from peers', () => true]],
  WRONGCLUSTER: [['rejects a whole call before its operation is read; cluster-id.test.ts covers that', () => true]],
  LOCKEXPIRED: [["fails any write before it is executed; the engine's request-ids.test.ts covers that", () => true]],
  READOVERTAKEN: [['returned only for a read that is resent after a reconnect; overtaken-reads.test.ts covers that', () => true]],
  INCOMPLETE: [['returned only by a restore; history-service.test.ts covers that', () => true]],
  REQUESTTIMEOUT: [['reserved for ZooKeeper compatibility', () => true]],
  NEWCONFIGNOQUORUM: [['returned only by membership changes', () => true]],
  RECONFIGINPROGRESS: [['returned only by membership changes', () => true]],
  RECONFIGDISABLED: [['returned only by membership changes', () => true]],
  EPHEMERALONLOCALSESSION: [['there are no local sessions', () => true]],
  SESSIONCLOSEDREQUIRESASLAUTH: [['specific to the ZooKeeper wire protocol', () => true]],
  UNIMPLEMENTED: [['the newest feature level supports these operations; situations.test.ts sends one from a later version', () => true]],
  OUTCOMEUNKNOWN: [
    ['the session no longer exists when a close is resent', oneOf('close')],
    ['reads have no side effects', (operation) => !isWrite(operation)],
  ],
  OPERATIONTIMEOUT: [
    ['a stream closes if its replica loses the leader', (_, callType) => callType === 'stream'],
    ['a write either completes or returns OUTCOMEUNKNOWN', isWrite],
    ['without a quorum, a read gets CONNECTIONLOSS first; only 15 s in a full read queue time it out', (operation) => !isWrite(operation)],
  ],
  SESSIONMOVED: [['a unary call is not bound to one of the session’s connections', (_, callType) => callType === 'unary']],
  GAP: [
    ['a unary call has no sequence number', (_, callType) => callType === 'unary'],
    ['a read has no sequence number', (operation) => !isWrite(operation)],
  ],
  THROTTLEDOP: [['unary reads are not queued behind writes', (operation, callType) => callType === 'unary' && !isWrite(operation)]],
  AUTHFAILED: [
    ['on a stream, only addAuth carries a credential', (operation, callType) => callType === 'stream' && operation !== 'addAuth'],
  ],
  MARSHALLINGERROR: [
    ['sync ignores its path', oneOf('sync')],
    ['the request has no fields', oneOf('close')],
  ],
  NOTREADONLY: [['without a quorum, a unary call fails with CONNECTIONLOSS or OUTCOMEUNKNOWN', (_, callType) => callType === 'unary']],
  NOAUTH: [
    ['permissions are checked per sub-operation', oneOf('multiRead')],
    ['the operation concerns only the caller or its session', oneOf('whoAmI', 'getEphemerals', 'addAuth', 'close')],
    ['sync reveals nothing about a znode', oneOf('sync')],
    ['READ is checked when an event is delivered', oneOf('addWatch', 'removeWatches', 'setWatches', 'checkWatches')],
  ],
  COMPACTED: [['the operation does not read the watch history', (operation) => operation !== 'setWatches']],
  LISTTOOLONG: [
    [
      'returns no list, a list in pages, or a list whose size is limited on insertion',
      (operation) => !['getChildren', 'getEphemerals', 'listQuotas', 'multiRead', 'multi'].includes(operation),
    ],
    ['reported per sub-operation', oneOf('multiRead')],
    ['oversized multi reads return DATATOOLARGE', oneOf('multi')],
  ],
  BADARGUMENTS: [['the request has no fields', oneOf('close')]],
  DATATOOLARGE: [
    ['reads, addAuth and close carry no znode data', (operation) => !isWrite(operation) || ofSession.includes(operation)],
    [
      'the operation carries no znode data, and a frame over the size limit ends the stream',
      (operation, callType) =>
        callType === 'stream' && isWrite(operation) && !['create', 'setData', 'put', 'multi', ...ofSession].includes(operation),
    ],
  ],
  INVALIDACL: [['the operation carries no ACL', (operation) => !['create', 'put', 'setAcl', 'multi'].includes(operation)]],
  NONODE: [
    [
      'the operation does not require a znode to exist',
      (operation) =>
        isStreamOnly(operation) || ['getEphemerals', 'multiRead', 'whoAmI', 'listQuotas', 'sync', 'getSubtree'].includes(operation),
    ],
  ],
  NODEEXISTS: [['the operation creates no znode, or accepts an existing znode', (operation) => !['create', 'multi'].includes(operation)]],
  NOCHILDRENFOREPHEMERALS: [['the operation creates no znode', (operation) => !['create', 'put', 'multi'].includes(operation)]],
  NOTEMPTY: [['the operation deletes no znode', (operation) => !['delete', 'multi'].includes(operation)]],
  BADVERSION: [
    ['the operation has no expected version', (operation) => !['delete', 'setData', 'put', 'setAcl', 'multi'].includes(operation)],
  ],
  QUOTAEXCEEDED: [
    ['the operation adds neither znodes nor bytes', (operation) => !['create', 'setData', 'put', 'multi'].includes(operation)],
  ],
  NOWATCHER: [['the operation does not refer to an existing watch', (operation) => !['removeWatches', 'checkWatches'].includes(operation)]],
};

const pairs = operations.flatMap((operation) =>
  (['stream', 'unary'] as const)
    .filter((callType) => callType === 'stream' || !isStreamOnly(operation))
    .flatMap((callType) => (Object.keys(codes) as Code[]).map((code) => [operation, code, callType] as const)),
);

/** Returns true if a combination of operation, error and call type has either a test or a reason why it cannot occur, but not both. */
function isAccountedFor([operation, code, protocol]: (typeof pairs)[number]): boolean {
  const hasCase = table.some((line) => line.operation === operation && line[protocol] === code);
  // Every operation needs a successful case in the case tables, except for the operations listed here. Their success is tested in
  // situations.test.ts, resumption.test.ts and admission.test.ts.
  if (code === 'OK') return hasCase || ['removeQuota', 'setWatches', ...ofSession].includes(operation);
  if (requestErrors[operation]?.includes(code) === true && !hasCase) return false;
  const isSituation = situations[code]?.some((applies) => applies(operation, protocol)) === true;
  const isUnreachable = unreachable[code]?.some(([, applies]) => applies(operation, protocol)) === true;
  return isUnreachable !== (hasCase || isSituation);
}

test('every combination of operation, error code and call type has a test case or a reason why it cannot occur', () => {
  expect(pairs.length).toBeGreaterThan(0);
  expect(pairs.filter((pair) => !isAccountedFor(pair))).toEqual([]);
});

test('only writes take a sequence number', () => {
  expect(operations.filter(takesSequenceNumber)).toEqual(operations.filter(isWrite));
});

test('covers every operation of the protocol', () => {
  expect(operations.toSorted()).toEqual(Object.keys(OperationField).sort());
  expect(Object.keys(requestErrors).sort()).toEqual(Object.keys(OperationField).sort());
});
