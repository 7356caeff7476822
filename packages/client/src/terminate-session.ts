import { encodeTerminateSessionRequest } from '@grove/wire';
import { authenticatedCall } from './authenticated-call';
import { methods } from './grpc-channel';
import type { MembershipOptions } from './membership';

/**
 * Closes any client's session and deletes its ephemeral znodes. Its locks pass to the next waiters immediately, while the old holder may
 * still be working: only fencing tokens protect a resource from it. `endpoint` may be any replica. Default timeout: 5,000 ms.
 * @throws {@link GroveError} SESSIONEXPIRED if there is no such session, or NOAUTH if the cluster has a superuser or an access policy and
 * the caller is not a superuser.
 */
export async function terminateSession(endpoint: string, sessionId: number, options: MembershipOptions = {}): Promise<void> {
  if (!Number.isSafeInteger(sessionId) || sessionId < 1)
    throw new TypeError(`sessionId must be a positive integer, not ${String(sessionId)}`);
  await authenticatedCall(
    endpoint,
    methods.terminateSession,
    (call) => encodeTerminateSessionRequest(sessionId, call),
    () => true,
    options,
  );
}
