import type { ByteReader } from '../encoding/byte-reader';
import type { ByteWriter } from '../encoding/byte-writer';
import { readCredential, writeCredential } from './acl';
import type { Credential } from './acl';

/** Codec for the CallOptions that every unary request carries. */

export interface CallOptions {
  /** The ID of the session that the call belongs to, or 0 for a call without a session. */
  readonly sessionId: number;
  readonly sessionSecret: Uint8Array;
  readonly linearizable: boolean;
  readonly minZxid: number;
  /** If true, the replica serves the read even if its state may be out of date. The result can be arbitrarily stale. */
  readonly allowReadOnly?: boolean;
  /** The 16-byte idempotency key. Empty or absent if the call has no key. */
  readonly requestId?: Uint8Array;
  /** A zxid that the caller knew before the first attempt with this request ID, or 0. */
  readonly zxidBeforeFirstAttempt?: number;
  /** A write takes effect only while this session exists; 0 for no condition. */
  readonly lockSessionId?: number;
  readonly credentials?: readonly Credential[];
}

const NO_CREDENTIALS: readonly Credential[] = [];
/**
 * The maximum number of credentials that are decoded from one request. This number exceeds any limit that a server enforces, so a list that
 * was truncated to this length is still rejected as too long.
 */
const CREDENTIALS_READ_MAX = 1_000;

/** Reads all fields of a CallOptions message. */
export function readCallOptions(reader: ByteReader): Required<CallOptions> {
  let sessionId = 0;
  let sessionSecret = reader.buffer.subarray(0, 0);
  let consistency = 0;
  let minZxid = 0;
  let requestId = sessionSecret;
  let credentials: Credential[] | null = null;
  let allowReadOnly = false;
  let zxidBeforeFirstAttempt = 0;
  let lockSessionId = 0;
  while (reader.next()) {
    if (reader.key === 1 << 3) sessionId = reader.unsigned();
    else if (reader.key === ((2 << 3) | 2)) sessionSecret = reader.bytes();
    else if (reader.key === 3 << 3) consistency = reader.int32();
    else if (reader.key === 4 << 3) minZxid = reader.unsigned();
    else if (reader.key === ((5 << 3) | 2)) requestId = reader.bytes();
    else if (reader.key === ((6 << 3) | 2)) {
      const credential = readCredential(reader);
      if (credentials === null) credentials = [credential];
      else if (credentials.length < CREDENTIALS_READ_MAX) credentials.push(credential);
    } else if (reader.key === 7 << 3) allowReadOnly = reader.boolean();
    else if (reader.key === 8 << 3) zxidBeforeFirstAttempt = reader.unsigned();
    else if (reader.key === 9 << 3) lockSessionId = reader.unsigned();
    else reader.skip();
  }
  return {
    sessionId,
    sessionSecret,
    linearizable: consistency === 2,
    minZxid,
    requestId,
    credentials: credentials ?? NO_CREDENTIALS,
    allowReadOnly,
    zxidBeforeFirstAttempt,
    lockSessionId,
  };
}

export function writeCallOptions(writer: ByteWriter, field: number, call: CallOptions): void {
  const begin = writer.beginMessage(field);
  writer.integerField(1, call.sessionId);
  writer.bytesField(2, call.sessionSecret);
  if (call.linearizable) writer.integerField(3, 2);
  writer.integerField(4, call.minZxid);
  if (call.requestId !== undefined) writer.bytesField(5, call.requestId);
  for (const credential of call.credentials ?? NO_CREDENTIALS) writeCredential(writer, 6, credential);
  if (call.allowReadOnly === true) writer.integerField(7, 1);
  writer.integerField(8, call.zxidBeforeFirstAttempt ?? 0);
  writer.integerField(9, call.lockSessionId ?? 0);
  writer.endMessage(begin);
}
