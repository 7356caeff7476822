import { encodeTerminateSessionRequest } from '@grove/wire';
import { authenticatedCall } from './authenticated-call';
import { methods } from './grpc-channel';
import type { MembershipOptions } from './membership';

/**
 * Closes a session, which may belong to any client, and deletes the session's ephemeral znodes. The session's locks pass to the next
 * waiters immediately, although the previous holder may still be running; use fencing tokens to protect shared resources. `endpoint` may be
 * any replica. Default timeout: 5,000 ms.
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
    true,
  );
}
