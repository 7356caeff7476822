import type { Client } from '@grpc/grpc-js';
import { callUnary } from '@grove/typescript/stub-calls';
import { encodedStub } from '@grove/typescript/stubs';
import type { MethodName } from '@grove/wire';

/** Makes one unary call with an encoded request, and leaves the channel open. `path` is `/SERVICE/METHOD`. */
export function unaryCall<T>(
  channel: Client,
  endpoint: string,
  path: string,
  request: Uint8Array,
  decode: (bytes: Uint8Array) => T | null,
  timeoutMs = 5_000,
): Promise<T> {
  const method = path.split('/').at(-1) as MethodName;
  return callUnary({ channel, endpoint, cluster: null }, encodedStub(method, decode), request, Date.now() + timeoutMs);
}
