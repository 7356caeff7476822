import type { EventDetails } from '@grove/wire';

/**
 * The size of Node's buffer pool. A small copy is allocated from the pool and can keep this many bytes alive, so copying data out of a
 * buffer smaller than this saves no memory.
 */
export const RETAINED_BYTES_MIN = 8 * 1024;

/** Returns true if the view keeps alive a large buffer that is at least twice as long as the view. */
export function isSmallView(bytes: Uint8Array): boolean {
  const heldBytes = bytes.buffer.byteLength;
  return heldBytes > RETAINED_BYTES_MIN && bytes.length * 2 <= heldBytes;
}

/**
 * Copies a small view so that it does not keep the whole received message alive. The copy has the same class as the input. Buffer's `slice`
 * is not used, because it returns a view instead of a copy.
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
