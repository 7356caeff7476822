import { decodeNewLeader, encodeNumberedRequest } from '@grove/wire';
import { authenticatedCall } from './authenticated-call';
import { methods } from './grpc-channel';
import type { MembershipOptions } from './membership';

/**
 * Transfers leadership to replica `to` (default: 0, which selects the most up-to-date voter) and returns the new leader's ID. `endpoint`
 * must be the current leader. Default timeout: 5,000 ms.
 * @throws {@link GroveError} BADARGUMENTS if `endpoint` is not the leader, NOAUTH if the cluster has a superuser and the caller is not a
 * superuser, or OPERATIONTIMEOUT.
 */
export function transferLeadership(endpoint: string, to = 0, options: MembershipOptions = {}): Promise<number> {
  return authenticatedCall(endpoint, methods.transferLeadership, (call) => encodeNumberedRequest(to, call), decodeNewLeader, options, true);
}
