/** Keys in the log store: `m/` plus a name for metadata records, and `b` plus the first index (8 bytes, big-endian) for blocks. */

function named(name: string): Uint8Array {
  return Uint8Array.from(`m/${name}`, (character) => character.charCodeAt(0));
}

export const LogKey = {
  identity: named('identity'),
  hardState: named('hard-state'),
  base: named('base'),
  bootCounter: named('boots'),
  initialConfig: named('initial-config'),
  bootstrap: named('bootstrap'),
  startConfig: named('start-config'),
  damage: named('damage'),
  journal: named('journal'),
  lineage: named('lineage'),
  committed: named('committed'),
  purged: named('purged'),
  segments: named('stretches'),
} as const;

const BLOCK_PREFIX = 0x62;

export const RECORDS_START = Uint8Array.of(0x6d);
export const RECORDS_END = Uint8Array.of(0x6e);
export const BLOCKS_START = Uint8Array.of(BLOCK_PREFIX);
export const BLOCKS_END = Uint8Array.of(BLOCK_PREFIX + 1);
export const ALL_START = new Uint8Array(0);
export const ALL_END = Uint8Array.of(0xff);

export function blockKey(firstIndex: number): Uint8Array {
  const key = new Uint8Array(9);
  const view = new DataView(key.buffer);
  key[0] = BLOCK_PREFIX;
  view.setUint32(1, Math.floor(firstIndex / 0x100000000));
  view.setUint32(5, firstIndex >>> 0);
  return key;
}

/** Returns the first index encoded in a block key, or null if `key` is not a block key. */
export function firstIndexOf(key: Uint8Array): number | null {
  if (key.length !== 9 || key[0] !== BLOCK_PREFIX) return null;
  const view = new DataView(key.buffer, key.byteOffset, key.byteLength);
  const index = view.getUint32(1) * 0x100000000 + view.getUint32(5);
  return Number.isSafeInteger(index) ? index : null;
}

export function sameKey(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, i) => byte === b[i]);
}

export function isBefore(a: Uint8Array, b: Uint8Array): boolean {
  const at = a.findIndex((byte, i) => byte !== b[i]);
  return at < 0 ? a.length < b.length : (a[at] ?? 0) < (b[at] ?? -1);
}
