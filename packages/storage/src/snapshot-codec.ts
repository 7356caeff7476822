import { decodeUtf8, encodeUtf8 } from '@grove/wire';
import type { SnapshotMeta } from '@grove/raft';
import { readUint64, viewOf, writeUint64 } from './bytes';
import { decodeConfig, encodeConfig } from './config-codec';
import { crc32c } from './crc32c';
import { CHECKSUM_BYTES, openRecord, sealRecord } from './record-codec';

/** A snapshot that is complete on disk. */
export interface SnapshotInfo {
  readonly meta: SnapshotMeta;
  /** Checksum of the replicated state at `meta.index`, verified when the snapshot is loaded. */
  readonly digest: string;
  readonly chunks: number;
  /** Total stored size of the chunks, in bytes. */
  readonly bytes: number;
}

/**
 * Encodes a snapshot chunk for storage and transfer: last index (8 bytes), chunk number (4), digest length (1), digest, payload, CRC32C of
 * all preceding bytes (4). The header prevents chunks of different snapshots from being mixed. Every chunk includes the digest (the
 * checksum of the whole state), because no other part of a transfer carries the digest.
 */
export function sealChunk(lastIndex: number, chunk: number, digest: string, payload: Uint8Array): Uint8Array {
  const sealer = new ChunkSealer(lastIndex, digest, payload.length);
  sealer.begin(chunk);
  sealer.append(payload);
  return sealer.seal();
}

const CHUNK_HEAD_BYTES = 13;

/** Encodes the chunks of one snapshot in a reused buffer, computing each checksum incrementally as data is appended. */
export class ChunkSealer {
  private readonly digest: Uint8Array;
  private bytes: Uint8Array;
  private length = 0;
  private checksum = 0;

  constructor(
    private readonly lastIndex: number,
    digest: string,
    payloadBytes: number,
  ) {
    this.digest = encodeUtf8(digest);
    if (this.digest.length > 0xff)
      throw new RangeError(`the snapshot's state digest is too long: ${this.digest.length} bytes (the maximum is 255)`);
    this.bytes = new Uint8Array(CHUNK_HEAD_BYTES + this.digest.length + payloadBytes + CHECKSUM_BYTES);
  }

  /** Payload bytes appended to the current chunk. */
  get payloadBytes(): number {
    return Math.max(0, this.length - CHUNK_HEAD_BYTES - this.digest.length);
  }

  /** Starts a new chunk. Invalidates the previous result of `seal`. */
  begin(chunk: number): void {
    const view = viewOf(this.bytes);
    writeUint64(view, 0, this.lastIndex);
    view.setUint32(8, chunk, true);
    this.bytes[12] = this.digest.length;
    this.bytes.set(this.digest, CHUNK_HEAD_BYTES);
    this.length = CHUNK_HEAD_BYTES + this.digest.length;
    this.checksum = crc32c(this.bytes, 0, this.length);
  }

  append(piece: Uint8Array): void {
    const end = this.length + piece.length;
    if (end + CHECKSUM_BYTES > this.bytes.length) {
      const larger = new Uint8Array(Math.max(end + CHECKSUM_BYTES, this.bytes.length * 2));
      larger.set(this.bytes.subarray(0, this.length));
      this.bytes = larger;
    }
    this.bytes.set(piece, this.length);
    this.checksum = crc32c(piece, 0, piece.length, this.checksum);
    this.length = end;
  }

  /** Returns a view of the finished chunk, valid until the next `begin`. */
  seal(): Uint8Array {
    viewOf(this.bytes).setUint32(this.length, this.checksum, true);
    return this.bytes.subarray(0, this.length + CHECKSUM_BYTES);
  }
}

export type OpenedChunk =
  | { readonly ok: true; /** A view into the stored bytes, not a copy. */ readonly payload: Uint8Array; readonly digest: string }
  | { readonly ok: false; readonly reason: string };

/** Verifies the checksum and checks that the bytes are the given chunk of the given snapshot. */
export function openChunk(stored: Uint8Array, lastIndex: number, chunk: number): OpenedChunk {
  const record = openRecord(stored);
  if (record === null || record.length < CHUNK_HEAD_BYTES) return { ok: false, reason: `checksum mismatch in chunk ${chunk}` };
  const view = viewOf(record);
  const found = { lastIndex: readUint64(view, 0), chunk: view.getUint32(8, true) };
  if (found.lastIndex !== lastIndex || found.chunk !== chunk) {
    return {
      ok: false,
      reason: `found chunk ${found.chunk} of snapshot ${found.lastIndex}, expected chunk ${chunk} of snapshot ${lastIndex}`,
    };
  }
  const end = CHUNK_HEAD_BYTES + (record[12] ?? 0);
  const digest = end <= record.length ? decodeUtf8(record.subarray(CHUNK_HEAD_BYTES, end)) : null;
  return digest === null
    ? { ok: false, reason: `snapshot chunk ${chunk} does not contain a valid state digest` }
    : { ok: true, payload: record.subarray(end), digest };
}

/**
 * Encodes a snapshot's metadata as: index (8 bytes), term (8), chained log checksum (4), chunk count (4), total size (8), digest length
 * (1), state digest, configuration, record checksum (4).
 */
export function encodeSnapshotInfo(info: SnapshotInfo): Uint8Array {
  const digest = encodeUtf8(info.digest);
  const config = encodeConfig(info.meta.config);
  const bytes = new Uint8Array(33 + digest.length + config.length);
  const view = viewOf(bytes);
  writeUint64(view, 0, info.meta.index);
  writeUint64(view, 8, info.meta.term);
  view.setUint32(16, info.meta.chain, true);
  view.setUint32(20, info.chunks, true);
  writeUint64(view, 24, info.bytes);
  bytes[32] = digest.length;
  bytes.set(digest, 33);
  bytes.set(config, 33 + digest.length);
  return sealRecord(bytes);
}

export function decodeSnapshotInfo(stored: Uint8Array): SnapshotInfo | null {
  const record = openRecord(stored);
  if (record === null || record.length < 33) return null;
  const view = viewOf(record);
  const end = 33 + (record[32] ?? 0);
  if (end > record.length) return null;
  const digest = decodeUtf8(record.subarray(33, end));
  const config = decodeConfig(record.subarray(end));
  if (digest === null || config === null) return null;
  return {
    meta: { index: readUint64(view, 0), term: readUint64(view, 8), chain: view.getUint32(16, true), config },
    digest,
    chunks: view.getUint32(20, true),
    bytes: readUint64(view, 24),
  };
}
