import { FrameType, encodeFrame, fieldsOf, frameAt, frameBytes } from './frame';

/**
 * A base file is a header frame followed by the snapshot's chunks. Each chunk has a length prefix, and the checksum that the snapshot store
 * gave it. The file gets its name only after it is complete and durable.
 */

export interface BaseHeader {
  readonly zxid: number;
  readonly chain: number;
  /** The tree's time, which is 0 in a new cluster. */
  readonly timeMs: number;
  /** The replica's wall clock and its accumulated running time when the copy began. */
  readonly wallMs: number;
  readonly uptimeMs: number;
  readonly chunks: number;
}

const FIELDS = ['zxid', 'chain', 'timeMs', 'wallMs', 'uptimeMs', 'chunks'] as const;
export const BASE_HEADER_BYTES = frameBytes(FIELDS.length);
export const CHUNK_PREFIX_BYTES = 4;

export function encodeBaseHeader(header: BaseHeader): Uint8Array {
  return encodeFrame(
    FrameType.base,
    FIELDS.map((name) => header[name]),
  );
}

/** Returns null unless `bytes` is an intact header. */
export function decodeBaseHeader(bytes: Uint8Array): BaseHeader | null {
  const frame = frameAt(bytes, 0);
  return frame?.type === FrameType.base ? fieldsOf(frame, FIELDS) : null;
}

export function encodeChunkPrefix(chunkBytes: number): Uint8Array {
  return new Uint8Array(Uint32Array.of(chunkBytes).buffer);
}

export function decodeChunkPrefix(prefix: Uint8Array): number {
  return prefix.length < CHUNK_PREFIX_BYTES ? 0 : (new Uint32Array(prefix.buffer, prefix.byteOffset, 1)[0] ?? 0);
}
