import { ByteReader, ErrorCode, causeOf, encodeResponse } from '@grove/wire';
import type { Caller } from '../api';
import { mayHaveRemedy, withRemedy } from '../remedies';

export const TOO_MANY_STORED_RESPONSES =
  'the responses that clients have not acknowledged use too much memory; wait for responses before sending more writes';
export const THROTTLED_EARLIER = 'an earlier attempt of this write was throttled, so it was not applied; send it as a new write';
/** Admission has checked the size of the data, so this is the only cause of DATATOOLARGE when a write is applied. */
const MULTI_READS_TOO_LARGE = 'the reads of the multi return too much data; read large znodes in requests of their own';

/** Field numbers of `Answer`. A result follows these fields. */
const Field = { zxid: 2, message: 4, retryAfterMs: 5 } as const;

/** Encodes the fields of an `Answer` that has no result. */
export function failedResponse(zxid: number, code: number, message: string, retryAfterMs: number): Uint8Array {
  return encodeResponse({ zxid, code, message, retryAfterMs, cause: causeOf(message) });
}

/** Returns the tree's response to an operation, with the remedy if it failed. The tree's own bytes stay unchanged. */
export function explained(
  { code, answer }: { readonly code: number; readonly answer: Uint8Array },
  field: number,
  caller?: Caller,
): Uint8Array {
  if (code === ErrorCode.OK) return answer;
  const rejection = code === ErrorCode.NOAUTH ? caller?.certificateRejection : undefined;
  if (rejection === undefined && !(code === ErrorCode.DATATOOLARGE || mayHaveRemedy(code, field))) return answer;
  const reader = new ByteReader(answer);
  let zxid = 0;
  let message = code === ErrorCode.DATATOOLARGE ? MULTI_READS_TOO_LARGE : '';
  let resultStart = 0;
  while (reader.next() && reader.key >>> 3 <= Field.retryAfterMs) {
    if (reader.key >>> 3 === Field.zxid) zxid = reader.unsigned();
    else if (reader.key >>> 3 === Field.message) message = reader.string();
    else reader.skip();
    resultStart = reader.position;
  }
  const head = failedResponse(zxid, code, rejection ?? withRemedy(code, message, field), 0);
  const whole = new Uint8Array(head.length + answer.length - resultStart);
  whole.set(head);
  whole.set(answer.subarray(resultStart), head.length);
  return whole;
}
