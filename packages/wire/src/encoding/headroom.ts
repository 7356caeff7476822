/**
 * Lets each layer put its header in front of a large payload without copying the payload. The payload is allocated with unused bytes before
 * it. Only the first caller gets those bytes, so a header is never overwritten.
 */

/** Enough for the headers of a log block and of an append message together. */
export const HEADROOM_BYTES = 128;
/** Copying a smaller payload is cheaper than tracking its headroom. */
export const HEADROOM_PAYLOAD_BYTES_MIN = 8 * 1024;

/** The views whose buffer is unused before their first byte. */
const unclaimed = new WeakSet<Uint8Array>();

/** Returns `bytes` from `start` on. The caller gives up everything before that position in the underlying buffer. */
export function afterHeadroom(bytes: Uint8Array, start: number): Uint8Array {
  const payload = bytes.subarray(start);
  unclaimed.add(payload);
  return payload;
}

/** Returns a view of `length` unspecified bytes followed by `payload`, or null if the payload has to be copied instead. */
export function claimHeadroom(payload: Uint8Array, length: number): Uint8Array | null {
  if (payload.length < HEADROOM_PAYLOAD_BYTES_MIN || payload.byteOffset < length || !unclaimed.delete(payload)) return null;
  const extended = new Uint8Array(payload.buffer, payload.byteOffset - length, length + payload.length);
  unclaimed.add(extended);
  return extended;
}
