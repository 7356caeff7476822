import { ByteReader } from '../encoding/byte-reader';
import { OperationField } from './operation-table';
import { decodeResult, newAnswerView, readAnswer } from './result';
import type { ResultOf } from './result';
import type { UnaryKind } from './unary';

export interface UnaryAnswer<Kind extends UnaryKind> {
  readonly zxid: number;
  readonly code: number;
  readonly message: string;
  readonly retryAfterMs: number;
  /** The result of the operation, or null if the operation failed. */
  readonly result: ResultOf<Kind> | null;
}

/**
 * Decodes an Answer message (without an ID) for an in-process caller. Returns null if the message is malformed or its result is not of type
 * `kind`.
 */
export function decodeUnaryAnswer<Kind extends UnaryKind>(kind: Kind, bytes: Uint8Array): UnaryAnswer<Kind> | null {
  const reader = new ByteReader(bytes);
  const answer = newAnswerView();
  readAnswer(reader, answer);
  const { zxid, code, message, retryAfterMs, resultField, resultStart, resultEnd } = answer;
  if (reader.failed) return null;
  if (code !== 0) return { zxid, code, message, retryAfterMs, result: null };
  if (resultField !== OperationField[kind]) return null;
  const result = decodeResult(kind, bytes, resultStart, resultEnd);
  return result === null ? null : { zxid, code, message, retryAfterMs, result: result as ResultOf<Kind> };
}
