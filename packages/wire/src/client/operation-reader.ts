import { ByteReader } from '../encoding/byte-reader';
import type { Messages } from '../generated/messages';
import { memberOf, messageCodec } from './message-codec';
import type { MultiPart, Operation, OperationType } from './operation';
import { messageNameOf } from './operation-table';
import { operationTypeOf } from './result';
import { readSetWatches } from './watch-operations';

/**
 * Decodes protobuf operations into the `Operation` types. This is off the hot path: packages/tree executes reads and applies committed log
 * entries with its own decoder.
 */

/** Returns null if the part has no known operation. A read within a multi has only a path. */
function partOf(part: Messages['MultiPart' | 'MultiReadPart']): MultiPart | null {
  const member = memberOf(part as Messages['MultiPart']);
  if (member === undefined) return null;
  const [type, fields] = member;
  return type === 'getData' || type === 'getChildren' || type === 'exists'
    ? { type, path: fields.path }
    : ({ type, ...fields } as MultiPart);
}

function readBody(type: OperationType, reader: ByteReader): Operation | null {
  if (type === 'setWatches') return readSetWatches(reader);
  const fields = messageCodec.read(reader, messageNameOf(type, 'Request'));
  if (fields === null) return null;
  if (type !== 'multi' && type !== 'multiRead') return { type, ...fields } as Operation;
  const parts = (fields as Messages['MultiRequest' | 'MultiReadRequest']).parts.map(partOf);
  return parts.includes(null) ? null : ({ type, parts } as Operation);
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
