import { readCallOptions, writeCallOptions } from '../client/unary';
import type { CallOptions } from '../client/unary';
import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';
import { NO_BYTES, bytesKey, integerKey, readMoment, writeMoment } from './history-fields';
import type { DiffRequest, ListChangesRequest, ReadAtRequest, RestoreRequest } from './history-types';

/** Codecs for the requests of proto/grove/v1/history.proto. Each decoder returns null if its input is malformed. */

/** A decoded request and its CallOptions. */
export interface HistoryCall<Request> {
  readonly request: Request;
  readonly call: Required<CallOptions>;
}

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

const CALL_FIELD = 15;
const ListChangesField = { path: 1, recursive: 2, since: 3, until: 4, limit: 5, withoutData: 6, beforeCursor: 7 } as const;
const ReadAtField = { path: 1, at: 2, depth: 3, withoutData: 4 } as const;
const DiffField = { path: 1, recursive: 2, from: 3, to: 4, withoutData: 5 } as const;
const RestoreField = { path: 1, at: 2, dryRun: 3, overwrite: 4, deleteNewer: 5, previewedZxid: 6, withoutDescendants: 7 } as const;

function finishRequest(writer: ByteWriter, call: CallOptions): Uint8Array {
  writeCallOptions(writer, CALL_FIELD, call);
  return writer.take();
}

/** Reads a request's CallOptions. `readField` must read or skip each of the other fields. */
function readRequest(bytes: Uint8Array, readField: (reader: ByteReader) => void): Required<CallOptions> | null {
  let call = readCallOptions(new ByteReader());
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === bytesKey(CALL_FIELD)) {
      const outer = reader.enter();
      call = readCallOptions(reader);
      reader.leave(outer);
    } else readField(reader);
  }
  return reader.failed ? null : call;
}

export function encodeGetHistoryInfoRequest(call: CallOptions): Uint8Array {
  return finishRequest(new ByteWriter(64), call);
}

export function decodeGetHistoryInfoRequest(bytes: Uint8Array): { readonly call: Required<CallOptions> } | null {
  const call = readRequest(bytes, (reader) => {
    reader.skip();
  });
  return call === null ? null : { call };
}

/** PurgeHistoryRequest has the same encoding as GetHistoryInfoRequest. */
export function encodePurgeHistoryRequest(call: CallOptions): Uint8Array {
  return encodeGetHistoryInfoRequest(call);
}

export function decodePurgeHistoryRequest(bytes: Uint8Array): { readonly call: Required<CallOptions> } | null {
  return decodeGetHistoryInfoRequest(bytes);
}

export function encodeListChangesRequest(request: ListChangesRequest, call: CallOptions): Uint8Array {
  const writer = new ByteWriter(256);
  writer.stringField(ListChangesField.path, request.path);
  writer.booleanField(ListChangesField.recursive, request.recursive);
  writeMoment(writer, ListChangesField.since, request.since);
  writeMoment(writer, ListChangesField.until, request.until);
  writer.integerField(ListChangesField.limit, request.limit);
  writer.booleanField(ListChangesField.withoutData, request.withoutData);
  writer.bytesField(ListChangesField.beforeCursor, request.beforeCursor);
  return finishRequest(writer, call);
}

export function decodeListChangesRequest(bytes: Uint8Array): HistoryCall<ListChangesRequest> | null {
  const request: Mutable<ListChangesRequest> = {
    path: '',
    recursive: false,
    since: null,
    until: null,
    limit: 0,
    withoutData: false,
    beforeCursor: NO_BYTES,
  };
  const call = readRequest(bytes, (reader) => {
    if (reader.key === bytesKey(ListChangesField.path)) request.path = reader.string();
    else if (reader.key === integerKey(ListChangesField.recursive)) request.recursive = reader.boolean();
    else if (reader.key === bytesKey(ListChangesField.since)) request.since = readMoment(reader);
    else if (reader.key === bytesKey(ListChangesField.until)) request.until = readMoment(reader);
    else if (reader.key === integerKey(ListChangesField.limit)) request.limit = reader.int32();
    else if (reader.key === integerKey(ListChangesField.withoutData)) request.withoutData = reader.boolean();
    else if (reader.key === bytesKey(ListChangesField.beforeCursor)) request.beforeCursor = reader.bytes();
    else reader.skip();
  });
  return call === null ? null : { request, call };
}

export function encodeReadAtRequest(request: ReadAtRequest, call: CallOptions): Uint8Array {
  const writer = new ByteWriter(256);
  writer.stringField(ReadAtField.path, request.path);
  writeMoment(writer, ReadAtField.at, request.at);
  writer.integerField(ReadAtField.depth, request.depth);
  writer.booleanField(ReadAtField.withoutData, request.withoutData);
  return finishRequest(writer, call);
}

export function decodeReadAtRequest(bytes: Uint8Array): HistoryCall<ReadAtRequest> | null {
  const request: Mutable<ReadAtRequest> = { path: '', at: null, depth: 0, withoutData: false };
  const call = readRequest(bytes, (reader) => {
    if (reader.key === bytesKey(ReadAtField.path)) request.path = reader.string();
    else if (reader.key === bytesKey(ReadAtField.at)) request.at = readMoment(reader);
    else if (reader.key === integerKey(ReadAtField.depth)) request.depth = reader.int32();
    else if (reader.key === integerKey(ReadAtField.withoutData)) request.withoutData = reader.boolean();
    else reader.skip();
  });
  return call === null ? null : { request, call };
}

export function encodeDiffRequest(request: DiffRequest, call: CallOptions): Uint8Array {
  const writer = new ByteWriter(256);
  writer.stringField(DiffField.path, request.path);
  writer.booleanField(DiffField.recursive, request.recursive);
  writeMoment(writer, DiffField.from, request.from);
  writeMoment(writer, DiffField.to, request.to);
  writer.booleanField(DiffField.withoutData, request.withoutData);
  return finishRequest(writer, call);
}

export function decodeDiffRequest(bytes: Uint8Array): HistoryCall<DiffRequest> | null {
  const request: Mutable<DiffRequest> = { path: '', recursive: false, from: null, to: null, withoutData: false };
  const call = readRequest(bytes, (reader) => {
    if (reader.key === bytesKey(DiffField.path)) request.path = reader.string();
    else if (reader.key === integerKey(DiffField.recursive)) request.recursive = reader.boolean();
    else if (reader.key === bytesKey(DiffField.from)) request.from = readMoment(reader);
    else if (reader.key === bytesKey(DiffField.to)) request.to = readMoment(reader);
    else if (reader.key === integerKey(DiffField.withoutData)) request.withoutData = reader.boolean();
    else reader.skip();
  });
  return call === null ? null : { request, call };
}

export function encodeRestoreRequest(request: RestoreRequest, call: CallOptions): Uint8Array {
  const writer = new ByteWriter(256);
  writer.stringField(RestoreField.path, request.path);
  writeMoment(writer, RestoreField.at, request.at);
  writer.booleanField(RestoreField.dryRun, request.dryRun);
  writer.booleanField(RestoreField.overwrite, request.overwrite);
  writer.booleanField(RestoreField.deleteNewer, request.deleteNewer);
  writer.integerField(RestoreField.previewedZxid, request.previewedZxid);
  writer.booleanField(RestoreField.withoutDescendants, request.withoutDescendants);
  return finishRequest(writer, call);
}

export function decodeRestoreRequest(bytes: Uint8Array): HistoryCall<RestoreRequest> | null {
  const request: Mutable<RestoreRequest> = {
    path: '',
    at: null,
    dryRun: false,
    overwrite: false,
    deleteNewer: false,
    previewedZxid: 0,
    withoutDescendants: false,
  };
  const call = readRequest(bytes, (reader) => {
    if (reader.key === bytesKey(RestoreField.path)) request.path = reader.string();
    else if (reader.key === bytesKey(RestoreField.at)) request.at = readMoment(reader);
    else if (reader.key === integerKey(RestoreField.dryRun)) request.dryRun = reader.boolean();
    else if (reader.key === integerKey(RestoreField.overwrite)) request.overwrite = reader.boolean();
    else if (reader.key === integerKey(RestoreField.deleteNewer)) request.deleteNewer = reader.boolean();
    else if (reader.key === integerKey(RestoreField.previewedZxid)) request.previewedZxid = reader.unsigned();
    else if (reader.key === integerKey(RestoreField.withoutDescendants)) request.withoutDescendants = reader.boolean();
    else reader.skip();
  });
  return call === null ? null : { request, call };
}
