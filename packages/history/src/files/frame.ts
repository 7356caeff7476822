import { crc32 } from 'node:zlib';

/**
 * The unit of all history files: CRC-32 of the rest (4 bytes), total length (4), format version (4), type (4), numeric fields (8 each) and a
 * payload. A frame's length is a multiple of 8, so that columns can be read in place. Numbers are in the machine's byte order.
 */

const FORMAT_VERSION = 1;
export const FRAME_HEAD_BYTES = 16;
export const FrameType = { batch: 1, summary: 2, base: 3, state: 4 } as const;

export interface Frame {
  readonly type: number;
  /** The whole frame, at an offset that is a multiple of 8. */
  readonly bytes: Uint8Array;
}

export function frameBytes(fields: number, payloadBytes = 0): number {
  return FRAME_HEAD_BYTES + 8 * fields + Math.ceil(payloadBytes / 8) * 8;
}

/** Encodes a frame. `fill` writes the payload, which begins at `offset`. */
export function encodeFrame(
  type: number,
  fields: readonly number[],
  payloadBytes = 0,
  fill?: (frame: Uint8Array, offset: number) => void,
): Uint8Array {
  const frame = new Uint8Array(frameBytes(fields.length, payloadBytes));
  const head = new Uint32Array(frame.buffer, 0, 4);
  head.set([0, frame.length, FORMAT_VERSION, type]);
  new Float64Array(frame.buffer, FRAME_HEAD_BYTES, fields.length).set(fields);
  fill?.(frame, frameBytes(fields.length));
  head[0] = crc32(frame.subarray(4));
  return frame;
}

/** Returns the frame at `offset`, or null if it is incomplete, corrupted or in another format. `isVerified` skips the checksum. */
export function frameAt(bytes: Uint8Array, offset: number, isVerified = false): Frame | null {
  if (offset + FRAME_HEAD_BYTES > bytes.length) return null;
  const head = new Uint32Array(bytes.buffer, bytes.byteOffset + offset, 4);
  const length = head[1] ?? 0;
  if (head[2] !== FORMAT_VERSION || length < FRAME_HEAD_BYTES || length % 8 !== 0 || offset + length > bytes.length) return null;
  if (!isVerified && head[0] !== crc32(bytes.subarray(offset + 4, offset + length))) return null;
  return { type: head[3] ?? 0, bytes: bytes.subarray(offset, offset + length) };
}

/** Returns the first fields of a frame under the given names. */
export function fieldsOf<Name extends string>({ bytes }: Frame, names: readonly Name[]): Record<Name, number> {
  const values = new Float64Array(bytes.buffer, bytes.byteOffset + FRAME_HEAD_BYTES, names.length);
  const fields = {} as Record<Name, number>;
  for (const [index, name] of names.entries()) fields[name] = values[index] ?? 0;
  return fields;
}
