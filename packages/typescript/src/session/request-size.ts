import { encodeOperation } from '@grove/wire';

/** The frame limit until the replica has reported its own. */
const DEFAULT_FRAME_BYTES_MAX = 4 * 1024 * 1024;
/** Space in a frame for the fields around one operation. */
const ENVELOPE_BYTES = 1024;

/** Returns the maximum size of an encoded operation. A larger operation must not be sent, because the replica would close the stream. */
export function operationBytesMax(frameBytesMax = DEFAULT_FRAME_BYTES_MAX): number {
  return frameBytesMax - ENVELOPE_BYTES;
}

export function describeTooLarge(byteLength: number, bytesMax: number): string {
  return `the request is ${byteLength} bytes, which exceeds the limit of ${bytesMax} bytes; send less data, or raise --data-max-bytes`;
}

/**
 * Replaces a write that was sent to one replica and is too large for the next. If the write was applied, the replica returns its stored
 * response, because the sequence number is the same. Otherwise this operation consumes the sequence number and fails with BADARGUMENTS.
 */
export const PLACEHOLDER_WRITE = encodeOperation({ type: 'setData', path: '', data: new Uint8Array(0), version: null });
