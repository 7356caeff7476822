import { decodeOperation, encodeOperation } from '@grove/wire';

const NONE = -1;

/**
 * Converts the limits of a setQuota operation to the form that the log uses. Over gRPC, a limit of 0 means "unset". In the log and in
 * ZooKeeper's quota znodes, a limit of 0 allows nothing and -1 means unlimited.
 */
export function withoutUnsetLimits(operation: Uint8Array): Uint8Array {
  const decoded = decodeOperation(operation);
  // Leave a malformed operation unchanged. It fails when it is applied.
  if (decoded?.type !== 'setQuota') return operation;
  const { countHard, countSoft, bytesHard, bytesSoft } = decoded.quota;
  const quota = {
    countHard: countHard === 0 ? NONE : countHard,
    countSoft: countSoft === 0 ? NONE : countSoft,
    bytesHard: bytesHard === 0 ? NONE : bytesHard,
    bytesSoft: bytesSoft === 0 ? NONE : bytesSoft,
  };
  return encodeOperation({ ...decoded, quota });
}
