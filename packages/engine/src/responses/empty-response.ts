import { ByteReader, ByteWriter, readAnswer } from '@grove/wire';

const writer = new ByteWriter(32);

/** Encodes the fields of an `Answer` with an empty result. */
export function emptyResponse(zxid: number, field: number): Uint8Array {
  writer.integerField(2, zxid);
  writer.tag(field, 2);
  writer.varint(0);
  return writer.take();
}

/** Returns the zxid of an encoded `Answer`, or 0 if it has none. */
export function zxidOf(response: Uint8Array): number {
  const reader = new ByteReader(response);
  return reader.seek(2 << 3) ? reader.unsigned() : 0;
}

/** Returns the OperationField of an encoded `Answer`'s result, or 0 if it has none. */
export function resultFieldOf(response: Uint8Array): number {
  return readAnswer(response)?.resultField ?? 0;
}

/** Returns the message of an encoded error response. */
export function messageOf(response: Uint8Array): string {
  return readAnswer(response)?.message ?? '';
}
