import { messageCodec } from '../client/message-codec';
import type { CallOptions } from '../client/call-options';

/** Codec for requests that consist of one integer and call options: ListTrafficRequest and TransferLeadershipRequest. */

/** Returns null if the input is malformed. */
export function decodeNumberedRequest(bytes: Uint8Array): { readonly number: number; readonly call: Required<CallOptions> } | null {
  const message = messageCodec.decode('TransferLeadershipRequest', bytes);
  if (message === null) return null;
  return { number: message.to, call: message.call };
}

/** Encodes a TransferLeadershipResponse. */
export function encodeNewLeader(leader: number): Uint8Array {
  return messageCodec.encode('TransferLeadershipResponse', { leader });
}
