import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';

/** Codecs for ReadMissedEvents of proto/grove/peer/v1/peer.proto. Each decoder returns null if its input is malformed. */

interface MissedWatch {
  readonly path: string;
  readonly recursive: boolean;
  readonly types: number;
  readonly withData: boolean;
  readonly withPreviousData: boolean;
}

export interface ReadMissedEventsRequest {
  readonly recipientIncarnation: string;
  readonly watches: readonly MissedWatch[];
  readonly cursor: Uint8Array;
  readonly nowZxid: number;
  readonly identities: readonly string[];
  readonly policy: Uint8Array | null;
}

export interface ReadMissedEventsResponse {
  readonly retainedFrom: number;
  readonly events: readonly Uint8Array[];
  readonly cursor: Uint8Array;
  readonly failure: string;
}

const WatchField = { path: 1, recursive: 2, types: 3, withData: 4, withPreviousData: 5 } as const;
const RequestField = { recipient: 1, watches: 2, cursor: 3, nowZxid: 4, identities: 5, policy: 6 } as const;
const ResponseField = { retainedFrom: 1, events: 2, cursor: 3, failure: 4 } as const;
const EMPTY: Uint8Array = new Uint8Array(0);

const integerKey = (field: number): number => field << 3;
const bytesKey = (field: number): number => (field << 3) | 2;

export function encodeReadMissedEventsRequest(request: ReadMissedEventsRequest): Uint8Array {
  const writer = new ByteWriter(512);
  writer.stringField(RequestField.recipient, request.recipientIncarnation);
  for (const watch of request.watches) {
    const begin = writer.beginMessage(RequestField.watches);
    writer.stringField(WatchField.path, watch.path);
    for (const name of ['recursive', 'types', 'withData', 'withPreviousData'] as const)
      writer.integerField(WatchField[name], Number(watch[name]));
    writer.endMessage(begin);
  }
  writer.bytesField(RequestField.cursor, request.cursor);
  writer.integerField(RequestField.nowZxid, request.nowZxid);
  for (const identity of request.identities) writer.presentStringField(RequestField.identities, identity);
  writer.bytesField(RequestField.policy, request.policy ?? EMPTY);
  return writer.take();
}

export function decodeReadMissedEventsRequest(bytes: Uint8Array): ReadMissedEventsRequest | null {
  const request = { recipientIncarnation: '', cursor: EMPTY, nowZxid: 0 };
  const watches: MissedWatch[] = [];
  const identities: string[] = [];
  let policy = EMPTY;
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === bytesKey(RequestField.recipient)) request.recipientIncarnation = reader.string();
    else if (reader.key === bytesKey(RequestField.watches)) watches.push(readWatch(reader));
    else if (reader.key === bytesKey(RequestField.cursor)) request.cursor = reader.bytes();
    else if (reader.key === integerKey(RequestField.nowZxid)) request.nowZxid = reader.unsigned();
    else if (reader.key === bytesKey(RequestField.identities)) identities.push(reader.string());
    else if (reader.key === bytesKey(RequestField.policy)) policy = reader.bytes();
    else reader.skip();
  }
  return reader.failed ? null : { ...request, watches, identities, policy: policy.length === 0 ? null : policy };
}

function readWatch(reader: ByteReader): MissedWatch {
  const watch = { path: '', recursive: false, types: 0, withData: false, withPreviousData: false };
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === bytesKey(WatchField.path)) watch.path = reader.string();
    else if (reader.key === integerKey(WatchField.recursive)) watch.recursive = reader.boolean();
    else if (reader.key === integerKey(WatchField.types)) watch.types = reader.int32();
    else if (reader.key === integerKey(WatchField.withData)) watch.withData = reader.boolean();
    else if (reader.key === integerKey(WatchField.withPreviousData)) watch.withPreviousData = reader.boolean();
    else reader.skip();
  }
  reader.leave(outer);
  return watch;
}

export function encodeReadMissedEventsResponse({ retainedFrom, events, cursor, failure }: ReadMissedEventsResponse): Uint8Array {
  const writer = new ByteWriter(events.reduce((bytes, event) => bytes + event.length + 8, 128));
  writer.integerField(ResponseField.retainedFrom, retainedFrom);
  for (const event of events) writer.presentBytesField(ResponseField.events, event);
  writer.bytesField(ResponseField.cursor, cursor);
  writer.stringField(ResponseField.failure, failure);
  return writer.take();
}

export function decodeReadMissedEventsResponse(bytes: Uint8Array): ReadMissedEventsResponse | null {
  const response = { retainedFrom: 0, cursor: EMPTY, failure: '' };
  const events: Uint8Array[] = [];
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === integerKey(ResponseField.retainedFrom)) response.retainedFrom = reader.unsigned();
    else if (reader.key === bytesKey(ResponseField.events)) events.push(reader.bytes());
    else if (reader.key === bytesKey(ResponseField.cursor)) response.cursor = reader.bytes();
    else if (reader.key === bytesKey(ResponseField.failure)) response.failure = reader.string();
    else reader.skip();
  }
  return reader.failed ? null : { ...response, events };
}
