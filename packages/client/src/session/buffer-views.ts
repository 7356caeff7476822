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

/**
 * Copies an event's byte fields out of the received message, in place, so that a listener can keep the event without keeping the message
 * alive.
 */
export function detachEvent(event: { -readonly [K in keyof EventDetails]: EventDetails[K] }): void {
  if (event.cursor !== undefined) event.cursor = detachView(event.cursor);
  if (event.data !== undefined) event.data = detachView(event.data);
  if (event.previousData !== undefined) event.previousData = detachView(event.previousData);
}
