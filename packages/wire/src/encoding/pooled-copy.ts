const SLAB_BYTES = 16 * 1024;
/** V8 keeps smaller typed arrays on its heap, where they are cheap. */
const POOLED_BYTES_MIN = 65;
const POOLED_BYTES_MAX = SLAB_BYTES / 8;

let slab = new ArrayBuffer(0);
let usedBytes = 0;

/**
 * Copies bytes that are needed only briefly. Small copies share a slab, because allocating an ArrayBuffer is
 * slow. A copy that is kept keeps its whole slab alive.
 */
export function pooledCopy(bytes: Uint8Array): Uint8Array {
  const { length } = bytes;
  if (length < POOLED_BYTES_MIN || length > POOLED_BYTES_MAX) return new Uint8Array(bytes);
  if (usedBytes + length > slab.byteLength) {
    slab = new ArrayBuffer(SLAB_BYTES);
    usedBytes = 0;
  }
  const copy = new Uint8Array(slab, usedBytes, length);
  usedBytes += length;
  copy.set(bytes);
  return copy;
}
