import { ErrorCode, GroveError, callsTo, relayedCalls, type ReplicaCalls } from '@grove/typescript';
import type { ProbedReplica } from '@grove/diagnosis';

/**
 * Makes another call to a replica that has answered a probe. The call names the replica even if the probe was direct, because an endpoint
 * may be a load balancer that picks a different replica for each connection.
 */
export async function callProbed<T>({ endpoint, replica, via }: ProbedReplica, call: (calls: ReplicaCalls) => Promise<T>): Promise<T> {
  if (replica === null) return call(callsTo(endpoint));
  try {
    return await call(relayedCalls(via ?? endpoint, replica));
  } catch (error) {
    // A replica with TLS only on its client port does not relay to another replica.
    if (via !== undefined || !(error instanceof GroveError) || error.code !== ErrorCode.UNIMPLEMENTED) throw error;
    return call(callsTo(endpoint));
  }
}
