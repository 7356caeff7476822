import type { CallOptions } from '@grove/wire';
import { abortedWriteError } from './aborted-write';
import { openChannel } from './grpc-channel';
import { buildCallOptions } from './membership';
import type { MembershipOptions } from './membership';
import { channelCredentials } from './tls';
import { ANSWER_MS, unaryCall } from './unary';

/**
 * Makes one unary call with credentials. The `timeoutMs` limit also covers the time spent waiting for token sources to return their tokens.
 * `isChange` marks a call that may still take effect after an abort.
 */
export async function authenticatedCall<T>(
  endpoint: string,
  method: string,
  encode: (call: CallOptions) => Uint8Array,
  decode: (bytes: Uint8Array) => T | null,
  options: MembershipOptions,
  isChange = false,
): Promise<T> {
  const startMs = Date.now();
  const request = encode(await buildCallOptions(options));
  const { signal } = options;
  signal?.throwIfAborted();
  const channel = openChannel(endpoint, channelCredentials(options));
  try {
    return await unaryCall(channel, endpoint, method, request, decode, (options.timeoutMs ?? ANSWER_MS) - (Date.now() - startMs), options);
  } catch (error) {
    throw isChange && signal?.aborted === true && error === signal.reason ? abortedWriteError('', signal) : error;
  } finally {
    channel.close();
  }
}
