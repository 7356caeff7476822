import { ByteReader } from '../encoding/byte-reader';
import { decodeMessage, encodeMessage, type Encodable } from '../encoding/message';
import { codecs, type Answer, type MultiPartResult, type MultiReadPartResult } from '../generated/messages';
import { AnswerView } from '../generated/views';
import { operationSpecs, rpcNameOf, type OperationType } from './operation-table';

/** The tree and the engine exchange responses as Answer messages without an ID. */

export type OperationResult = NonNullable<Answer['result']>;
export type ResultOf<Type extends OperationType> = Extract<OperationResult, { readonly type: Type }>;
export type MultiPartSuccess = NonNullable<MultiPartResult['result']>;
export type ReadPartSuccess = NonNullable<MultiReadPartResult['result']>;

const resultReaders = new Map(operationSpecs.map(({ type }) => [type, codecs[`${rpcNameOf(type)}Response`].read]));
/** Decoding is synchronous and not re-entrant, so all calls share one reader. */
const reader = new ByteReader();
const noBytes = new Uint8Array(0);

/** Decodes the result message in buffer[start, end). Returns null if it is malformed. Byte fields are views of the input. */
export function decodeResult(type: OperationType, buffer: Uint8Array, start?: number, end?: number): OperationResult | null {
  const result = resultReaders.get(type)?.(reader.reset(buffer, start, end));
  // Do not retain the input.
  reader.buffer = noBytes;
  return reader.failed ? null : (result ?? null);
}

export function encodeResponse(response: Encodable<Answer>): Uint8Array {
  return encodeMessage('Answer', response);
}

/** Reads a response without decoding its result. Returns null if it is malformed. */
export function readAnswer(bytes: Uint8Array): AnswerView | null {
  const responseReader = new ByteReader(bytes);
  const response = new AnswerView().read(responseReader);
  return responseReader.failed ? null : response;
}

/** A response whose `result` is null if the operation failed. */
export type UnaryResponse<Type extends OperationType> = Pick<Answer, 'zxid' | 'code' | 'message' | 'retryAfterMs'> & {
  readonly result: ResultOf<Type> | null;
};

/** Returns null if the message is malformed, or its result is not of type `type`. */
export function decodeUnaryAnswer<Type extends OperationType>(type: Type, bytes: Uint8Array): UnaryResponse<Type> | null {
  const response = decodeMessage('Answer', bytes);
  if (response !== null && response.code !== 0) return { ...response, result: null };
  return response?.result?.type === type ? (response as UnaryResponse<Type>) : null;
}
