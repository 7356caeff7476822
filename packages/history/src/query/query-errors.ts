import { ErrorCode, type ErrorCause } from '@grove/wire';
import { HistoryError } from '../history-error';

export function badArguments(message: string, cause?: ErrorCause): HistoryError {
  return new HistoryError(ErrorCode.BADARGUMENTS, message, cause);
}

export function hiddenByPolicy(): HistoryError {
  return new HistoryError(ErrorCode.NOAUTH, 'the access policy does not grant READ on the path');
}

export function deniedByAcl(zxid: number): HistoryError {
  return new HistoryError(ErrorCode.NOAUTH, `the znode's ACL does not grant READ, either at zxid ${zxid} or in its latest version`);
}

/** Reports files that contradict each other. The code is COMPACTED, so that clients try the other replicas. */
export function inconsistentHistory(cause: string): HistoryError {
  return new HistoryError(ErrorCode.COMPACTED, `the history of this replica is inconsistent: ${cause}; query another replica`);
}
