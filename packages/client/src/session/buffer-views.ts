import type { EventDetails } from '@grove/wire';

/** The size of Node's buffer pool. Even a copy can keep this many bytes alive, so copying out of a smaller buffer saves nothing. */
export const RETAINED_BYTES_MIN = 8 * 1024;

/** Returns true if the view keeps alive a large buffer that is at least twice as long as the view. */
export function isSmallView(bytes: Uint8Array): boolean {
  const heldBytes = bytes.buffer.byteLength;
  return heldBytes > RETAINED_BYTES_MIN && bytes.length * 2 <= heldBytes;
}

/** Copies a small view so that it does not retain its message. Preserves the class, but avoids Buffer's `slice`, which returns a view. */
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
