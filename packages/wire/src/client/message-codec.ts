import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';
import { createTables } from '../generated/messages';
import type { Messages } from '../generated/messages';
import { readAcl, readIdentity, writeAcl, writeIdentity } from './acl';
import { readStat, writeStat } from './stat';
import { readCallOptions, writeCallOptions } from './unary';

/** The codec for messages off the hot path. It interprets field tables that are generated from proto/ and generator/rules.cjs. */

type BuiltInType = 'int32' | 'sint32' | 'int64' | 'uint64' | 'bool' | 'string' | 'bytes' | 'Acl' | 'Identity' | 'Stat' | 'CallOptions';
type ValueType = BuiltInType | { readonly message: keyof Messages } | { readonly names: Readonly<Record<number, string>> };

export interface Field {
  readonly number: number;
  readonly name: string;
  readonly type: ValueType;
  /** If absent, a `single` field decodes as the zero value of its type, and a `nullable` field as null. */
  readonly shape: 'single' | 'nullable' | 'list' | 'map';
  /** The numbers of all fields in this field's oneof. */
  readonly oneof?: readonly number[];
  /** Elements beyond this length are skipped. */
  readonly lengthMax?: number;
  /** When the field is omitted from the decoded object. */
  readonly omit?: 'never' | 'ifZero' | 'always';
}

/** A message to encode. Fields that are absent or null are not written. */
export type Encodable<T> = T extends Uint8Array | string | number | boolean | null | undefined
  ? T
  : T extends readonly (infer Element)[]
    ? readonly Encodable<Element>[]
    : { readonly [Name in keyof T]?: Encodable<T[Name]> | null };

const VARINT = 0;
const BYTES = 2;

/** Reads and writes one value. `read` returns undefined for an enum value without a name. `write` also writes a zero value. */
interface ValueCodec {
  readonly wireType: typeof VARINT | typeof BYTES;
  read(reader: ByteReader): unknown;
  write(writer: ByteWriter, field: number, value: unknown): void;
}

type BoundField = Required<Field> & { readonly codec: ValueCodec };

function varint<T>(read: (reader: ByteReader) => T, toNumber: (value: T) => number = Number): ValueCodec {
  return { wireType: VARINT, read, write: (writer, field, value: T) => writer.presentIntegerField(field, toNumber(value)) };
}

function delimited<T>(read: (reader: ByteReader) => T, write: (writer: ByteWriter, field: number, value: T) => void): ValueCodec {
  return { wireType: BYTES, read, write };
}

function readNested<T>(reader: ByteReader, read: (reader: ByteReader) => T): T {
  const outer = reader.enter();
  const value = read(reader);
  reader.leave(outer);
  return value;
}

const builtIn: Record<BuiltInType, ValueCodec> = {
  int32: varint((reader) => reader.int32()),
  sint32: varint(
    (reader) => reader.zigzag(),
    (value) => ((value << 1) ^ (value >> 31)) >>> 0,
  ),
  int64: varint((reader) => reader.integer()),
  uint64: varint((reader) => reader.unsigned()),
  bool: varint((reader) => reader.boolean()),
  string: delimited(
    (reader) => reader.string(),
    (writer, field, text) => writer.presentStringField(field, text),
  ),
  bytes: delimited(
    (reader) => reader.bytes(),
    (writer, field, bytes) => writer.presentBytesField(field, bytes),
  ),
  Acl: delimited(readAcl, writeAcl),
  Identity: delimited(readIdentity, writeIdentity),
  Stat: delimited((reader) => readNested(reader, readStat), writeStat),
  CallOptions: delimited((reader) => readNested(reader, readCallOptions), writeCallOptions),
};

let tables: ReturnType<typeof createTables> | undefined;
const boundTables: Partial<Record<keyof Messages, readonly BoundField[]>> = {};

/** Returns the fields of a message. The tables are created on first use, so that importing this package stays cheap. */
function fieldsOf(name: keyof Messages): readonly BoundField[] {
  tables ??= createTables();
  return (boundTables[name] ??= tables[name].map(bind));
}

function bind(field: Field): BoundField {
  // Giving every field the same properties keeps the decoding loop monomorphic.
  const { number, name, type, shape, oneof = [], lengthMax = Infinity, omit = 'never' } = field;
  return { number, name, type, shape, oneof, lengthMax, omit, codec: shape === 'map' ? entryCodec(type) : codecOf(type) };
}

/** A map is a list of entry messages. Their fields are named like the elements of an `Object.entries` pair. */
function entryCodec(type: ValueType): ValueCodec {
  const key = bind({ number: 1, name: '0', type: 'string', shape: 'single' });
  const value = bind({ number: 2, name: '1', type, shape: 'single' });
  return nestedCodec([key, value]);
}

function codecOf(type: ValueType): ValueCodec {
  if (typeof type === 'string') return builtIn[type];
  if ('message' in type) return nestedCodec(fieldsOf(type.message));
  const numbers = new Map<unknown, number>(Object.entries(type.names).map(([number, name]) => [name, Number(number)]));
  return varint(
    (reader) => type.names[reader.int32()],
    (name) => numbers.get(name) ?? 0,
  );
}

function nestedCodec(fields: readonly BoundField[]): ValueCodec {
  const read = (reader: ByteReader): object => readFields(reader, fields);
  return delimited(
    (reader) => readNested(reader, read),
    (writer, field, message) => {
      const begin = writer.beginMessage(field);
      writeFields(writer, fields, message);
      writer.endMessage(begin);
    },
  );
}

function isZero(value: unknown): boolean {
  if (ArrayBuffer.isView(value)) return value.byteLength === 0;
  return Array.isArray(value) ? value.length === 0 : value === 0 || value === '' || value === false || value === null;
}

function writeFields(writer: ByteWriter, fields: readonly BoundField[], message: unknown): void {
  for (const { number, name, shape, codec } of fields) {
    const value = (message as Record<string, unknown>)[name];
    if (value === undefined || value === null) continue;
    // Lists are never packed, because older clients read TrafficShare.session_ids only in the unpacked encoding.
    if (shape === 'list') for (const element of value as unknown[]) codec.write(writer, number, element);
    else if (shape === 'map') for (const entry of Object.entries(value)) codec.write(writer, number, entry);
    else if (shape === 'nullable' || !isZero(value)) codec.write(writer, number, value);
  }
}

function readFields(reader: ByteReader, fields: readonly BoundField[]): object {
  /** By field number: the elements of a list, or the position of a single field's last occurrence. Only that occurrence is decoded. */
  const values = new Array<unknown[] | number | undefined>(fields.length + 1);
  while (reader.next()) {
    const field = findField(fields, reader.key >>> 3);
    if (field?.shape === 'list' || field?.shape === 'map') readElements(reader, field, (values[field.number] ??= []) as unknown[]);
    else if (field?.codec.wireType === reader.key % 8) {
      for (const number of field.oneof) values[number] = undefined;
      values[field.number] = reader.position;
      reader.skip();
    } else reader.skip();
  }
  const message: Record<string, unknown> = {};
  for (const field of fields) {
    if (reader.failed) break;
    const found = values[field.number];
    if (typeof found === 'number') reader.position = found;
    const value = (typeof found === 'number' ? field.codec.read(reader) : found) ?? defaultOf(field);
    if (value === undefined || (Array.isArray(value) && value.includes(undefined))) reader.fail();
    if (field.omit === 'always' || (field.omit === 'ifZero' && isZero(value))) continue;
    message[field.name] = field.shape === 'map' ? Object.fromEntries(value as [string, unknown][]) : value;
  }
  reader.position = reader.end;
  return message;
}

function findField(fields: readonly BoundField[], number: number): BoundField | undefined {
  for (const field of fields) if (field.number === number) return field;
  return undefined;
}

/** Reads one element of a list, or several in the packed encoding. */
function readElements(reader: ByteReader, { codec, lengthMax }: BoundField, list: unknown[]): void {
  const wireType = reader.key % 8;
  if (wireType === BYTES && codec.wireType === VARINT) {
    const outer = reader.enter();
    while (reader.position < reader.end && list.length < lengthMax) list.push(codec.read(reader));
    reader.leave(outer);
  } else if (wireType === codec.wireType && list.length < lengthMax) list.push(codec.read(reader));
  else reader.skip();
}

/** The encoding of every type's zero value: the varint 0, or a length of 0. */
const ZERO = Uint8Array.of(0);

function defaultOf({ shape, codec }: BoundField): unknown {
  if (shape === 'single') return codec.read(new ByteReader(ZERO));
  return shape === 'nullable' ? null : [];
}

/** test/bench/operation-counts.ts wraps these methods to check that the hot path does not call them. */
export const messageCodec = {
  /** Throws a RangeError if an integer is outside JavaScript's safe range. */
  encode<Name extends keyof Messages>(name: Name, message: Encodable<Messages[Name]>): Uint8Array {
    const writer = new ByteWriter(256);
    writeFields(writer, fieldsOf(name), message);
    return writer.take();
  },

  /** Returns null if the input is malformed. Decoded bytes fields are views of the input. */
  decode<Name extends keyof Messages>(name: Name, bytes: Uint8Array): Messages[Name] | null {
    const reader = new ByteReader(bytes);
    const message = readFields(reader, fieldsOf(name));
    return reader.failed ? null : (message as Messages[Name]);
  },
};
