import type { ChannelCredentials } from '@grpc/grpc-js';
import { ErrorCode, type CallOptions } from '@grove/wire';
import { abortedWriteError } from './aborted-write';
import { checkOptions, numberOf } from './argument-checks';
import type { Auth } from './client-options';
import { credentialsWithin } from './credential-deadline';
import { asBuffer, openChannel } from './grpc-channel';
import { unaryTypes } from './option-types';
import { GroveError } from './session';
import { pinnedCluster } from './session/cluster-mismatch-error';
import { brandError } from './session/error-brand';
import { callUnary, wellFormed, type Replica } from './stub-calls';
import { stubOf, type FieldsOf, type Method, type RequestOf, type ResponseOf } from './stubs';
import { channelCredentials, type TlsOptions } from './tls';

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

/** Options for authenticated membership, maintenance and diagnostic calls. */
export interface MembershipOptions extends UnaryOptions {
  /**
   * Credentials for the call. Changing the membership requires superuser credentials, unless the connection is already authenticated as a
   * superuser. Default: none.
   */
  readonly auth?: readonly Auth[];
}

/**
 * Thrown if the relaying replica responded, but the member did not. The code is CONNECTIONLOSS if the member is unreachable,
 * OPERATIONTIMEOUT if it did not respond in time, and UNIMPLEMENTED if the request cannot be relayed to it.
 */
export class RelayError extends GroveError {}
brandError(RelayError, 'RelayError');

const failureCodes = {
  unreachable: ErrorCode.CONNECTIONLOSS,
  timeout: ErrorCode.OPERATIONTIMEOUT,
  unsupported: ErrorCode.UNIMPLEMENTED,
} as const;

export const RESPONSE_MS = 5_000;

/** The calls that may still take effect after an abort. */
const CHANGES: readonly Method[] = ['InitializeCluster', 'TransferLeadership', 'TerminateSession'];

/** The replica at an endpoint, or the member to which that replica relays. */
export type Destination = string | { readonly endpoint: string; readonly member: number };

/** Makes one call on its own connection. The time limit also covers the wait for token sources. */
export async function adminCall<M extends Method>(
  destination: Destination,
  method: M,
  fields: FieldsOf<M>,
  options: MembershipOptions = {},
  call: Partial<CallOptions> = {},
): Promise<ResponseOf<M>> {
  checkOptions(options, unaryTypes);
  // Whatever else an untyped caller passes is reported as an invalid endpoint.
  const isRelayed = destination instanceof Object && 'member' in destination;
  const { endpoint, member } = isRelayed ? destination : { endpoint: destination, member: null };
  const { signal } = options;
  // These two requests have no field for credentials, so they do not wait for a token source.
  const auth = method === 'Status' || method === 'GetServerInfo' ? [] : options.auth;
  const timeoutMs = numberOf(options.timeoutMs ?? RESPONSE_MS);
  const deadlineMs = Date.now() + timeoutMs;
  const request = { fields, call: { ...call, credentials: await credentialsWithin(auth, timeoutMs, signal) } };
  signal?.throwIfAborted();
  const cluster = pinnedCluster(options.clusterId);
  const replica = { endpoint, cluster, signal, channel: openChannel(endpoint, channelCredentials(options)) };
  try {
    return await (member === null
      ? callUnary(replica, stubOf(method), request, deadlineMs)
      : relay(replica, member, method, request, deadlineMs));
  } catch (error) {
    throw CHANGES.includes(method) && signal?.aborted === true && error === signal.reason ? abortedWriteError('', signal) : error;
  } finally {
    replica.channel.close();
  }
}

/** Calls `member` through `replica`. `method` must be one that RelayRequest can carry. */
export async function relay<M extends Method>(
  replica: Replica,
  member: number,
  method: M,
  request: RequestOf<M>,
  deadlineMs: number,
): Promise<ResponseOf<M>> {
  const { requestSerialize, responseDeserialize } = stubOf(method).definition;
  const name = method.charAt(0).toLowerCase() + method.slice(1);
  const outcome = await callUnary(replica, stubOf('Relay'), { fields: { replica: member, [name]: requestSerialize(request) } }, deadlineMs);
  if ('failure' in outcome) throw new RelayError(failureCodes[outcome.failure.kind], '', outcome.failure.reason);
  const response = (outcome as Readonly<Record<string, Uint8Array>>)[name];
  if (response === undefined) throw new GroveError(ErrorCode.MARSHALLINGERROR, '', `${replica.endpoint} relayed another method`);
  return wellFormed(responseDeserialize(asBuffer(response)), replica);
}
