import { SessionResponseBuilder, decodeResult, operationTypeOf, visitSessionResponse, type OperationResult } from '@grove/wire';

export interface UnaryResponse {
  readonly zxid: number;
  readonly code: number;
  readonly message: string;
  readonly result: OperationResult | null;
}

/** Decodes the engine's response to a unary call, which is a grove.v1.Answer without the `id` field. */
export function decodeAnswer(bytes: Uint8Array): UnaryResponse {
  const builder = new SessionResponseBuilder();
  builder.answer(1, bytes);
  let decoded: UnaryResponse | null = null;
  const noop = (): void => {};
  const read = visitSessionResponse(builder.take(), {
    onAnswer: (frame, { zxid, code, message, resultField, resultStart, resultEnd }) => {
      const type = operationTypeOf(resultField);
      decoded = { zxid, code, message, result: type === undefined ? null : decodeResult(type, frame, resultStart, resultEnd) };
    },
    onStarted: noop,
    onEvent: noop,
    onPong: noop,
    onBookmark: noop,
    onEnded: noop,
  });
  if (!read || decoded === null) throw new Error('cannot decode the response');
  return decoded;
}
