import type { EventDetails } from '@grove/wire';

/** The size of Node's buffer pool. Even a copy can retain this much memory. */
export const HELD_BYTES_MIN = 8 * 1024;

/** Returns true for a view that retains a large buffer of at least twice its own length. */
export function isSmallPart(bytes: Uint8Array): boolean {
  const heldBytes = bytes.buffer.byteLength;
  return heldBytes > HELD_BYTES_MIN && bytes.length * 2 <= heldBytes;
}

/** Copies a small view so that it does not retain its message. Preserves the class, but avoids Buffer's `slice`, which returns a view. */
export function own(bytes: Uint8Array): Uint8Array {
  return isSmallPart(bytes) ? Uint8Array.prototype.slice.call(bytes) : bytes;
}

/** Detaches an event's byte fields from their message, in place, so that a listener can retain the event. */
export function ownEvent(event: { -readonly [K in keyof EventDetails]: EventDetails[K] }): void {
  if (event.cursor !== undefined) event.cursor = own(event.cursor);
  if (event.data !== undefined) event.data = own(event.data);
  if (event.previousData !== undefined) event.previousData = own(event.previousData);
}
