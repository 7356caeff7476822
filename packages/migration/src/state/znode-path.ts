/** Conversions of stored paths, which are UTF-8 and empty for the root. */

import { decodeUtf8 } from '@grove/wire';

const SLASH = 0x2f;

export function storedPath(path: string): Uint8Array {
  return Buffer.from(path === '/' ? '' : path);
}

export function pathText(path: Uint8Array): string {
  return path.length === 0 ? '/' : (decodeUtf8(path) ?? bufferOf(path).toString());
}

export function parentOf(path: Uint8Array): Uint8Array {
  return path.subarray(0, Math.max(0, path.lastIndexOf(SLASH)));
}

/** Returns a string that identifies the bytes in a Map. */
export function keyOf(bytes: Uint8Array): string {
  return bufferOf(bytes).toString('latin1');
}

export function bytesOfKey(key: string): Uint8Array {
  return Buffer.from(key, 'latin1');
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
