import { ByteWriter } from '../encoding/byte-writer';

/** The first byte of a GetChildren page token. It is followed by four varints: a czxid, an ordinal within that zxid, and two row hints. */
export const CHILDREN_TOKEN_VERSION = 1;

/** Returns a page token that skips the children created after a zxid. Every released server accepts it. */
export function childrenTokenUpTo(zxid: number): Uint8Array {
  const writer = new ByteWriter(16);
  writer.byte(CHILDREN_TOKEN_VERSION);
  for (const field of [zxid + 1, 0, 0, 0]) writer.varint(field);
  return writer.take();
}
