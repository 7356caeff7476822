import { readCallOptions, writeCallOptions } from './call-options';
import type { CallOptions } from './call-options';
import { OperationField, operationSpecs } from './operation-table';
import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';
import { pooledCopy } from '../encoding/pooled-copy';
import { encodeOperation } from './operation';
import type { Operation, OperationType } from './operation';
import type { OperationsWith } from './operation-table';
import { newAnswerView, readAnswer, readResult } from './result';
import type { OperationResult } from './result';

/**
 * Codecs for unary calls. Unary calls carry the same operations as the Session stream, but add CallOptions to the request and the zxid to
 * the response.
 */

/** The operations that are also unary RPCs. */
export type UnaryKind = Exclude<OperationType, OperationsWith<{ streamOnly: true }>>;

export const unaryKinds = operationSpecs.filter(({ streamOnly }) => streamOnly !== true).map(({ type }) => type) as readonly UnaryKind[];

/** The field number of CallOptions in every unary request, and of the zxid in every unary response. */
const CALL_FIELD = 15;
const ZXID_FIELD = 15;

export interface SplitUnaryRequest<Caller> extends Required<CallOptions> {
  /** The argument of `splitUnary`. It is included, because adding a property later would be slower. */
  readonly caller: Caller;
  /**
   * The operation in the form that is written to the Raft log and applied: the oneof field of a Request, including its tag and excluding
   * CallOptions.
   */
  readonly operation: Uint8Array;
}

const NO_OPTIONS: Required<CallOptions> = readCallOptions(new ByteReader(new Uint8Array(0)));
/** Messages up to this size are assembled in one reused writer. */
const SCRATCH_BYTES = 4_096;
const scratch = new ByteWriter(SCRATCH_BYTES);

function writerFor(bytesMax: number): ByteWriter {
  scratch.reset();
  return bytesMax <= SCRATCH_BYTES ? scratch : new ByteWriter(bytesMax);
}

function bytesOf(writer: ByteWriter): Uint8Array {
  return writer === scratch ? pooledCopy(writer.view()) : writer.view();
}

/** Splits a unary request into its operation and call options, without decoding the operation. Returns null if the request is malformed. */
export function splitUnary<Caller = undefined>(kind: UnaryKind, bytes: Uint8Array, caller?: Caller): SplitUnaryRequest<Caller> | null {
  const reader = new ByteReader(bytes);
  const writer = writerFor(bytes.length + 16);
  let call = NO_OPTIONS;
  const begin = writer.beginMessage(OperationField[kind]);
  while (reader.next()) {
    if (reader.key === ((CALL_FIELD << 3) | 2)) {
      const outer = reader.enter();
      call = readCallOptions(reader);
      reader.leave(outer);
    } else {
      const start = reader.keyStart;
      reader.skip();
      if (!reader.failed) writer.append(bytes, start, reader.position);
    }
  }
  if (reader.failed) return null;
  writer.endMessage(begin);
  return {
    operation: bytesOf(writer),
    sessionId: call.sessionId,
    sessionSecret: call.sessionSecret,
    linearizable: call.linearizable,
    minZxid: call.minZxid,
    requestId: call.requestId,
    credentials: call.credentials,
    allowReadOnly: call.allowReadOnly,
    zxidBeforeFirstAttempt: call.zxidBeforeFirstAttempt,
    lockSessionId: call.lockSessionId,
    caller: caller as Caller,
  };
}

/**
 * Converts an encoded Answer (without an ID) into a unary response. `response` includes the zxid and must be sent only if `code` is 0.
 * Returns null if the Answer is malformed or belongs to another operation type.
 */
export function answerToUnaryResponse(
  kind: UnaryKind,
  answerBytes: Uint8Array,
): {
  readonly code: number;
  readonly message: string;
  readonly retryAfterMs: number;
  readonly zxid: number;
  readonly response: Uint8Array;
} | null {
  const reader = new ByteReader(answerBytes);
  const answer = newAnswerView();
  readAnswer(reader, answer);
  if (reader.failed || (answer.resultField !== 0 && answer.resultField !== OperationField[kind])) return null;
  const writer = writerFor(answer.resultEnd - answer.resultStart + 32);
  writer.append(answerBytes, answer.resultStart, answer.resultEnd);
  writer.integerField(ZXID_FIELD, answer.zxid);
  return { code: answer.code, message: answer.message, retryAfterMs: answer.retryAfterMs, zxid: answer.zxid, response: bytesOf(writer) };
}

/**
 * Returns the index of the first operation with a nonzero error code in an encoded MultiResponse, or null if there is no such operation.
 */
export function failingPart(multiResponse: Uint8Array): number | null {
  const reader = new ByteReader(multiResponse);
  let part = 0;
  while (reader.next()) {
    if (reader.key !== ((1 << 3) | 2)) {
      reader.skip();
      continue;
    }
    let code = 0;
    const outer = reader.enter();
    while (reader.next()) {
      if (reader.key === 1 << 3) code = reader.int32();
      else reader.skip();
    }
    reader.leave(outer);
    if (code !== 0) return reader.failed ? null : part;
    part += 1;
  }
  return null;
}

/** Returns the path of the operation at index `part` in an encoded MultiRequest, or an empty string if that operation has no path. */
export function pathOfPart(request: Uint8Array, part: number): string {
  const reader = new ByteReader(request);
  let left = part;
  while (reader.next()) {
    if (reader.key !== ((1 << 3) | 2) || left > 0) {
      if (reader.key === ((1 << 3) | 2)) left -= 1;
      reader.skip();
      continue;
    }
    let path = '';
    const outer = reader.enter();
    while (reader.next()) {
      if ((reader.key & 7) !== 2) {
        reader.skip();
        continue;
      }
      const partEnd = reader.enter();
      while (reader.next()) {
        if (reader.key === ((1 << 3) | 2)) path = reader.string();
        else reader.skip();
      }
      reader.leave(partEnd);
    }
    reader.leave(outer);
    return reader.failed ? '' : path;
  }
  return '';
}

export function encodeUnaryRequest(operation: Extract<Operation, { readonly type: UnaryKind }>, call: CallOptions | null): Uint8Array {
  const encoded = encodeOperation(operation);
  const reader = new ByteReader(encoded);
  reader.next();
  const length = reader.length();
  const writer = new ByteWriter(length + 64);
  writer.append(encoded, reader.position, reader.position + length);
  if (call !== null) writeCallOptions(writer, CALL_FIELD, call);
  return writer.take();
}

/** Returns null if the input is malformed. */
export function decodeUnaryResponse(
  kind: UnaryKind,
  bytes: Uint8Array,
): { readonly zxid: number; readonly result: OperationResult } | null {
  const reader = new ByteReader(bytes);
  const result = readResult(kind, reader);
  if (reader.failed) return null;
  let zxid = 0;
  reader.reset(bytes);
  while (reader.next()) {
    if (reader.key === ZXID_FIELD << 3) zxid = reader.unsigned();
    else reader.skip();
  }
  return reader.failed ? null : { zxid, result };
}
