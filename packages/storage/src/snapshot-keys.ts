/**
 * Keys in the snapshot store. A snapshot's name consists of its last index and its source. The source is needed because a received snapshot
 * and a local snapshot at the same index have different chunk boundaries.
 * - `m` + name: metadata. Written last; the snapshot exists only if this key does.
 * - `c` + name + chunk number: a chunk.
 * - `g` + name: garbage marker. Set before the first chunk is written, and again before the metadata is deleted.
 * - `r` + name: an incoming transfer in progress.
 * - `v` + name: the provenance. Written and deleted together with the metadata, and rewritten if it changes.
 */
export type SnapshotSource = 'own' | 'received';

export interface SnapshotName {
  readonly lastIndex: number;
  readonly source: SnapshotSource;
}

const NAME_BYTES = 9;
const META = 0x6d;
const CHUNK = 0x63;
const GARBAGE = 0x67;
const TRANSFER = 0x72;
const PROVENANCE = 0x76;

function key(prefix: number, name: SnapshotName, extraBytes: number): Uint8Array {
  const bytes = new Uint8Array(1 + NAME_BYTES + extraBytes);
  const view = new DataView(bytes.buffer);
  bytes[0] = prefix;
  view.setUint32(1, Math.floor(name.lastIndex / 0x100000000));
  view.setUint32(5, name.lastIndex >>> 0);
  bytes[9] = name.source === 'own' ? 0 : 1;
  return bytes;
}

export function metaKey(name: SnapshotName): Uint8Array {
  return key(META, name, 0);
}

export function garbageKey(name: SnapshotName): Uint8Array {
  return key(GARBAGE, name, 0);
}

export function transferKey(name: SnapshotName): Uint8Array {
  return key(TRANSFER, name, 0);
}

export function provenanceKey(name: SnapshotName): Uint8Array {
  return key(PROVENANCE, name, 0);
}

export function chunkKey(name: SnapshotName, chunk: number): Uint8Array {
  const bytes = key(CHUNK, name, 4);
  new DataView(bytes.buffer).setUint32(1 + NAME_BYTES, chunk);
  return bytes;
}

/** Returns the exclusive upper bound of a snapshot's chunk keys. */
export function chunksEnd(name: SnapshotName): Uint8Array {
  const bytes = key(CHUNK, name, 5);
  bytes.fill(0xff, 1 + NAME_BYTES);
  return bytes;
}

/** Decodes the name from a key that consists of a prefix and a name. Returns null for any other key. */
export function nameOf(bytes: Uint8Array): SnapshotName | null {
  if (bytes.length !== 1 + NAME_BYTES) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const lastIndex = view.getUint32(1) * 0x100000000 + view.getUint32(5);
  return Number.isSafeInteger(lastIndex) ? { lastIndex, source: bytes[9] === 0 ? 'own' : 'received' } : null;
}

export const METAS_START = Uint8Array.of(META);
export const METAS_END = Uint8Array.of(META + 1);
export const GARBAGE_START = Uint8Array.of(GARBAGE);
export const GARBAGE_END = Uint8Array.of(GARBAGE + 1);
export const TRANSFERS_START = Uint8Array.of(TRANSFER);
export const TRANSFERS_END = Uint8Array.of(TRANSFER + 1);
export const PROVENANCES_START = Uint8Array.of(PROVENANCE);
export const PROVENANCES_END = Uint8Array.of(PROVENANCE + 1);
