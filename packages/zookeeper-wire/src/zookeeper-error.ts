import { ErrorCode, type ErrorName } from '@grove/wire';

/** ZooKeeper's SYSTEMERROR code, which Grove's own operations never return. */
export const SYSTEM_ERROR = -1;

/** The errors that can reach a ZooKeeper client. Its protocol has no cluster IDs, lock sessions, resent reads or restores. */
type MappedError = Exclude<ErrorName, 'WRONGCLUSTER' | 'LOCKEXPIRED' | 'READOVERTAKEN' | 'INCOMPLETE'>;

/**
 * Maps Grove's error codes to codes that ZooKeeper clients understand. Older clients do not know all of ZooKeeper's codes. On an unknown
 * code, the Java client throws a NullPointerException and kazoo's connection thread exits permanently.
 */
const zooKeeperCodes: Readonly<Record<MappedError, number>> = {
  OK: 0,
  RUNTIMEINCONSISTENCY: ErrorCode.RUNTIMEINCONSISTENCY,
  DATAINCONSISTENCY: ErrorCode.DATAINCONSISTENCY,
  CONNECTIONLOSS: ErrorCode.CONNECTIONLOSS,
  MARSHALLINGERROR: ErrorCode.MARSHALLINGERROR,
  UNIMPLEMENTED: ErrorCode.UNIMPLEMENTED,
  OPERATIONTIMEOUT: ErrorCode.OPERATIONTIMEOUT,
  BADARGUMENTS: ErrorCode.BADARGUMENTS,
  NONODE: ErrorCode.NONODE,
  NOAUTH: ErrorCode.NOAUTH,
  BADVERSION: ErrorCode.BADVERSION,
  NOCHILDRENFOREPHEMERALS: ErrorCode.NOCHILDRENFOREPHEMERALS,
  NODEEXISTS: ErrorCode.NODEEXISTS,
  NOTEMPTY: ErrorCode.NOTEMPTY,
  SESSIONEXPIRED: ErrorCode.SESSIONEXPIRED,
  INVALIDACL: ErrorCode.INVALIDACL,
  AUTHFAILED: ErrorCode.AUTHFAILED,
  SESSIONMOVED: ErrorCode.SESSIONMOVED,
  NOTREADONLY: ErrorCode.NOTREADONLY,
  // These codes are returned only for removeWatches, checkWatches and reconfig, as in ZooKeeper. Any client that sends those requests knows
  // the codes.
  NOWATCHER: ErrorCode.NOWATCHER,
  NEWCONFIGNOQUORUM: ErrorCode.NEWCONFIGNOQUORUM,
  RECONFIGINPROGRESS: ErrorCode.RECONFIGINPROGRESS,
  RECONFIGDISABLED: ErrorCode.RECONFIGDISABLED,
  // Grove never returns these errors for requests that arrive over the ZooKeeper protocol.
  EPHEMERALONLOCALSESSION: SYSTEM_ERROR,
  REQUESTTIMEOUT: ErrorCode.OPERATIONTIMEOUT,
  SESSIONCLOSEDREQUIRESASLAUTH: ErrorCode.AUTHFAILED,
  // This mapping is used only if quotas are not enforced for ZooKeeper clients.
  QUOTAEXCEEDED: SYSTEM_ERROR,
  // Only reads fail with THROTTLEDOP, so it can be reported as a timeout: a read is safe to retry. A throttled write does not get this
  // error; the write waits, or its connection is closed.
  THROTTLEDOP: ErrorCode.OPERATIONTIMEOUT,
  // MARSHALLINGERROR is the closest match to what ZooKeeper does when a packet exceeds its buffer limit.
  LISTTOOLONG: ErrorCode.MARSHALLINGERROR,
  DATATOOLARGE: ErrorCode.MARSHALLINGERROR,
  // To ZooKeeper clients, CONNECTIONLOSS means that the operation may or may not have been applied.
  OUTCOMEUNKNOWN: ErrorCode.CONNECTIONLOSS,
  GAP: ErrorCode.CONNECTIONLOSS,
  COMPACTED: SYSTEM_ERROR,
};

const zooKeeperCodeByGroveCode: ReadonlyMap<number, number> = new Map(
  (Object.keys(zooKeeperCodes) as MappedError[]).map((name) => [ErrorCode[name], zooKeeperCodes[name]]),
);

/**
 * Converts a Grove error code to the error code to send to a ZooKeeper client. If `enforcesQuota` is true, the client is assumed to
 * recognize QUOTAEXCEEDED.
 */
export function zooKeeperErrorOf(code: number, enforcesQuota = false): number {
  if (code === 0) return 0;
  return enforcesQuota && code === ErrorCode.QUOTAEXCEEDED ? code : (zooKeeperCodeByGroveCode.get(code) ?? SYSTEM_ERROR);
}
