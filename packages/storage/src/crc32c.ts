/// <reference types="node" />
import { crc32c as nativeCrc32c } from 'node:zlib';

// Node.js has this function from 26.14, but @types/node does not declare it.
declare module 'node:zlib' {
  function crc32c(data: Uint8Array, value?: number): number;
}

/** Returns the CRC32C of data[start, end) as an unsigned 32-bit integer. To checksum data in pieces, pass the previous result as `seed`. */
export function crc32c(data: Uint8Array, start = 0, end = data.length, seed = 0): number {
  return nativeCrc32c(data.subarray(start, end), seed);
}
