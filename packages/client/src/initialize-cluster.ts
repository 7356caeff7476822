import { decodeInitializeResponse, encodeListMembersRequest } from '@grove/wire';
import { authenticatedCall } from './authenticated-call';
import { methods } from './grpc-channel';
import type { MembershipOptions } from './membership';

/**
 * Bootstraps a new cluster through the replica at `endpoint`, as `grove init` does. If a cluster exists, nothing changes, and
 * `bootstrapped` is false. Default timeout: 5,000 ms.
 * @throws {@link GroveError} NEWCONFIGNOQUORUM if a member has not started, NOAUTH if a superuser is configured and the caller is not one,
 * or BADARGUMENTS if the replica's settings forbid it.
 */
export function initializeCluster(endpoint: string, options: MembershipOptions = {}): Promise<{ readonly bootstrapped: boolean }> {
  return authenticatedCall(endpoint, methods.initializeCluster, encodeListMembersRequest, decodeInitializeResponse, options, true);
}
