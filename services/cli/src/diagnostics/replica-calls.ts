import {
  ErrorCode,
  GroveError,
  examine,
  historyInfo,
  listSessions,
  listTraffic,
  recordBackup,
  relayedCalls,
  status,
  transferLeadership,
} from '@grove/client';
import type { ReplicaCalls } from '@grove/client';
import type { ProbedReplica } from '@grove/diagnosis';

/** Returns the calls for whichever replica listens at `endpoint`. */
export function directCalls(endpoint: string): ReplicaCalls {
  return {
    status: (options) => status(endpoint, options),
    examine: (options) => examine(endpoint, options),
    listSessions: (filter, options) => listSessions(endpoint, filter, options),
    listTraffic: (limit, options) => listTraffic(endpoint, limit, options),
    recordBackup: (options) => recordBackup(endpoint, options),
    historyInfo: (options) => historyInfo(endpoint, options),
    transferLeadership: (to, options) => transferLeadership(endpoint, to, options),
  };
}

/**
 * Makes another call to a replica that has answered a probe. The call names the replica even if the probe was direct, because an endpoint
 * may be a load balancer that picks a different replica for each connection.
 */
export async function callProbed<T>({ endpoint, replica, via }: ProbedReplica, call: (calls: ReplicaCalls) => Promise<T>): Promise<T> {
  if (replica === null) return call(directCalls(endpoint));
  try {
    return await call(relayedCalls(via ?? endpoint, replica));
  } catch (error) {
    // A replica with TLS only on its client port does not relay to another replica.
    if (via !== undefined || !(error instanceof GroveError) || error.code !== ErrorCode.UNIMPLEMENTED) throw error;
    return call(directCalls(endpoint));
  }
}
