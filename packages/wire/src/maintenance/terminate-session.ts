import { messageCodec } from '../client/message-codec';
import type { CallOptions } from '../client/call-options';

export function encodeTerminateSessionRequest(sessionId: number, call: CallOptions): Uint8Array {
  return messageCodec.encode('TerminateSessionRequest', { sessionId, call });
}

/** Returns null if the bytes are malformed. */
export function decodeTerminateSessionRequest(
  bytes: Uint8Array,
): { readonly sessionId: number; readonly call: Required<CallOptions> } | null {
  return messageCodec.decode('TerminateSessionRequest', bytes);
}
