import { messageCodec } from '../client/message-codec';
import type { Encodable } from '../client/message-codec';
import type { Messages } from '../generated/messages';
import type { DiffResponse, HistoryInfo, ListChangesResponse, PastZnode, ReadAtResponse, RestoreResponse } from './history-types';

/**
 * Codecs for the responses of proto/grove/v1/history.proto. Each decoder returns null if its input is malformed or has an unknown enum
 * value. Decoded data and cursors are views of the input.
 */

export function encodeGetHistoryInfoResponse(info: HistoryInfo): Uint8Array {
  return messageCodec.encode('GetHistoryInfoResponse', info);
}

export function decodeGetHistoryInfoResponse(bytes: Uint8Array): HistoryInfo | null {
  const message = messageCodec.decode('GetHistoryInfoResponse', bytes);
  if (message === null) return null;
  const { mayHideZnodes, liftedDenials, ...info } = message;
  return { ...info, ...(mayHideZnodes !== null && { mayHideZnodes }), ...(liftedDenials !== null && { liftedDenials }) };
}

export function encodeListChangesResponse(response: ListChangesResponse): Uint8Array {
  return messageCodec.encode('ListChangesResponse', { ...response, changes: response.changes.map(redactBoth) });
}

export function decodeListChangesResponse(bytes: Uint8Array): ListChangesResponse | null {
  return messageCodec.decode('ListChangesResponse', bytes);
}

export function encodeReadAtResponse(response: ReadAtResponse): Uint8Array {
  return messageCodec.encode('ReadAtResponse', { ...response, znodes: response.znodes.map(redact) });
}

export function decodeReadAtResponse(bytes: Uint8Array): ReadAtResponse | null {
  return messageCodec.decode('ReadAtResponse', bytes);
}

export function encodeDiffResponse(response: DiffResponse): Uint8Array {
  return messageCodec.encode('DiffResponse', { ...response, differences: response.differences.map(redactBoth) });
}

export function decodeDiffResponse(bytes: Uint8Array): DiffResponse | null {
  return messageCodec.decode('DiffResponse', bytes);
}

export function encodeRestoreResponse(response: RestoreResponse): Uint8Array {
  return messageCodec.encode('RestoreResponse', response);
}

export function decodeRestoreResponse(bytes: Uint8Array): RestoreResponse | null {
  return messageCodec.decode('RestoreResponse', bytes);
}

export function encodePurgeHistoryResponse(response: { readonly zxid: number }): Uint8Array {
  return messageCodec.encode('PurgeHistoryResponse', response);
}

/** Keeps only the path of a znode without a Stat, which the caller may not read. */
function redact(znode: PastZnode): Encodable<Messages['PastZnode']> {
  return znode.stat === null ? { path: znode.path, unreadable: true } : znode;
}

function redactBoth<T extends Readonly<Record<'before' | 'after', PastZnode | null>>>({ before, after, ...otherFields }: T) {
  return { ...otherFields, before: before && redact(before), after: after && redact(after) };
}
