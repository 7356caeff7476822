import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';
import { writePackedIntegers } from '../encoding/repeated-integers';
import { tables } from '../generated/messages';
import type { Messages } from '../generated/messages';
import { readAcl, readCredential, readIdentity, writeAcl, writeCredential, writeIdentity } from './acl';
import { readCallOptions, writeCallOptions } from './call-options';
import { readStatField, writeStat } from './stat';

/** The codec for messages off the hot path. It interprets field tables that are generated from proto/ and generator/rules.cjs. */

/** `names` has the name of each valid value of an enum. A value whose name is null decodes as absent. */
type ValueType = keyof typeof builtIn | { readonly message: keyof Messages } | { readonly names: Readonly<Record<number, string | null>> };

export interface Field {
  readonly number: number;
  readonly name: string;
  readonly type: ValueType;
  /** If absent, a `single` field decodes as the zero value of its type, and a `nullable` field as null. */
  readonly shape: 'single' | 'nullable' | 'list' | 'map';
  /** The name of the oneof that the field belongs to. */
  readonly oneof?: string;
  /** Elements beyond this length are skipped. */
  readonly lengthMax?: number;
  /** When the field is omitted from the decoded object. For a `nullable` field, only null counts as zero. */
  readonly omit?: 'never' | 'ifZero' | 'always';
  /** True if the list is written in the packed encoding. Both encodings are always accepted. */
  readonly packed?: boolean;
  /** True if only the field's last occurrence is decoded, so that an earlier one may be invalid. */
  readonly lastOnly?: boolean;
  /** True if encoding throws without a value. Otherwise, a mistake in untyped code could send an empty ACL or a quota of 0. */
  readonly required?: boolean;
}

/** The decoded form of a message, with a `type` that distinguishes it from the other members of a union. */
export type Tagged<Type extends string, Name extends keyof Messages> = { readonly type: Type } & Messages[Name];

/** A message to encode. Fields that are absent or null are not written. */
export type Encodable<T> = T extends Uint8Array | string | number | boolean | null | undefined
  ? T
  : T extends readonly (infer Element)[]
    ? readonly Encodable<Element>[]
    : { readonly [Name in keyof T]?: Encodable<T[Name]> | null | undefined };

const VARINT = 0;
const FIXED64 = 1;
const BYTES = 2;
const FIXED32 = 5;

/** Reads and writes one value. `write` also writes a zero value. */
interface ValueCodec {
  readonly wireType: number;
  read(reader: ByteReader): unknown;
  write(writer: ByteWriter, field: number, value: unknown): void;
  /** Returns the varint that encodes a value, for a packed list. */
  readonly toNumber?: (value: never) => number;
}

/** `alternatives` are the numbers of all fields in the field's oneof. */
type BoundField = Required<Omit<Field, 'oneof'>> & { readonly alternatives: readonly number[]; readonly codec: ValueCodec };

function varint<T>(read: (reader: ByteReader) => T, toNumber: (value: T) => number = Number): ValueCodec {
  return { wireType: VARINT, read, write: (writer, field, value: T) => writer.presentIntegerField(field, toNumber(value)), toNumber };
}

function fixed<T>(wireType: number, read: (reader: ByteReader) => T, writeValue: (writer: ByteWriter, value: T) => void): ValueCodec {
  const write = (writer: ByteWriter, field: number, value: T): void => {
    writer.tag(field, wireType);
    writeValue(writer, value);
  };
  return { wireType, read, write };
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

const builtIn = {
  int32: varint((reader) => reader.int32()),
  sint32: varint(
    (reader) => reader.zigzag(),
    (value) => ((value << 1) ^ (value >> 31)) >>> 0,
  ),
  int64: varint((reader) => reader.integer()),
  uint64: varint((reader) => reader.unsigned()),
  version: varint((reader) => {
    const version = reader.int32();
    return version === -1 ? null : version;
  }),
  bool: varint((reader) => reader.boolean()),
  fixed32: fixed(
    FIXED32,
    (reader) => reader.fixed32(),
    (writer, value) => writer.fixed32(value),
  ),
  sfixed64: fixed(
    FIXED64,
    (reader) => BigInt.asIntN(64, BigInt(reader.fixed32()) | (BigInt(reader.fixed32()) << 32n)),
    (writer, value) => {
      writer.fixed32(Number(BigInt.asUintN(32, value)));
      writer.fixed32(Number(BigInt.asUintN(32, value >> 32n)));
    },
  ),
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
  Credential: delimited(readCredential, writeCredential),
  Stat: delimited(readStatField, writeStat),
  CallOptions: delimited((reader) => readNested(reader, readCallOptions), writeCallOptions),
};

const boundTables: Partial<Record<keyof Messages, readonly BoundField[]>> = {};

/** Returns the fields of a message. Each table is created on first use, so that importing this package stays cheap. */
function fieldsOf(name: keyof Messages): readonly BoundField[] {
  return (boundTables[name] ??= bind(tables[name]()));
}

function bind(fields: readonly Field[]): readonly BoundField[] {
  // Giving every field the same properties keeps the decoding loop monomorphic.
  return fields.map((field) => {
    const { number, name, type, shape, lengthMax = Infinity, omit = 'never', packed = false, lastOnly = false, required = false } = field;
    const alternatives = fields.filter(({ oneof }) => oneof !== undefined && oneof === field.oneof).map((other) => other.number);
    const codec = shape === 'map' ? entryCodec(type, lastOnly) : codecOf(type);
    return { number, name, type, shape, lengthMax, omit, packed, lastOnly, required, alternatives, codec };
  });
}

/** A map is a list of entry messages. Their fields are named like the elements of an `Object.entries` pair. */
function entryCodec(type: ValueType, lastOnly: boolean): ValueCodec {
  const key: Field = { number: 1, name: '0', type: 'string', shape: 'single', lastOnly };
  return nestedCodec(bind([key, { ...key, number: 2, name: '1', type }]));
}

function codecOf(type: ValueType): ValueCodec {
  if (typeof type === 'string') return builtIn[type];
  if ('message' in type) return nestedCodec(fieldsOf(type.message));
  const numbers = new Map<unknown, number>(Object.entries(type.names).map(([number, name]) => [name, Number(number)]));
  const read = (reader: ByteReader): unknown => {
    const name = type.names[reader.int32()];
    if (name === undefined) reader.fail();
    return name;
  };
  // The writer throws a RangeError for NaN.
  return varint(read, (name) => numbers.get(name) ?? NaN);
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
  if (typeof value !== 'object') return value === 0 || value === '' || value === false || value === 0n;
  return ArrayBuffer.isView(value) ? value.byteLength === 0 : Array.isArray(value) && value.length === 0;
}

function writeFields(writer: ByteWriter, fields: readonly BoundField[], message: unknown): void {
  for (const { number, name, shape, packed, required, codec } of fields) {
    const value = (message as Record<string, unknown>)[name];
    if ((value === undefined || value === null) && !required) continue;
    if (packed) writePackedIntegers(writer, number, (value as never[]).map(codec.toNumber ?? Number));
    else if (shape === 'list') for (const element of value as unknown[]) codec.write(writer, number, element);
    else if (shape === 'map') for (const entry of Object.entries(value as object)) codec.write(writer, number, entry);
    else if (shape === 'nullable' || !isZero(value)) codec.write(writer, number, value);
  }
}

function readFields(reader: ByteReader, fields: readonly BoundField[]): object {
  /** By field number: the elements of a list, the position of the last occurrence of a `lastOnly` field, or the value of another field. */
  const values = new Array<unknown>(fields.length + 1);
  while (reader.next()) {
    const field = findField(fields, reader.key >>> 3);
    if (field?.shape === 'list' || field?.shape === 'map') readElements(reader, field, (values[field.number] ??= []) as unknown[]);
    else if (field?.codec.wireType === reader.key % 8 && field.omit !== 'always') {
      for (const number of field.alternatives) values[number] = undefined;
      values[field.number] = field.lastOnly ? reader.position : field.codec.read(reader);
      if (field.lastOnly) reader.skip();
    } else reader.skip();
  }
  const message: Record<string, unknown> = {};
  for (const field of fields) {
    if (reader.failed) break;
    let value = values[field.number];
    if (value === undefined) value = defaultOf(field);
    else if (field.lastOnly && typeof value === 'number') {
      reader.position = value;
      value = field.codec.read(reader);
    }
    if (value === undefined) reader.fail();
    if (field.omit !== 'never' && (value === null || (field.shape !== 'nullable' && isZero(value)))) continue;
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

/** Begins with the encoding of every type's zero value: the varint 0, a length of 0, or a fixed-width 0. */
const ZERO = new Uint8Array(8);

/** Returns undefined for an enum whose unspecified value is invalid. */
function defaultOf({ shape, codec }: BoundField): unknown {
  if (shape === 'single') return codec.read(new ByteReader(ZERO));
  return shape === 'nullable' ? null : [];
}

type MemberOf<Oneof> = { [Name in keyof Oneof]: readonly [name: Name, value: NonNullable<Oneof[Name]>] }[keyof Oneof];

/** Returns the member of a decoded oneof that is set, if any. `oneof` must have no other fields. */
export function memberOf<Oneof extends object>(oneof: Oneof): MemberOf<Oneof> | undefined {
  return Object.entries(oneof).find(([, value]) => value !== null) as MemberOf<Oneof> | undefined;
}

const sharedWriter = new ByteWriter(256);

/** test/bench/operation-counts.ts wraps `write` and `read` to check that the hot path does not call them. */
export const messageCodec = {
  /** Writes the fields of a message. Throws a RangeError if an integer is outside JavaScript's safe range. */
  write<Name extends keyof Messages>(writer: ByteWriter, name: Name, message: Encodable<Messages[Name]>): void {
    writeFields(writer, fieldsOf(name), message);
  },

  /** Reads a message up to the end of the reader's input. Returns null if it is malformed. Decoded bytes fields are views of the input. */
  read<Name extends keyof Messages>(reader: ByteReader, name: Name): Messages[Name] | null {
    const message = readFields(reader, fieldsOf(name));
    return reader.failed ? null : (message as Messages[Name]);
  },

  /** Like `write`, but returns the bytes. */
  encode<Name extends keyof Messages>(name: Name, message: Encodable<Messages[Name]>): Uint8Array {
    sharedWriter.reset();
    messageCodec.write(sharedWriter, name, message);
    return sharedWriter.take();
  },

  /** Like `read`, for bytes[start, end). */
  decode<Name extends keyof Messages>(name: Name, bytes: Uint8Array, start?: number, end?: number): Messages[Name] | null {
    return messageCodec.read(new ByteReader(bytes, start, end), name);
  },
};
