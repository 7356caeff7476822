import type { ChannelCredentials } from '@grpc/grpc-js';
import { ErrorCode } from '@grove/wire';
import { adminCall } from './admin-call';
import { GroveError, type SessionCore } from './session';

/** Closes a session whose stream has ended, with one unary call. Resolves if the session no longer exists. */
export async function closeAbandonedSession(
  core: SessionCore,
  endpoint: string,
  credentials: ChannelCredentials | undefined,
  timeoutMs: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  const options = { clusterId: core.cluster?.clusterId ?? null, timeoutMs, ...(credentials && { credentials }), ...(signal && { signal }) };
  await adminCall(endpoint, 'CloseSession', core.credentials, options).catch((error: unknown) => {
    if (!(error instanceof GroveError && error.code === ErrorCode.SESSIONEXPIRED)) throw error;
  });
}
