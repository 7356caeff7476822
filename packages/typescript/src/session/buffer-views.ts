import type { EventDetails } from '@grove/wire';

/**
 * The size of Node's buffer pool. A small copy is allocated from the pool and can keep the entire pool alive. Copying data out of a buffer
 * that is smaller than the pool therefore saves no memory.
 */
export const RETAINED_BYTES_MIN = 8 * 1024;

/** Returns true if the view's underlying buffer is larger than `RETAINED_BYTES_MIN` and at least twice the size of the view. */
export function isSmallView(bytes: Uint8Array): boolean {
  const heldBytes = bytes.buffer.byteLength;
  return heldBytes > RETAINED_BYTES_MIN && bytes.length * 2 <= heldBytes;
}

/**
 * Copies a small view (see `isSmallView`) so that it does not keep the whole received message alive. Other views are returned unchanged.
 * The copy has the same class as the input. Buffer's `slice` is not used, because it returns a view instead of a copy.
 */
export function detachView(bytes: Uint8Array): Uint8Array {
  return isSmallView(bytes) ? Uint8Array.prototype.slice.call(bytes) : bytes;
}

/** An ArrayBuffer takes more memory than a value of this size, so such values share a slab. A value that is kept retains its slab. */
const SLAB_VALUE_BYTES_MAX = 64;
const SLAB_BYTES = 512;

let slab: Uint8Array = new Uint8Array(0);
let usedBytes = 0;

/** Like `detachView`, but copies a very small value into a slab. */
function detachValue(bytes: Uint8Array): Uint8Array {
  const { length } = bytes;
  if (length === 0 || length > SLAB_VALUE_BYTES_MAX || !isSmallView(bytes)) return detachView(bytes);
  if (usedBytes + length > slab.length || slab.constructor !== bytes.constructor) {
    slab = new Uint8Array(SLAB_BYTES);
    // The copy of a Buffer must be a Buffer.
    Reflect.setPrototypeOf(slab, Reflect.getPrototypeOf(bytes));
    usedBytes = 0;
  }
  slab.set(bytes, usedBytes);
  usedBytes += length;
  return slab.subarray(usedBytes - length, usedBytes);
}

/**
 * Copies an event's byte fields out of the received message, in place, so that a listener can keep the event without keeping the message
 * alive.
 */
export function detachEvent(event: { -readonly [K in keyof EventDetails]: EventDetails[K] }): void {
  if (event.cursor !== undefined) event.cursor = detachView(event.cursor);
  if (event.data !== undefined) event.data = detachValue(event.data);
  if (event.previousData !== undefined) event.previousData = detachValue(event.previousData);
}
