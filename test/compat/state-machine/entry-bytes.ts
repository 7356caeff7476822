import { ByteReader, ByteWriter, encodeOperation, type Operation } from '@grove/wire';

/**
 * A log entry that the current version may write. This file encodes entries directly with the field numbers of
 * proto/grove/peer/v1/log.proto, so that the test does not depend on names in the product code.
 */
export interface LoggedEntry {
  readonly kind: number;
  readonly operation: Uint8Array;
  readonly sessionId?: number;
  readonly generation?: number;
  readonly sequence?: number;
  readonly acknowledgedSequence?: number;
  readonly refusalCode?: number;
  readonly requestId?: Uint8Array;
  readonly caller?: readonly string[];
  readonly quotaWarnsOnly?: boolean;
  readonly lockSessionId?: number;
  readonly responseBytesMax?: number;
}

export interface LoggedOrigin {
  readonly replica: number;
  readonly epoch: number;
  readonly number: number;
  /** Takes effect from feature level 5. */
  readonly firstUncheckedZxid?: number;
}

/** Encodes the body of a block (a batch of log entries) that contains a single entry. */
export function encodeBlock(timeMs: number, origin: LoggedOrigin, entry: LoggedEntry, clockOffsetMs: number | null = null): Uint8Array {
  const writer = new ByteWriter(256);
  if (clockOffsetMs !== null) writer.integerField(3, clockOffsetMs, true);
  writer.integerField(1, timeMs);
  const group = writer.beginMessage(2);
  writer.integerField(1, origin.replica);
  writer.integerField(2, origin.epoch);
  writer.integerField(3, origin.number);
  writer.integerField(4, 1);
  writer.integerField(6, origin.firstUncheckedZxid ?? 0);
  const message = writer.beginMessage(5);
  writer.integerField(1, entry.kind);
  writer.integerField(2, entry.sessionId ?? 0);
  writer.integerField(3, entry.generation ?? 0);
  writer.integerField(4, entry.sequence ?? 0);
  writer.integerField(5, entry.acknowledgedSequence ?? 0);
  if (entry.requestId !== undefined) writer.presentBytesField(7, entry.requestId);
  writer.presentBytesField(8, entry.operation);
  writer.zigzagField(9, entry.refusalCode ?? 0);
  for (const identity of entry.caller ?? []) writer.stringField(10, identity, true);
  writer.booleanField(11, entry.quotaWarnsOnly ?? false);
  writer.integerField(12, entry.lockSessionId ?? 0);
  writer.integerField(13, entry.responseBytesMax ?? 0);
  writer.endMessage(message);
  writer.endMessage(group);
  return writer.take();
}

/**
 * The locations of create and setData messages in an encoded operation, both standalone and within a multi. Each item has the path of field
 * numbers that leads to such a message, and the number of that message's `no_data` field.
 */
const NO_DATA: readonly (readonly [path: readonly number[], field: number])[] = [
  [[16], 8],
  [[18], 4],
  [[19, 1, 1], 8],
  [[19, 1, 3], 4],
];

/** Encodes the operation with `no_data` set on every create and setData. */
export function encodeWithNoData(operation: Operation): Uint8Array {
  return NO_DATA.reduce<Uint8Array>(
    (bytes, [path, field]) => appendTo(bytes, path, Uint8Array.of(field << 3, 1)),
    encodeOperation(operation),
  );
}

/** Appends `more` to each nested message at the given path of field numbers. */
export function appendTo(message: Uint8Array, [field = 0, ...nestedFields]: readonly number[], more: Uint8Array): Uint8Array {
  const reader = new ByteReader(message);
  const writer = new ByteWriter(message.length + 64);
  while (reader.next()) {
    if (reader.key === ((field << 3) | 2)) {
      const value = reader.bytes();
      writer.presentBytesField(field, nestedFields.length > 0 ? appendTo(value, nestedFields, more) : Buffer.concat([value, more]));
    } else {
      reader.skip();
      writer.append(message, reader.keyStart, reader.position);
    }
  }
  return writer.take();
}

/** The field of a response that holds the error message. */
const MESSAGE_FIELD = 4;

/** Replaces the error message of an encoded response with a placeholder, because its wording may change from feature level 6. */
export function withoutWording(response: Uint8Array): Uint8Array {
  const reader = new ByteReader(response);
  while (reader.next()) {
    const isMessage = reader.key === ((MESSAGE_FIELD << 3) | 2);
    reader.skip();
    if (isMessage)
      return Buffer.concat([response.subarray(0, reader.keyStart), Buffer.from('MESSAGE'), response.subarray(reader.position)]);
  }
  return response;
}
