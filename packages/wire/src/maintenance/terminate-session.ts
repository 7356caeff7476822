import { messageCodec } from '../client/message-codec';
import type { CallOptions } from '../client/call-options';

interface TerminateSessionRequest {
  readonly sessionId: number;
  readonly force: boolean;
  readonly noWait: boolean;
}

export function encodeTerminateSessionRequest(request: TerminateSessionRequest, call: CallOptions): Uint8Array {
  return messageCodec.encode('TerminateSessionRequest', { ...request, call });
}

/** Returns null if the bytes are malformed. */
export function decodeTerminateSessionRequest(
  bytes: Uint8Array,
): (TerminateSessionRequest & { readonly call: Required<CallOptions> }) | null {
  return messageCodec.decode('TerminateSessionRequest', bytes);
}

export function encodeTerminateSessionResponse(response: { readonly waitMs: number }): Uint8Array {
  return messageCodec.encode('TerminateSessionResponse', response);
}

/** Returns null if the bytes are malformed. */
export function decodeTerminateSessionResponse(bytes: Uint8Array): { readonly waitMs: number } | null {
  return messageCodec.decode('TerminateSessionResponse', bytes);
}
