import { ErrorCode } from '@grove/wire';
import type { RequestRecord } from '../history';

/**
 * Checks that a replica without a leader serves neither writes nor linearizable reads, and that only such a replica returns NOTREADONLY.
 * The data in read responses is validated separately, by `checkReads`. Returns a description of the problem, or null if the response is
 * correct.
 */
export function checkReadOnlyResponse(isReadOnly: boolean, request: RequestRecord, code: number): string | null {
  const { isWrite, linearizable, operation } = request;
  const needsLeader = isWrite || linearizable || operation.type === 'sync';
  if (isReadOnly && needsLeader && code !== ErrorCode.NOTREADONLY) {
    return `a replica without a leader returned code ${code} for a ${linearizable ? 'linearizable ' : ''}${operation.type}`;
  }
  if (!isReadOnly && code === ErrorCode.NOTREADONLY) return `a replica that has a leader rejected a ${operation.type} with NOTREADONLY`;
  return null;
}
