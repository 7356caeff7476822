import { randomBytes } from 'node:crypto';

const MARKER = Buffer.from('time');
const TIME_BYTES = 6;
const RANDOM_BYTES = 6;

/** Returns the time on the monotonic clock that all processes of this machine share. */
function nowMs(): number {
  return Number(process.hrtime.bigint() / 1_000_000n);
}

/** Returns a request ID that includes its creation time, so that `short-retention.cjs` can tell how long an attempt was delayed. */
export function newTimedRequestId(): Buffer {
  const time = Buffer.alloc(TIME_BYTES);
  time.writeUIntBE(nowMs(), 0, TIME_BYTES);
  return Buffer.concat([MARKER, time, randomBytes(RANDOM_BYTES)]);
}

/** Returns the time since `newTimedRequestId` created the ID, or null for any other ID. */
export function requestIdAgeMs(requestId: Uint8Array | undefined): number | null {
  const id = Buffer.from(requestId ?? []);
  return id.subarray(0, MARKER.length).equals(MARKER) ? nowMs() - id.readUIntBE(MARKER.length, TIME_BYTES) : null;
}
