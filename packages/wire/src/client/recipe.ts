import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';
import type { Messages } from '../generated/messages';
import type { Credential } from './acl';
import { messageCodec } from './message-codec';
import { encodeOperation, type MultiPart } from './operation';
import { OperationField } from './operation-table';
import { answerToUnaryResponse, failingPart, pathOfPart } from './unary';

/** Codecs for proto/grove/v1/recipe.proto. */

/** The protobuf enum value of each kind of lock. The value 0 (unspecified) is also treated as exclusive. */
export const HoldKindNumber = { exclusive: 1, read: 2, write: 3, semaphore: 4, instance: 5 } as const;
export type HoldKind = keyof typeof HoldKindNumber;

const holdKinds: readonly (HoldKind | undefined)[] = ['exclusive', 'exclusive', 'read', 'write', 'semaphore', 'instance'];

export interface HoldRequest {
  readonly path: string;
  readonly id: string;
  /** The kind of lock, or null if this version of Grove does not know the requested kind. */
  readonly kind: HoldKind | null;
  readonly permits: number;
  /** The caller's lock znode expires if the caller makes no call for this many milliseconds. 0 selects the server's default. */
  readonly timeoutMs: number;
  /** The data to store in the caller's lock znode, or null if the request did not set the field. */
  readonly data: Uint8Array | null;
  /** The fencing token from the previous response; 0 in the first call. */
  readonly token: number;
  /** How long the call may wait for the lock, in milliseconds. 0 selects the default of one second. */
  readonly waitMs: number;
  readonly release: boolean;
  /** True if an exclusive lock is the leadership of an election. */
  readonly election?: boolean;
  /** The caller's own session, which then owns the lock node. If it is absent, the server opens a session for the node. */
  readonly session?: { readonly sessionId: number; readonly sessionSecret: Uint8Array };
  /** A zxid that the caller knew before its first call with this ID. */
  readonly zxidBeforeFirstAttempt?: number;
  readonly credentials: readonly Credential[];
}

interface HoldLockNode {
  readonly token: number;
  readonly znode: string;
  /** The session that owns the lock node. */
  readonly sessionId: number;
  /** The state on which the response is based. */
  readonly zxid: number;
}

export type HoldResponse =
  /**
   * `ahead` is the number of callers that must leave the queue before the lock is granted. `holder` is the data of the first lock holder.
   */
  | (HoldLockNode & { readonly state: 'queued'; readonly ahead: number; readonly holder: Uint8Array })
  /** The lock is valid for `validMs` milliseconds, counted from when the caller sent the request. */
  | (HoldLockNode & { readonly state: 'held'; readonly validMs: number; readonly nextCallMs: number })
  | { readonly state: 'lost'; readonly reason: string };

export interface FollowHoldersRequest {
  readonly path: string;
  /** The maximum number of lock holders to list. 0 means no limit. */
  readonly limit: number;
  /** The maximum interval between responses. If absent, the server's default applies. */
  readonly heartbeatIntervalMs?: number;
  readonly minZxid: number;
  readonly credentials: readonly Credential[];
}

export interface Holder {
  readonly znode: string;
  readonly token: number;
  readonly holds: boolean;
  readonly data: Uint8Array;
  readonly sinceMs: number;
  readonly sessionId: number;
}

export interface HoldersList {
  readonly holders: readonly Holder[];
  readonly count: number;
  readonly zxid: number;
}

/** Returns null if the input is malformed. */
export function decodeHoldRequest(bytes: Uint8Array): HoldRequest | null {
  const message = messageCodec.decode('HoldRequest', bytes);
  if (message === null) return null;
  const { call, ...request } = message;
  const { credentials, sessionId, sessionSecret, zxidBeforeFirstAttempt } = call;
  return {
    ...request,
    kind: holdKinds[request.kind] ?? null,
    credentials,
    ...(sessionId !== 0 && { session: { sessionId, sessionSecret } }),
    ...(zxidBeforeFirstAttempt !== 0 && { zxidBeforeFirstAttempt }),
  };
}

export function encodeHoldResponse(response: HoldResponse): Uint8Array {
  return messageCodec.encode('HoldResponse', response);
}

/** Returns null if the input is malformed. */
export function decodeFollowHoldersRequest(bytes: Uint8Array): FollowHoldersRequest | null {
  const message = messageCodec.decode('FollowHoldersRequest', bytes);
  if (message === null) return null;
  const { call, ...request } = message;
  return { ...request, minZxid: call.minZxid, credentials: call.credentials };
}

export function encodeHoldersList(list: HoldersList): Uint8Array {
  return messageCodec.encode('FollowHoldersResponse', list);
}

/** The unary methods of queues and barriers, whose messages are used as they are generated. */
export const recipeMethods = ['PutItem', 'TakeItem', 'CompleteItem', 'ReleaseItem', 'EnterBarrier', 'LeaveBarrier'] as const;
export type RecipeMethod = (typeof recipeMethods)[number];
export type RecipeRequest<Method extends RecipeMethod> = Messages[`${Method}Request`];
export type RecipeResponse<Method extends RecipeMethod> = Messages[`${Method}Response`];

/** Encodes a multi that has the `encodedParts` of a caller, which stay as they were sent, followed by `parts`. */
export function encodeMultiAfter(encodedParts: readonly Uint8Array[], parts: readonly MultiPart[]): Uint8Array {
  const own = new ByteReader(encodeOperation({ type: 'multi', parts }));
  const writer = new ByteWriter(256);
  const begin = writer.beginMessage(OperationField.multi);
  for (const part of encodedParts) writer.presentBytesField(1, part);
  own.next();
  writer.append(own.bytes());
  writer.endMessage(begin);
  return writer.take();
}

/** Describes the part that made such a multi fail, if it is one of the caller's. `answer` is the encoded Answer. */
export function failedPart(
  encodedParts: readonly Uint8Array[],
  answer: Uint8Array,
): { path: string; multi: { part: number; response: Uint8Array } } | undefined {
  const result = answerToUnaryResponse('multi', answer);
  const part = result === null || result.code === 0 ? null : failingPart(result.response);
  const encoded = encodedParts[part ?? -1];
  if (result === null || part === null || encoded === undefined) return undefined;
  const request = new ByteWriter(encoded.length + 8);
  request.presentBytesField(1, encoded);
  return { path: pathOfPart(request.take(), 0), multi: { part, response: result.response.slice() } };
}
