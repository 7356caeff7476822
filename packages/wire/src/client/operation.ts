import type { Acl } from './acl';
import { writeAcl } from './acl';
import { ByteWriter } from '../encoding/byte-writer';
import { messageCodec } from './message-codec';
import type { Tagged } from './message-codec';
import { OperationField, messageNameOf } from './operation-table';
import type { OperationType } from './operation-table';
import { NodeKindNumber } from './stat';
import type { NodeKind } from './stat';
import { writeWatchOperation } from './watch-operations';
import type { SetWatchesOperation } from './watch-operations';

/**
 * Operation types and their encoding as the oneof field of a Request. Replicas forward, log and apply the encoded bytes without re-encoding
 * them. An absent optional field is equivalent to the protobuf zero value, and decoding omits fields with zero values.
 */

export interface CreateOperation {
  readonly type: 'create';
  readonly path: string;
  readonly data: Uint8Array;
  readonly kind: NodeKind;
  readonly sequential: boolean;
  /** For kind `ttl`: the time to live in milliseconds, 1 to 2^40 − 1. */
  readonly ttlMs?: number;
  /** The ACL of the new znode. If absent or empty, `world:anyone` has all permissions. */
  readonly acl?: readonly Acl[];
  /** If true, missing parent znodes are also created. */
  readonly parents?: boolean;
  /** If true, the znode stores null data, which is distinct from empty data. `data` must then be empty. */
  readonly noData?: boolean;
  /** @internal See `CreateRequest.for_recipe`. */
  readonly forRecipe?: boolean;
}

export interface DeleteOperation {
  readonly type: 'delete';
  readonly path: string;
  /** The version that the znode must have, or null to accept any version. */
  readonly version: number | null;
  /** If true, all descendants of the znode are also deleted. */
  readonly subtree?: boolean;
  /** If true, a subtree is deleted even if it contains lock nodes of other sessions. */
  readonly breakLocks?: boolean;
  /** The `mzxid` that the znode must have. Requires READ on the znode. */
  readonly expectedMzxid?: number;
}

/** The `expectedMzxid` of a put that requires that the znode does not exist. */
export const MZXID_ABSENT = -1;

/** Replaces the data of a znode, or creates a persistent znode if none exists. */
export type PutOperation = Tagged<'put', 'PutRequest'>;

export interface SetDataOperation {
  readonly type: 'setData';
  readonly path: string;
  readonly data: Uint8Array;
  /** The version that the znode must have, or null to accept any version. */
  readonly version: number | null;
  /** If true, the znode stores null data, which is distinct from empty data. `data` must then be empty. */
  readonly noData?: boolean;
}

export interface CheckOperation {
  readonly type: 'check';
  readonly path: string;
  /** The expected version; null to check only that the znode exists. */
  readonly version: number | null;
}

export interface CheckNotExistsOperation {
  readonly type: 'checkNotExists';
  readonly path: string;
}

/** A read within a `multi` or `multiRead`. It supports neither pagination nor watches. */
export interface ReadPart {
  /** The read to perform. */
  readonly type: 'exists' | 'getData' | 'getChildren';
  /** The absolute path. */
  readonly path: string;
}

/** One operation of a multi: `create`, `delete`, `setData`, `check`, `checkNotExists` or a read. */
export type MultiPart = CreateOperation | DeleteOperation | SetDataOperation | CheckOperation | CheckNotExistsOperation | ReadPart;

/** The fields that only copies, restores and recipes use. They are not part of the clients' APIs. */
export interface RestoreFields {
  /** For a create: the number of the znode's first sequential child. */
  readonly nextSequence?: number;
  /** For a check or a delete. */
  readonly expectedAversion?: number;
  /** For a check. */
  readonly expectedCzxid?: number;
  /** For a delete. */
  readonly asOwner?: boolean;
}

export type GetChildrenOperation = Tagged<'getChildren', 'GetChildrenRequest'>;
export type GetSubtreeOperation = Tagged<'getSubtree', 'GetSubtreeRequest'>;

type DeclaredOperation =
  | CreateOperation
  | DeleteOperation
  | SetDataOperation
  | { readonly type: 'multi'; readonly parts: readonly (MultiPart & RestoreFields)[] }
  | { readonly type: 'multiRead'; readonly parts: readonly ReadPart[] }
  | SetWatchesOperation;

/** The operations whose TypeScript type is generated from their request message. */
type GeneratedType = Exclude<OperationType, DeclaredOperation['type']>;

export type Operation = DeclaredOperation | { [Type in GeneratedType]: Tagged<Type, `${Capitalize<Type>}Request`> }[GeneratedType];

export type { OperationType };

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

const noBytes = new Uint8Array(0);

/** The encoded `close` operation, which is constant. */
export const closeOperation: Uint8Array = encodeOperation({ type: 'close' });

/** The field numbers of MultiPart.operation. */
const multiPartField = {
  create: 1,
  delete: 2,
  setData: 3,
  check: 4,
  checkNotExists: 5,
  getData: 6,
  getChildren: 7,
  exists: 8,
} as const;

/** The field numbers of MultiReadPart.operation. */
const multiReadPartField = { getData: 1, getChildren: 2, exists: 3 } as const;

function writeCreate(writer: ByteWriter, operation: CreateOperation & RestoreFields): void {
  writer.stringField(1, operation.path);
  writer.bytesField(2, operation.data);
  writer.integerField(3, NodeKindNumber[operation.kind]);
  writer.booleanField(4, operation.sequential);
  writer.integerField(5, operation.ttlMs ?? 0);
  if (operation.acl !== undefined) for (const acl of operation.acl) writeAcl(writer, 6, acl);
  writer.booleanField(7, operation.parents ?? false);
  writer.booleanField(8, operation.noData ?? false);
  if (operation.nextSequence !== undefined) writer.integerField(9, operation.nextSequence);
  writer.booleanField(10, operation.forRecipe ?? false);
}

function writePart(writer: ByteWriter, field: number, part: MultiPart & RestoreFields): void {
  const begin = writer.beginMessage(field);
  switch (part.type) {
    case 'create':
      writeCreate(writer, part);
      break;
    case 'delete':
      writer.stringField(1, part.path);
      if (part.version !== null) writer.presentIntegerField(2, part.version);
      writer.booleanField(3, part.subtree ?? false);
      if (part.expectedMzxid !== undefined) writer.presentIntegerField(4, part.expectedMzxid);
      if (part.expectedAversion !== undefined) writer.presentIntegerField(5, part.expectedAversion);
      writer.booleanField(6, part.asOwner ?? false);
      writer.booleanField(7, part.breakLocks ?? false);
      break;
    case 'setData':
      writer.stringField(1, part.path);
      writer.bytesField(2, part.data);
      if (part.version !== null) writer.presentIntegerField(3, part.version);
      writer.booleanField(4, part.noData ?? false);
      break;
    case 'check':
      writer.stringField(1, part.path);
      if (part.version !== null) writer.presentIntegerField(2, part.version);
      if (part.expectedAversion !== undefined) writer.presentIntegerField(3, part.expectedAversion);
      if (part.expectedCzxid !== undefined) writer.presentIntegerField(4, part.expectedCzxid);
      break;
    default:
      writer.stringField(1, part.path);
  }
  writer.endMessage(begin);
}

function writeBody(writer: ByteWriter, operation: Exclude<Operation, { readonly type: 'create' | 'delete' | 'setData' }>): void {
  switch (operation.type) {
    case 'multi':
      for (const part of operation.parts) {
        const outer = writer.beginMessage(1);
        writePart(writer, multiPartField[part.type], part);
        writer.endMessage(outer);
      }
      break;
    case 'multiRead':
      for (const part of operation.parts) {
        const outer = writer.beginMessage(1);
        writePart(writer, multiReadPartField[part.type], part);
        writer.endMessage(outer);
      }
      break;
    case 'exists':
    case 'getData':
      writer.stringField(1, operation.path);
      writer.booleanField(2, operation.watch);
      break;
    case 'getChildren':
      writer.stringField(1, operation.path);
      writer.booleanField(2, operation.watch);
      writer.integerField(3, operation.pageSize ?? 0);
      if (operation.pageToken !== undefined) writer.bytesField(4, operation.pageToken);
      writer.booleanField(5, operation.withData ?? false);
      writer.booleanField(6, operation.withStat ?? false);
      writer.stringField(7, operation.skipTag ?? '');
      break;
    case 'put':
      writer.stringField(1, operation.path);
      writer.bytesField(2, operation.data);
      for (const acl of operation.acl ?? []) writeAcl(writer, 3, acl);
      writer.booleanField(4, operation.parents ?? false);
      if (operation.expectedMzxid !== undefined) writer.presentIntegerField(5, operation.expectedMzxid);
      break;
    case 'addWatch':
    case 'setWatches':
      writeWatchOperation(writer, operation);
      break;
    default:
      messageCodec.write(writer, messageNameOf(operation.type, 'Request'), operation);
  }
}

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
  const field = OperationField[operation.type];
  if (operation.type === 'create' || operation.type === 'delete' || operation.type === 'setData') {
    writePart(writer, field, operation);
  } else {
    const begin = writer.beginMessage(field);
    writeBody(writer, operation);
    writer.endMessage(begin);
  }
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
