import type { ProbedReplica } from '@grove/diagnosis';

/** Names a probed replica in a message. The client address of a relayed member is omitted, because it was not dialed. */
export function replicaLabel({ endpoint, replica, via }: Pick<ProbedReplica, 'endpoint' | 'replica' | 'via'>): string {
  if (replica === null) return endpoint;
  return via === undefined ? `replica ${replica} at ${endpoint}` : `replica ${replica}`;
}
