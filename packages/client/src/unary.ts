import type { ChannelCredentials, Client, ClientUnaryCall, ServiceError } from '@grpc/grpc-js';
import { ErrorCode, decodeServerInfo, decodeStatusResponse } from '@grove/wire';
import type { ReplicaStatus, ServerInfo } from '@grove/wire';
import { unlessAborted } from './abort-listeners';
import { checkOptions } from './argument-checks';
import { asBuffer, identity, metadataFor, methods, openChannel, toGroveError } from './grpc-channel';
import type { CallTarget } from './grpc-channel';
import { unaryTypes } from './option-types';
import { GroveError } from './session';
import { pinnedCluster } from './session/cluster-mismatch-error';
import { channelCredentials } from './tls';
import type { TlsOptions } from './tls';

/** Options for calls that need no session. */
export interface UnaryOptions {
  /** The time limit for the call, in milliseconds. Default: 5,000, unless the function documents a different default. */
  readonly timeoutMs?: number;
  /** The ID of the cluster that the call is for, a UUID. A replica of another cluster rejects the call. Default: any cluster. */
  readonly clusterId?: string | null;
  /**
   * Aborts the call, which rejects with the signal's reason. A change that was already sent may still take effect, so its call rejects
   * with OUTCOMEUNKNOWN instead.
   */
  readonly signal?: AbortSignal;
  /** TLS settings. Default: plaintext. */
  readonly tls?: TlsOptions;
  /** grpc-js channel credentials, as an alternative to `tls`. */
  readonly credentials?: ChannelCredentials;
}

export const ANSWER_MS = 5_000;

/** Makes one unary call and leaves the channel open. */
export function unaryCall<T>(
  channel: Client,
  endpoint: string,
  method: string,
  request: Uint8Array,
  decode: (bytes: Uint8Array) => T | null,
  timeoutMs = ANSWER_MS,
  { clusterId, signal }: Pick<UnaryOptions, 'clusterId' | 'signal'> = {},
): Promise<T> {
  const target = { endpoint, cluster: pinnedCluster(clusterId) };
  return exchange({ ...target, channel }, method, request, Date.now() + timeoutMs, signal).then((response) => {
    if (!Buffer.isBuffer(response)) throw toGroveError(response, '', target);
    const value = decode(response);
    if (value === null) throw new GroveError(ErrorCode.MARSHALLINGERROR, '', `${endpoint} sent a response that could not be decoded`);
    return value;
  });
}

/** Sends one unary request, and resolves with the response or the gRPC error. If `signal` is aborted, cancels the call and rejects. */
export function exchange(
  replica: CallTarget & { readonly channel: Client },
  method: string,
  request: Uint8Array,
  deadline: number,
  signal: AbortSignal | undefined,
): Promise<Buffer | ServiceError> {
  let started: ClientUnaryCall | undefined;
  const start = (): Promise<Buffer | ServiceError> =>
    new Promise((resolve) => {
      const settle = (error: ServiceError | null, response?: Buffer): void => resolve(error ?? response ?? Buffer.alloc(0));
      started = replica.channel.makeUnaryRequest(method, identity, identity, asBuffer(request), metadataFor(replica), { deadline }, settle);
    });
  return unlessAborted(signal, start, () => started?.cancel());
}

async function call<T>(endpoint: string, method: string, decode: (bytes: Uint8Array) => T | null, options: UnaryOptions): Promise<T> {
  checkOptions(options, unaryTypes);
  const channel = openChannel(endpoint, channelCredentials(options));
  return unaryCall(channel, endpoint, method, Buffer.alloc(0), decode, options.timeoutMs, options).finally(() => {
    channel.close();
  });
}

/**
 * Returns the status of the replica at `endpoint` (`host:port`).
 * @throws {@link GroveError} CONNECTIONLOSS or OPERATIONTIMEOUT.
 */
export function status(endpoint: string, options: UnaryOptions = {}): Promise<ReplicaStatus> {
  return call(endpoint, methods.status, decodeStatusResponse, options);
}

/**
 * Returns the version and limits of the replica at `endpoint` (`host:port`).
 * @throws {@link GroveError} CONNECTIONLOSS or OPERATIONTIMEOUT.
 */
export function serverInfo(endpoint: string, options: UnaryOptions = {}): Promise<ServerInfo> {
  return call(endpoint, methods.serverInfo, decodeServerInfo, options);
}
