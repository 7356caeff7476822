import type { Acl } from './acl';
import { readAcl } from './acl';
import { ByteReader } from '../encoding/byte-reader';
import type { CreateOperation, DeleteOperation, GetChildrenOperation, MultiPart, Operation, ReadPart } from './operation';
import type { OperationType, SetDataOperation } from './operation';
import { operationTable } from './operation-table';
import { operationTypeOf } from './result';
import { NodeKindNumber, nodeKindOf } from './stat';
import { readFields } from './table-codec';
import { readAddWatch, readSetWatches, readWatcher } from './watch-operations';

/**
 * Decodes protobuf operations into the `Operation` types. Committed log entries are not decoded here: packages/tree applies them with its
 * own decoder.
 */

function readPath(reader: ByteReader): string {
  let path = '';
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) path = reader.string();
    else reader.skip();
  }
  return path;
}

function readPathAndVersion(reader: ByteReader): { path: string; version: number | null } {
  let path = '';
  let version: number | null = null;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) path = reader.string();
    else if (reader.key === 2 << 3) version = reader.int32();
    else reader.skip();
  }
  return { path, version: version === -1 ? null : version };
}

function readCreate(reader: ByteReader): CreateOperation {
  let path = '';
  let data = reader.buffer.subarray(0, 0);
  let kindNumber = 0;
  let sequential = false;
  let ttlMs = 0;
  const acl: Acl[] = [];
  let parents = false;
  let noData = false;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) path = reader.string();
    else if (reader.key === ((2 << 3) | 2)) data = reader.bytes();
    else if (reader.key === 3 << 3) kindNumber = reader.int32();
    else if (reader.key === 4 << 3) sequential = reader.boolean();
    else if (reader.key === 5 << 3) ttlMs = reader.integer();
    else if (reader.key === ((6 << 3) | 2)) acl.push(readAcl(reader));
    else if (reader.key === 7 << 3) parents = reader.boolean();
    else if (reader.key === 8 << 3) noData = reader.boolean();
    else reader.skip();
  }
  const kind = nodeKindOf(kindNumber === 0 ? NodeKindNumber.persistent : kindNumber);
  if (kind === null) reader.fail();
  return {
    type: 'create',
    path,
    data,
    kind: kind ?? 'persistent',
    sequential,
    ...(ttlMs !== 0 && { ttlMs }),
    ...(acl.length > 0 && { acl }),
    ...(parents && { parents }),
    ...(noData && { noData }),
  };
}

function readDelete(reader: ByteReader): DeleteOperation {
  let path = '';
  let version: number | null = null;
  let subtree = false;
  let expectedMzxid: number | null = null;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) path = reader.string();
    else if (reader.key === 2 << 3) version = reader.int32();
    else if (reader.key === 3 << 3) subtree = reader.boolean();
    else if (reader.key === 4 << 3) expectedMzxid = reader.integer();
    else reader.skip();
  }
  return {
    type: 'delete',
    path,
    version: version === -1 ? null : version,
    ...(subtree && { subtree }),
    ...(expectedMzxid !== null && { expectedMzxid }),
  };
}

function readSetData(reader: ByteReader): SetDataOperation {
  let path = '';
  let data = reader.buffer.subarray(0, 0);
  let version: number | null = null;
  let noData = false;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) path = reader.string();
    else if (reader.key === ((2 << 3) | 2)) data = reader.bytes();
    else if (reader.key === 3 << 3) version = reader.int32();
    else if (reader.key === 4 << 3) noData = reader.boolean();
    else reader.skip();
  }
  return { type: 'setData', path, data, version: version === -1 ? null : version, ...(noData && { noData }) };
}

/** The decoder for each kind of operation in a multi, indexed by its MultiPart field number minus 1. */
const multiPartReaders: readonly ((reader: ByteReader) => MultiPart)[] = [
  readCreate,
  readDelete,
  readSetData,
  (reader) => ({ type: 'check', ...readPathAndVersion(reader) }),
  (reader) => ({ type: 'checkNotExists', path: readPath(reader) }),
  (reader) => ({ type: 'getData', path: readPath(reader) }),
  (reader) => ({ type: 'getChildren', path: readPath(reader) }),
  (reader) => ({ type: 'exists', path: readPath(reader) }),
];

/** The decoder for each kind of read in a multiRead, indexed by its MultiReadPart field number minus 1. */
const multiReadPartReaders: readonly ((reader: ByteReader) => ReadPart)[] = [
  (reader) => ({ type: 'getData', path: readPath(reader) }),
  (reader) => ({ type: 'getChildren', path: readPath(reader) }),
  (reader) => ({ type: 'exists', path: readPath(reader) }),
];

/**
 * Reads the sub-operations (parts) of a multi or multiRead from repeated field 1. Decoding fails if a part has no known operation. If a
 * part sets several operations, the last one is used.
 */
function readParts<Part>(reader: ByteReader, readers: readonly ((reader: ByteReader) => Part)[]): Part[] {
  const parts: Part[] = [];
  while (reader.next()) {
    if (reader.key !== ((1 << 3) | 2)) {
      reader.skip();
      continue;
    }
    const outer = reader.enter();
    let part: Part | null = null;
    while (reader.next()) {
      const readPart = (reader.key & 7) === 2 ? readers[(reader.key >>> 3) - 1] : undefined;
      if (readPart === undefined) {
        reader.skip();
        continue;
      }
      const inner = reader.enter();
      part = readPart(reader);
      reader.leave(inner);
    }
    if (part === null) reader.fail();
    else parts.push(part);
    reader.leave(outer);
  }
  return parts;
}

function readPathAndWatch(reader: ByteReader): { path: string; watch: boolean } {
  let path = '';
  let watch = false;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) path = reader.string();
    else if (reader.key === 2 << 3) watch = reader.boolean();
    else reader.skip();
  }
  return { path, watch };
}

function readGetChildren(reader: ByteReader): GetChildrenOperation {
  let path = '';
  let watch = false;
  let pageSize = 0;
  let pageToken = reader.buffer.subarray(0, 0);
  let withData = false;
  let withStat = false;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) path = reader.string();
    else if (reader.key === 2 << 3) watch = reader.boolean();
    else if (reader.key === 3 << 3) pageSize = reader.int32();
    else if (reader.key === ((4 << 3) | 2)) pageToken = reader.bytes();
    else if (reader.key === 5 << 3) withData = reader.boolean();
    else if (reader.key === 6 << 3) withStat = reader.boolean();
    else reader.skip();
  }
  return {
    type: 'getChildren',
    path,
    watch,
    ...(pageSize !== 0 && { pageSize }),
    ...(pageToken.length > 0 && { pageToken }),
    ...(withData && { withData }),
    ...(withStat && { withStat }),
  };
}

function readBody(type: OperationType, reader: ByteReader): Operation {
  switch (type) {
    case 'create':
      return readCreate(reader);
    case 'delete':
      return readDelete(reader);
    case 'setData':
      return readSetData(reader);
    case 'multi':
      return { type, parts: readParts(reader, multiPartReaders) };
    case 'exists':
    case 'getData':
      return { type, ...readPathAndWatch(reader) };
    case 'getChildren':
      return readGetChildren(reader);
    case 'multiRead':
      return { type, parts: readParts(reader, multiReadPartReaders) };
    case 'addWatch':
      return readAddWatch(reader);
    case 'removeWatches':
    case 'checkWatches':
      return { type, ...readWatcher(reader) };
    case 'setWatches':
      return readSetWatches(reader);
    default:
      return readFields(reader, operationTable[type].request, type) as Operation;
  }
}

/**
 * Decodes the operation in buffer[start, end), including its tag. Byte fields are views of the input. Returns null if the operation is
 * malformed or has an unknown type, kind or mode.
 */
export function decodeOperation(buffer: Uint8Array, start = 0, end: number = buffer.length): Operation | null {
  const reader = new ByteReader(buffer, start, end);
  if (!reader.next() || (reader.key & 7) !== 2) return null;
  const type = operationTypeOf(reader.key >>> 3);
  if (type === undefined) return null;
  const outer = reader.enter();
  const operation = readBody(type, reader);
  reader.leave(outer);
  return reader.failed || reader.position !== end ? null : operation;
}
