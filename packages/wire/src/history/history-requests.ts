import { messageCodec } from '../client/message-codec';
import type { CallOptions } from '../client/call-options';
import type { Messages } from '../generated/messages';
import type { DiffRequest, ListChangesRequest, Moment, ReadAtRequest, RestoreRequest } from './history-types';

/** Codecs for the requests of proto/grove/v1/history.proto. Each decoder returns null if its input is malformed. */

/** A decoded request and its CallOptions. */
export interface HistoryCall<Request> {
  readonly request: Request;
  readonly call: Required<CallOptions>;
}

export function decodeGetHistoryInfoRequest(
  bytes: Uint8Array,
): { readonly call: Required<CallOptions>; readonly path?: string; readonly destination?: string } | null {
  return messageCodec.decode('GetHistoryInfoRequest', bytes);
}

export function decodePurgeHistoryRequest(bytes: Uint8Array): { readonly call: Required<CallOptions> } | null {
  return messageCodec.decode('PurgeHistoryRequest', bytes);
}

export function encodeListChangesRequest(request: ListChangesRequest, call: CallOptions): Uint8Array {
  return messageCodec.encode('ListChangesRequest', { ...request, call });
}

export function decodeListChangesRequest(bytes: Uint8Array): HistoryCall<ListChangesRequest> | null {
  const message = messageCodec.decode('ListChangesRequest', bytes);
  if (message === null) return null;
  const { call, ...request } = message;
  return { request: { ...request, since: momentOf(request.since), until: momentOf(request.until) }, call };
}

export function encodeReadAtRequest(request: ReadAtRequest, call: CallOptions): Uint8Array {
  return messageCodec.encode('ReadAtRequest', { ...request, call });
}

export function decodeReadAtRequest(bytes: Uint8Array): HistoryCall<ReadAtRequest> | null {
  const message = messageCodec.decode('ReadAtRequest', bytes);
  if (message === null) return null;
  const { call, ...request } = message;
  return { request: { ...request, at: momentOf(request.at) }, call };
}

export function encodeDiffRequest(request: DiffRequest, call: CallOptions): Uint8Array {
  return messageCodec.encode('DiffRequest', { ...request, call });
}

export function decodeDiffRequest(bytes: Uint8Array): HistoryCall<DiffRequest> | null {
  const message = messageCodec.decode('DiffRequest', bytes);
  if (message === null) return null;
  const { call, ...request } = message;
  return { request: { ...request, from: momentOf(request.from), to: momentOf(request.to) }, call };
}

export function encodeRestoreRequest(request: RestoreRequest, call: CallOptions): Uint8Array {
  return messageCodec.encode('RestoreRequest', { ...request, call });
}

export function decodeRestoreRequest(bytes: Uint8Array): HistoryCall<RestoreRequest> | null {
  const message = messageCodec.decode('RestoreRequest', bytes);
  if (message === null) return null;
  const { call, ...request } = message;
  return { request: { ...request, at: momentOf(request.at) }, call };
}

/** Returns null, which stands for the current state, if neither field is set. */
function momentOf(message: Messages['Moment'] | null): Moment | null {
  if (message === null) return null;
  if (message.zxid !== null) return { zxid: message.zxid };
  return message.timeMs === null ? null : { timeMs: message.timeMs };
}
