import { decodeUtf8, encodeUtf8, type Lineage } from '@grove/wire';
import type { ClusterConfig, HardState, LogPosition } from '@grove/raft';
import { readUint64, viewOf, writeUint64 } from './bytes';
import { decodeConfig, encodeConfig } from './config-codec';
import { crc32c } from './crc32c';

/**
 * Encoding of the log's metadata records. Each record ends with a CRC32C, because RocksDB's own checksums do not protect a value while it
 * passes between RocksDB and the application. Decoders return null for an invalid record.
 */
export const CHECKSUM_BYTES = 4;

export function sealRecord(payload: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(payload.length + CHECKSUM_BYTES);
  bytes.set(payload);
  viewOf(bytes).setUint32(payload.length, crc32c(payload), true);
  return bytes;
}

/** Returns a view of the payload, or null if the checksum does not match. */
export function openRecord(bytes: Uint8Array): Uint8Array | null {
  const length = bytes.length - CHECKSUM_BYTES;
  if (length < 0 || crc32c(bytes, 0, length) !== viewOf(bytes).getUint32(length, true)) return null;
  return bytes.subarray(0, length);
}

function fixed(length: number, fill: (view: DataView) => void): Uint8Array {
  const bytes = new Uint8Array(length);
  fill(viewOf(bytes));
  return sealRecord(bytes);
}

function openFixed(bytes: Uint8Array, length: number): DataView | null {
  const payload = openRecord(bytes);
  return payload !== null && payload.length === length ? viewOf(payload) : null;
}

/** The identity of a data directory. */
export interface DataDirectoryIdentity {
  readonly incarnation: string;
  readonly clusterName: string;
  /** True if the data directory was reformatted after losing its term. The replica may join a cluster but never bootstrap one. */
  readonly replaced: boolean;
  /** The highest feature level recorded in the log, initially 1. */
  readonly level: number;
}

/**
 * A data directory's format version equals its feature level, so a release that does not support that level refuses the directory before
 * reading any log block.
 */
const FORMAT_VERSION_MIN = 1;

/**
 * Encodes the identity as: format version (4 bytes), `replaced` flag (1), length of the incarnation (1), incarnation (the ID of the data
 * directory), cluster name.
 */
export function encodeIdentity(identity: DataDirectoryIdentity): Uint8Array {
  const incarnation = encodeUtf8(identity.incarnation);
  const clusterName = encodeUtf8(identity.clusterName);
  if (incarnation.length > 0xff)
    throw new RangeError(`the incarnation (data directory ID) is too long: ${incarnation.length} bytes (the maximum is 255)`);
  const bytes = new Uint8Array(6 + incarnation.length + clusterName.length);
  viewOf(bytes).setUint32(0, identity.level, true);
  bytes[4] = identity.replaced ? 1 : 0;
  bytes[5] = incarnation.length;
  bytes.set(incarnation, 6);
  bytes.set(clusterName, 6 + incarnation.length);
  return sealRecord(bytes);
}

/**
 * Decodes an identity record. Returns null if the record is corrupted, and `foreignVersion` if its format version is unsupported. The two
 * cases are distinct because a data directory with an unsupported format version must not be reformatted.
 */
export function decodeIdentity(bytes: Uint8Array, levelMax: number): DataDirectoryIdentity | { readonly foreignVersion: number } | null {
  const payload = openRecord(bytes);
  if (payload === null || payload.length < 6) return null;
  const level = viewOf(payload).getUint32(0, true);
  if (level < FORMAT_VERSION_MIN || level > Math.max(levelMax, FORMAT_VERSION_MIN)) return { foreignVersion: level };
  const end = 6 + (payload[5] ?? 0);
  const incarnation = end <= payload.length ? decodeUtf8(payload.subarray(6, end)) : null;
  const clusterName = decodeUtf8(payload.subarray(end));
  return incarnation === null || clusterName === null ? null : { incarnation, clusterName, replaced: payload[4] === 1, level };
}

export function encodeHardState(state: HardState): Uint8Array {
  return fixed(12, (view) => {
    writeUint64(view, 0, state.term);
    view.setUint32(8, state.votedFor ?? 0, true);
  });
}

export function decodeHardState(bytes: Uint8Array): HardState | null {
  const view = openFixed(bytes, 12);
  if (view === null) return null;
  const votedFor = view.getUint32(8, true);
  return { term: readUint64(view, 0), votedFor: votedFor === 0 ? null : votedFor };
}

/**
 * The log's start position and the number of times the log has been truncated (`cuts`). The end of the log recorded in the tail marker file
 * is valid only if the file has the same truncation count.
 */
export interface LogBase {
  readonly start: LogPosition;
  readonly cuts: number;
}

export function encodeLogBase(base: LogBase): Uint8Array {
  return fixed(28, (view) => {
    writeUint64(view, 0, base.start.index);
    writeUint64(view, 8, base.start.term);
    view.setUint32(16, base.start.chain, true);
    writeUint64(view, 20, base.cuts);
  });
}

export function decodeLogBase(bytes: Uint8Array): LogBase | null {
  const view = openFixed(bytes, 28);
  if (view === null) return null;
  return { start: { index: readUint64(view, 0), term: readUint64(view, 8), chain: view.getUint32(16, true) }, cuts: readUint64(view, 20) };
}

export function encodeCounter(value: number): Uint8Array {
  return fixed(8, (view) => writeUint64(view, 0, value));
}

export function decodeCounter(bytes: Uint8Array): number | null {
  const view = openFixed(bytes, 8);
  return view === null ? null : readUint64(view, 0);
}

export function encodeConfigRecord(config: ClusterConfig): Uint8Array {
  return sealRecord(encodeConfig(config));
}

export function decodeConfigRecord(bytes: Uint8Array): ClusterConfig | null {
  const payload = openRecord(bytes);
  return payload === null ? null : decodeConfig(payload);
}

/** What the replica that bootstrapped the cluster decided. The first leader writes it to the log. */
export interface BootstrapDecision {
  readonly featureLevel: number;
  /** If true, the cluster has a closed access policy from its first entry. */
  readonly isClosed: boolean;
}

export function encodeBootstrapDecision({ featureLevel, isClosed }: BootstrapDecision): Uint8Array {
  return fixed(5, (view) => {
    view.setUint32(0, featureLevel, true);
    view.setUint8(4, Number(isClosed));
  });
}

export function decodeBootstrapDecision(bytes: Uint8Array): BootstrapDecision | null {
  const view = openFixed(bytes, 5);
  return view === null ? null : { featureLevel: view.getUint32(0, true), isClosed: view.getUint8(4) !== 0 };
}

/**
 * Encodes the current and earlier cluster IDs as delimited text. No escaping is needed, because cluster IDs never contain commas or
 * newlines.
 */
export function encodeLineage({ id, earlierIds }: Lineage): Uint8Array {
  return encodeText(`${id}\n${earlierIds.join(',')}`);
}

export function decodeLineage(bytes: Uint8Array): Lineage | null {
  const [id, earlier] = decodeText(bytes)?.split('\n') ?? [];
  return id === undefined || earlier === undefined ? null : { id, earlierIds: earlier.split(',') };
}

export function encodeText(text: string): Uint8Array {
  return sealRecord(encodeUtf8(text));
}

export function decodeText(bytes: Uint8Array): string | null {
  const payload = openRecord(bytes);
  return payload === null ? null : decodeUtf8(payload);
}
