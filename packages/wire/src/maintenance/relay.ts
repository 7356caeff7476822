import type { Credential } from '../client/acl';
import { memberOf, messageCodec } from '../client/message-codec';
import type { Messages } from '../generated/messages';

/** Codecs for Relay of proto/grove/v1/diagnostics.proto and of proto/grove/peer/v1/peer.proto. Relayed messages stay encoded. */

/** The members of the oneof in RelayRequest. RelayResponse has the same members, and `failure`. */
type MethodField = Exclude<keyof Messages['RelayRequest'], 'replica'>;
export type RelayedMethod = Capitalize<MethodField>;

export interface RelayRequest {
  readonly replica: number;
  readonly method: RelayedMethod;
  readonly request: Uint8Array;
}

const failureKinds = ['unreachable', 'timeout', 'unsupported'] as const;

/** The reason why a member did not answer a relayed request. */
export interface RelayFailure {
  readonly kind: (typeof failureKinds)[number];
  readonly reason: string;
}

export type RelayResponse = { readonly method: RelayedMethod; readonly response: Uint8Array } | { readonly failure: RelayFailure };

export interface PeerRelayRequest extends Omit<Messages['peer.RelayRequest'], 'authorizationScheme' | 'authorization'> {
  readonly authorization: Credential | null;
}

export type PeerRelayResponse = Messages['peer.RelayResponse'];

const fieldOf = (method: RelayedMethod): string => method.charAt(0).toLowerCase() + method.slice(1);
const methodOf = (field: MethodField): RelayedMethod => (field.charAt(0).toUpperCase() + field.slice(1)) as RelayedMethod;

export function encodeRelayRequest({ replica, method, request }: RelayRequest): Uint8Array {
  return messageCodec.encode('RelayRequest', { replica, [fieldOf(method)]: request });
}

/** Returns null if the input is malformed or contains no known request. */
export function decodeRelayRequest(bytes: Uint8Array): RelayRequest | null {
  const message = messageCodec.decode('RelayRequest', bytes);
  if (message === null) return null;
  const { replica, ...requests } = message;
  const member = memberOf(requests);
  return member === undefined ? null : { replica, method: methodOf(member[0]), request: member[1] };
}

export function encodeRelayResponse(outcome: RelayResponse): Uint8Array {
  if (!('failure' in outcome)) return messageCodec.encode('RelayResponse', { [fieldOf(outcome.method)]: outcome.response });
  const { kind, reason } = outcome.failure;
  return messageCodec.encode('RelayResponse', { failure: { kind: failureKinds.indexOf(kind) + 1, reason } });
}

/** Returns null if the input is malformed or contains no known response. */
export function decodeRelayResponse(bytes: Uint8Array): RelayResponse | null {
  const message = messageCodec.decode('RelayResponse', bytes);
  const member = message === null ? undefined : memberOf(message);
  if (member === undefined) return null;
  const [field, value] = member;
  if (field !== 'failure') return { method: methodOf(field), response: value };
  // An unknown kind is no evidence that the member is down.
  return { failure: { kind: failureKinds[value.kind - 1] ?? 'unsupported', reason: value.reason } };
}

export function encodePeerRelayRequest({ authorization, ...fields }: PeerRelayRequest): Uint8Array {
  const credential = { authorizationScheme: authorization?.scheme, authorization: authorization?.credential };
  return messageCodec.encode('peer.RelayRequest', { ...fields, ...credential });
}

/** Returns null if the input is malformed. */
export function decodePeerRelayRequest(bytes: Uint8Array): PeerRelayRequest | null {
  const message = messageCodec.decode('peer.RelayRequest', bytes);
  if (message === null) return null;
  const { authorizationScheme: scheme, authorization: credential, ...fields } = message;
  return { ...fields, authorization: scheme === '' ? null : { scheme, credential } };
}

export function encodePeerRelayResponse(response: PeerRelayResponse): Uint8Array {
  return messageCodec.encode('peer.RelayResponse', response);
}

/** Returns null if the input is malformed. */
export function decodePeerRelayResponse(bytes: Uint8Array): PeerRelayResponse | null {
  return messageCodec.decode('peer.RelayResponse', bytes);
}
