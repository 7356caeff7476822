import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';
import { decodeMessage, encodeMessage, type Encodable } from '../encoding/message';
import { pooledCopy } from '../encoding/pooled-copy';
import { codecs, type CallOptions } from '../generated/messages';
import { readAnswer, type OperationResult } from './answer';
import type { Operation } from './operation';
import { OperationField, operationSpecs, rpcNameOf, type OperationType, type OperationsWith } from './operation-table';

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

export interface SplitUnaryRequest<Caller> extends CallOptions {
  /** The argument of `splitUnary`. */
  readonly caller: Caller;
  /**
   * The operation in the form that is written to the Raft log and applied: the oneof field of a Request, including its tag and excluding
   * CallOptions.
   */
  readonly operation: Uint8Array;
}

const readCallOptions = codecs.CallOptions.read;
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
  let call: CallOptions | undefined;
  const begin = writer.beginMessage(OperationField[kind]);
  while (reader.next()) {
    if (reader.key === ((CALL_FIELD << 3) | 2)) {
      call = reader.message(readCallOptions);
    } else {
      const start = reader.keyStart;
      reader.skip();
      if (!reader.failed) writer.append(bytes, start, reader.position);
    }
  }
  if (reader.failed) return null;
  writer.endMessage(begin);
  // Extending the options is faster than copying them.
  const request = (call ?? readCallOptions(reader)) as CallOptions & { operation: Uint8Array; caller: Caller | undefined };
  request.operation = bytesOf(writer);
  request.caller = caller;
  return request as SplitUnaryRequest<Caller>;
}

/**
 * Converts an encoded response (without an ID) into a unary response. `response` includes the zxid and must be sent only if `code` is 0.
 * Returns null if the response is malformed or belongs to another operation type.
 */
export function toUnaryResponse(
  kind: UnaryKind,
  responseBytes: Uint8Array,
): {
  readonly code: number;
  readonly message: string;
  readonly retryAfterMs: number;
  readonly zxid: number;
  readonly response: Uint8Array;
} | null {
  const response = readAnswer(responseBytes);
  if (response === null || (response.resultField !== 0 && response.resultField !== OperationField[kind])) return null;
  const writer = writerFor(response.resultEnd - response.resultStart + 32);
  writer.append(responseBytes, response.resultStart, response.resultEnd);
  writer.integerField(ZXID_FIELD, response.zxid);
  return {
    code: response.code,
    message: response.message,
    retryAfterMs: response.retryAfterMs,
    zxid: response.zxid,
    response: bytesOf(writer),
  };
}

/** Returns the index of the first operation with a nonzero error code in an encoded MultiResponse, or null if there is none. */
export function failingPart(multiResponse: Uint8Array): number | null {
  const part = decodeMessage('MultiResponse', multiResponse)?.results.findIndex(({ code }) => code !== 0) ?? -1;
  return part === -1 ? null : part;
}

export function encodeUnaryRequest(
  operation: Extract<Operation, { readonly type: UnaryKind }>,
  call: Encodable<CallOptions> | null,
): Uint8Array {
  return encodeMessage(`${rpcNameOf(operation.type)}Request`, { ...operation, call });
}

/** Returns null if the input is malformed. */
export function decodeUnaryResponse(
  kind: UnaryKind,
  bytes: Uint8Array,
): { readonly zxid: number; readonly result: OperationResult } | null {
  const response = decodeMessage(`${rpcNameOf(kind)}Response`, bytes);
  if (response === null) return null;
  const { zxid = 0, ...result } = response;
  return { zxid, result };
}
