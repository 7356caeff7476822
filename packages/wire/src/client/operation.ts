import { ByteWriter } from '../encoding/byte-writer';
import { decodeMessage } from '../encoding/message';
import {
  codecs,
  type CheckNotExistsRequest,
  type CheckRequest,
  type CreateRequest,
  type DeleteRequest,
  type Request,
  type SetDataRequest,
} from '../generated/messages';
import { OperationField, type OperationType } from './operation-table';

/** An operation is encoded as the oneof field of a Request. Replicas forward, log and apply these bytes without re-encoding them. */
export type Operation = NonNullable<Request['operation']>;

/** A read within a `multi` or `multiRead`. It supports neither pagination nor watches. */
export interface ReadPart {
  /** The read to perform. */
  readonly type: 'exists' | 'getData' | 'getChildren';
  /** The absolute path. */
  readonly path: string;
}

/** One operation of a multi: `create`, `delete`, `setData`, `check`, `checkNotExists` or a read. */
export type MultiPart = CreateRequest | DeleteRequest | SetDataRequest | CheckRequest | CheckNotExistsRequest | ReadPart;

/** The `expectedMzxid` of a put that requires that the znode does not exist. */
export const MZXID_ABSENT = -1;

/** In place of a limit in a setQuota request, keeps the limit that the quota has. Requires feature level 9. */
export const KEEP_LIMIT = -2;

/** The lowest protobuf field number of a read operation. Operations with a lower field number are writes. */
export const FIRST_READ_FIELD = 32;

/** Returns true for operations that change replicated state and therefore need a sequence number. */
export function isWrite(type: OperationType): boolean {
  return OperationField[type] < FIRST_READ_FIELD;
}

/** The location of an encoded operation: buffer[start, end). */
export interface OperationSlice {
  buffer: Uint8Array;
  start: number;
  end: number;
}

/**
 * Size of a shared encoding buffer. Operations are encoded consecutively into shared buffers, because allocating a buffer for each
 * operation would cost more than encoding it.
 */
const SHARED_BYTES = 64 * 1024;
/** The number of bytes reserved for an operation's fields other than `data`. The writer grows its buffer if the fields need more. */
const FIELDS_BYTES = 1024;
const operationWriter = new ByteWriter(SHARED_BYTES);

const writeRequest = codecs.Request.write;
const noBytes = new Uint8Array(0);

/** The encoded `close` operation, which is constant. */
export const closeOperation: Uint8Array = encodeOperation({ type: 'close' });

/**
 * Encodes an operation, including its tag, into a shared buffer and stores its location in `slice`. The encoded bytes are never
 * overwritten.
 */
export function encodeOperationInto(operation: Operation, slice: OperationSlice): void {
  const writer = operationWriter;
  const bytes = FIELDS_BYTES + ('data' in operation ? operation.data.length : 0);
  // Start a new buffer if the operation does not fit. Also start a new buffer if the current one is oversized, so that small operations do
  // not keep the oversized buffer in memory.
  if (writer.byteLength + bytes > SHARED_BYTES || writer.bufferSize > SHARED_BYTES) writer.renew(Math.max(bytes, SHARED_BYTES));
  // Start after everything written so far, including any partial output left by an operation that failed to encode.
  const start = writer.byteLength;
  writeRequest(writer, { operation });
  slice.buffer = writer.bytes;
  slice.start = start;
  slice.end = writer.byteLength;
}

/** Encodes an operation as the oneof field of a Request, including its tag. The result may be a view of a larger buffer. */
export function encodeOperation(operation: Operation): Uint8Array {
  const slice: OperationSlice = { buffer: noBytes, start: 0, end: 0 };
  encodeOperationInto(operation, slice);
  return slice.buffer.subarray(slice.start, slice.end);
}

/** Decodes the operation in buffer[start, end), including its tag. Returns null if it is malformed or has an unknown type or kind. */
export function decodeOperation(buffer: Uint8Array, start?: number, end?: number): Operation | null {
  return decodeMessage('Request', buffer, start, end)?.operation ?? null;
}
