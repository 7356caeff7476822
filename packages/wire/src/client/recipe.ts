import { decodeMessage } from '../encoding/message';
import type { Messages } from '../generated/messages';
import { encodeOperation, type MultiPart } from './operation';
import { toUnaryResponse, failingPart } from './unary';

/** The unary methods of queues and barriers. */
export const recipeMethods = [
  'PutItem',
  'TakeItem',
  'CompleteItem',
  'ReleaseItem',
  'DescribeQueue',
  'RemoveDeadLetter',
  'EnterBarrier',
  'LeaveBarrier',
] as const;
export type RecipeMethod = (typeof recipeMethods)[number];
export type RecipeRequest<Method extends RecipeMethod> = Messages[`${Method}Request`];
export type RecipeResponse<Method extends RecipeMethod> = Messages[`${Method}Response`];

/** Encodes a multi that has the `encodedParts` of a caller, which stay as they were sent, followed by `parts`. */
export function encodeMultiAfter(encodedParts: readonly Uint8Array[], parts: readonly MultiPart[]): Uint8Array {
  return encodeOperation({ type: 'multi', parts: [...encodedParts, ...parts] as MultiPart[] });
}

/** Describes the part that made such a multi fail, if it is one of the caller's. `response` is the encoded response. */
export function failedPart(
  encodedParts: readonly Uint8Array[],
  response: Uint8Array,
): { path: string; multi: { part: number; response: Uint8Array } } | undefined {
  const result = toUnaryResponse('multi', response);
  const part = result === null || result.code === 0 ? null : failingPart(result.response);
  const encoded = encodedParts[part ?? -1];
  if (result === null || part === null || encoded === undefined) return undefined;
  return { path: decodeMessage('MultiPart', encoded)?.path ?? '', multi: { part, response: result.response.slice() } };
}
