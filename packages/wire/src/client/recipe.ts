import type { Credential } from './acl';
import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';
import { readCallOptions, writeCallOptions } from './unary';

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
  readonly credentials: readonly Credential[];
}

/** The protobuf enum value of each state of a lock request. */
const HoldStateNumber = { queued: 1, held: 2, lost: 3 } as const;

export type HoldResponse =
  /**
   * `ahead` is the number of callers that must leave the queue before the lock is granted. `holder` is the data of the first lock holder.
   */
  | { readonly state: 'queued'; readonly token: number; readonly ahead: number; readonly holder: Uint8Array; readonly znode: string }
  /** The lock is valid for `validMs` milliseconds, counted from when the caller sent the request. */
  | { readonly state: 'held'; readonly token: number; readonly validMs: number; readonly znode: string }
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

const CALL_FIELD = 15;
const NO_BYTES = new Uint8Array(0);

export function encodeHoldRequest(request: HoldRequest): Uint8Array {
  const writer = new ByteWriter(256);
  writer.stringField(1, request.path);
  writer.stringField(2, request.id);
  writer.integerField(3, request.kind === null ? 0 : HoldKindNumber[request.kind]);
  writer.integerField(4, request.permits);
  writer.integerField(5, request.timeoutMs);
  if (request.data !== null) writer.presentBytesField(6, request.data);
  writer.integerField(7, request.token);
  writer.integerField(8, request.waitMs);
  writer.booleanField(9, request.release);
  writeCredentials(writer, request.credentials, 0);
  return writer.take();
}

/** Returns null if the input is malformed. */
export function decodeHoldRequest(bytes: Uint8Array): HoldRequest | null {
  let path = '';
  let id = '';
  let kind = 0;
  let permits = 0;
  let timeoutMs = 0;
  let data: Uint8Array | null = null;
  let token = 0;
  let waitMs = 0;
  let release = false;
  let credentials: readonly Credential[] = [];
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) path = reader.string();
    else if (reader.key === ((2 << 3) | 2)) id = reader.string();
    else if (reader.key === 3 << 3) kind = reader.int32();
    else if (reader.key === 4 << 3) permits = reader.int32();
    else if (reader.key === 5 << 3) timeoutMs = reader.int32();
    else if (reader.key === ((6 << 3) | 2)) data = reader.bytes();
    else if (reader.key === 7 << 3) token = reader.unsigned();
    else if (reader.key === 8 << 3) waitMs = reader.int32();
    else if (reader.key === 9 << 3) release = reader.boolean();
    else if (reader.key === ((CALL_FIELD << 3) | 2)) ({ credentials } = readCall(reader));
    else reader.skip();
  }
  if (reader.failed) return null;
  return { path, id, kind: holdKinds[kind] ?? null, permits, timeoutMs, data, token, waitMs, release, credentials };
}

export function encodeHoldResponse(response: HoldResponse): Uint8Array {
  const writer = new ByteWriter(256);
  writer.integerField(1, HoldStateNumber[response.state]);
  if (response.state === 'lost') {
    writer.stringField(6, response.reason);
    return writer.take();
  }
  writer.integerField(2, response.token);
  if (response.state === 'held') writer.integerField(3, response.validMs);
  else {
    writer.integerField(4, response.ahead);
    writer.bytesField(5, response.holder);
  }
  writer.stringField(7, response.znode);
  return writer.take();
}

/** Returns null if the input is malformed or the state is unknown. */
export function decodeHoldResponse(bytes: Uint8Array): HoldResponse | null {
  let state = 0;
  let token = 0;
  let validMs = 0;
  let ahead = 0;
  let holder: Uint8Array = NO_BYTES;
  let reason = '';
  let znode = '';
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === 1 << 3) state = reader.int32();
    else if (reader.key === 2 << 3) token = reader.unsigned();
    else if (reader.key === 3 << 3) validMs = reader.int32();
    else if (reader.key === 4 << 3) ahead = reader.int32();
    else if (reader.key === ((5 << 3) | 2)) holder = reader.bytes();
    else if (reader.key === ((6 << 3) | 2)) reason = reader.string();
    else if (reader.key === ((7 << 3) | 2)) znode = reader.string();
    else reader.skip();
  }
  if (reader.failed) return null;
  if (state === HoldStateNumber.queued) return { state: 'queued', token, ahead, holder, znode };
  if (state === HoldStateNumber.held) return { state: 'held', token, validMs, znode };
  return state === HoldStateNumber.lost ? { state: 'lost', reason } : null;
}

export function encodeFollowHoldersRequest(request: FollowHoldersRequest): Uint8Array {
  const writer = new ByteWriter(128);
  writer.stringField(1, request.path);
  writer.integerField(2, request.limit);
  writer.integerField(3, request.heartbeatIntervalMs ?? 0);
  writeCredentials(writer, request.credentials, request.minZxid);
  return writer.take();
}

/** Returns null if the input is malformed. */
export function decodeFollowHoldersRequest(bytes: Uint8Array): FollowHoldersRequest | null {
  let path = '';
  let limit = 0;
  let heartbeatIntervalMs = 0;
  let minZxid = 0;
  let credentials: readonly Credential[] = [];
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) path = reader.string();
    else if (reader.key === 2 << 3) limit = reader.int32();
    else if (reader.key === 3 << 3) heartbeatIntervalMs = reader.int32();
    else if (reader.key === ((CALL_FIELD << 3) | 2)) ({ credentials, minZxid } = readCall(reader));
    else reader.skip();
  }
  return reader.failed ? null : { path, limit, ...(heartbeatIntervalMs !== 0 && { heartbeatIntervalMs }), minZxid, credentials };
}

export function encodeHoldersList({ holders, count, zxid }: HoldersList): Uint8Array {
  const writer = new ByteWriter(1024);
  for (const holder of holders) {
    const begin = writer.beginMessage(1);
    writer.stringField(1, holder.znode);
    writer.integerField(2, holder.token);
    writer.booleanField(3, holder.holds);
    writer.bytesField(4, holder.data);
    writer.integerField(5, holder.sinceMs);
    writer.integerField(6, holder.sessionId);
    writer.endMessage(begin);
  }
  writer.integerField(2, count);
  writer.integerField(3, zxid);
  return writer.take();
}

/** Returns null if the input is malformed. */
export function decodeHoldersList(bytes: Uint8Array): HoldersList | null {
  const holders: Holder[] = [];
  let count = 0;
  let zxid = 0;
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) holders.push(readHolder(reader));
    else if (reader.key === 2 << 3) count = reader.int32();
    else if (reader.key === 3 << 3) zxid = reader.unsigned();
    else reader.skip();
  }
  return reader.failed ? null : { holders, count, zxid };
}

function readHolder(reader: ByteReader): Holder {
  let znode = '';
  let token = 0;
  let holds = false;
  let data: Uint8Array = NO_BYTES;
  let sinceMs = 0;
  let sessionId = 0;
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) znode = reader.string();
    else if (reader.key === 2 << 3) token = reader.unsigned();
    else if (reader.key === 3 << 3) holds = reader.boolean();
    else if (reader.key === ((4 << 3) | 2)) data = reader.bytes();
    else if (reader.key === 5 << 3) sinceMs = reader.unsigned();
    else if (reader.key === 6 << 3) sessionId = reader.unsigned();
    else reader.skip();
  }
  reader.leave(outer);
  return { znode, token, holds, data, sinceMs, sessionId };
}

function readCall(reader: ByteReader): ReturnType<typeof readCallOptions> {
  const outer = reader.enter();
  const call = readCallOptions(reader);
  reader.leave(outer);
  return call;
}

function writeCredentials(writer: ByteWriter, credentials: readonly Credential[], minZxid: number): void {
  if (credentials.length === 0 && minZxid === 0) return;
  writeCallOptions(writer, CALL_FIELD, { sessionId: 0, sessionSecret: NO_BYTES, linearizable: false, minZxid, credentials });
}
