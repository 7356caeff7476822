import type { ByteReader } from './byte-reader';
import type { ByteWriter } from './byte-writer';

/** Writes a packed `repeated int64` field. */
export function writePackedIntegers(writer: ByteWriter, field: number, values: readonly number[]): void {
  if (values.length === 0) return;
  const begin = writer.beginMessage(field);
  for (const value of values) writer.signed(value);
  writer.endMessage(begin);
}

/**
 * Reads a repeated field of non-negative integers, packed or unpacked. If the reader's current field has number `field`, appends its values
 * to `values` and returns true.
 */
export function readRepeatedInteger(reader: ByteReader, field: number, values: number[]): boolean {
  if (reader.key === field * 8) {
    values.push(reader.unsigned());
    return true;
  }
  if (reader.key !== field * 8 + 2) return false;
  const outerEnd = reader.enter();
  while (!reader.failed && reader.position < reader.end) values.push(reader.unsigned());
  reader.leave(outerEnd);
  return true;
}
