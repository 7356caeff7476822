import { messageCodec } from '../client/message-codec';
import type { Messages } from '../generated/messages';

/** Codecs for ReadMissedEvents of proto/grove/peer/v1/peer.proto. Each decoder returns null if its input is malformed. */

export interface ReadMissedEventsRequest extends Omit<Messages['peer.ReadMissedEventsRequest'], 'policy'> {
  readonly policy: Uint8Array | null;
}

export type ReadMissedEventsResponse = Messages['peer.ReadMissedEventsResponse'];

export function encodeReadMissedEventsRequest(request: ReadMissedEventsRequest): Uint8Array {
  return messageCodec.encode('peer.ReadMissedEventsRequest', request);
}

export function decodeReadMissedEventsRequest(bytes: Uint8Array): ReadMissedEventsRequest | null {
  const request = messageCodec.decode('peer.ReadMissedEventsRequest', bytes);
  return request?.policy.length === 0 ? { ...request, policy: null } : request;
}

export function encodeReadMissedEventsResponse(response: ReadMissedEventsResponse): Uint8Array {
  return messageCodec.encode('peer.ReadMissedEventsResponse', response);
}

export function decodeReadMissedEventsResponse(bytes: Uint8Array): ReadMissedEventsResponse | null {
  return messageCodec.decode('peer.ReadMissedEventsResponse', bytes);
}
