import type { ChannelCredentials } from '@grpc/grpc-js';
import { ErrorCode, decodeCloseSessionResponse, encodeCloseSessionRequest } from '@grove/wire';
import { methods, openChannel } from './grpc-channel';
import { GroveError } from './session';
import type { SessionCore } from './session';
import { unaryCall } from './unary';

/** Closes a session whose stream has ended, with one unary call. Resolves if the session no longer exists. */
export async function closeAbandonedSession(
  core: SessionCore,
  endpoint: string,
  credentials: ChannelCredentials | undefined,
  timeoutMs: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  const channel = openChannel(endpoint, credentials);
  const request = encodeCloseSessionRequest(core.credentials);
  const options = { clusterId: core.cluster?.clusterId ?? null, ...(signal !== undefined && { signal }) };
  try {
    await unaryCall(channel, endpoint, methods.closeSession, request, decodeCloseSessionResponse, timeoutMs, options);
  } catch (error) {
    if (!(error instanceof GroveError && error.code === ErrorCode.SESSIONEXPIRED)) throw error;
  } finally {
    channel.close();
  }
}
