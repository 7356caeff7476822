import { ByteReader } from '../encoding/byte-reader';
import type { ByteWriter } from '../encoding/byte-writer';
import { readAcl, readCredential, readIdentity, writeAcl, writeCredential, writeIdentity } from './acl';
import { readQuota, readQuotaUse, writeQuota, writeQuotaUse } from './quota';
import { readStat, writeStat } from './stat';
import type { Stat } from './stat';

/** Encodes and decodes the messages of infrequent operations from their fields in operation-table.ts. */

interface FieldCodec<Value> {
  readonly wireType: 0 | 2;
  /** Returns the value of a field that is absent from the message. */
  absent(reader: ByteReader): Value;
  read(reader: ByteReader, previous: Value): Value;
  write(writer: ByteWriter, field: number, value: Value): void;
}

type Read<Value> = (reader: ByteReader) => Value;
type Write<Value> = FieldCodec<Value>['write'];

function varint<Value>(absent: Value, read: Read<Value>, write: Write<Value>): FieldCodec<Value> {
  return { wireType: 0, absent: () => absent, read, write };
}

function delimited<Value>(read: Read<Value>, write: Write<Value>, absent: Read<Value>): FieldCodec<Value> {
  return { wireType: 2, absent, read, write };
}

function repeated<Element>(read: Read<Element>, write: Write<Element>): FieldCodec<readonly Element[]> {
  return {
    wireType: 2,
    absent: () => [],
    read(reader, list: Element[]) {
      list.push(read(reader));
      return list;
    },
    write(writer, field, list) {
      for (const element of list) write(writer, field, element);
    },
  };
}

export function emptyStat(reader: ByteReader): Stat {
  return readStat(new ByteReader(reader.buffer, 0, 0));
}

const emptyBytes: Read<Uint8Array> = (reader) => reader.buffer.subarray(0, 0);
const readString: Read<string> = (reader) => reader.string();
const writeInteger: Write<number> = (writer, field, value) => writer.integerField(field, value);
const writeUnlessNull: Write<number | null> = (writer, field, value) => {
  if (value !== null) writer.presentIntegerField(field, value);
};

function readVersion(reader: ByteReader): number | null {
  const version = reader.int32();
  return version === -1 ? null : version;
}

export function readStatField(reader: ByteReader): Stat {
  const outer = reader.enter();
  const stat = readStat(reader);
  reader.leave(outer);
  return stat;
}

/** The supported field types, named as in the .proto file. */
const codecs = {
  string: delimited(
    readString,
    (writer, field, value) => writer.stringField(field, value),
    () => '',
  ),
  bytes: delimited(
    (reader) => reader.bytes(),
    (writer, field, value) => writer.bytesField(field, value),
    emptyBytes,
  ),
  bool: varint<boolean>(
    false,
    (reader) => reader.boolean(),
    (writer, field, value) => writer.booleanField(field, value),
  ),
  int32: varint(0, (reader) => reader.int32(), writeInteger),
  int64: varint(0, (reader) => reader.integer(), writeInteger),
  'optional int32': varint<number | null>(null, (reader) => reader.int32(), writeUnlessNull),
  'optional int64': varint<number | null>(null, (reader) => reader.integer(), writeUnlessNull),
  /** An `optional int32` that holds an expected version. Both absence and -1 mean any version, and decode as null. */
  version: varint(null, readVersion, writeUnlessNull),
  Stat: delimited(readStatField, writeStat, emptyStat),
  Quota: delimited(readQuota, writeQuota, () => ({ countHard: 0, countSoft: 0, bytesHard: 0, bytesSoft: 0 })),
  Credential: delimited(readCredential, writeCredential, (reader) => ({ scheme: '', credential: emptyBytes(reader) })),
  'repeated string': repeated(readString, (writer, field, value) => writer.presentStringField(field, value)),
  'repeated Acl': repeated(readAcl, writeAcl),
  'repeated Identity': repeated(readIdentity, writeIdentity),
  'repeated QuotaUse': repeated(readQuotaUse, writeQuotaUse),
};

export type FieldType = keyof typeof codecs;
export type FieldValue<Type extends FieldType> = ReturnType<(typeof codecs)[Type]['absent']>;
export type Fields = Readonly<Record<string, readonly [number, FieldType, 'omitEmpty'?]>>;

type Flatten<Members> = { readonly [Name in keyof Members]: Members[Name] };

/** The decoded form of a message with the fields `Of`. */
export type Message<Type, Of extends Fields> = Flatten<
  { type: Type } & { [Name in keyof Of as Of[Name][2] extends 'omitEmpty' ? never : Name]: FieldValue<Of[Name][1]> } & {
    [Name in keyof Of as Of[Name][2] extends 'omitEmpty' ? Name : never]?: NonNullable<FieldValue<Of[Name][1]>>;
  }
>;

export function writeFields(writer: ByteWriter, fields: Fields, message: object): void {
  for (const [name, [number, type, presence]] of Object.entries(fields)) {
    const codec: FieldCodec<unknown> = codecs[type];
    const value: unknown = Reflect.get(message, name);
    if (presence === undefined || (value !== undefined && value !== null)) codec.write(writer, number, value);
  }
}

/** Reads a message up to the end of the reader's input, and returns it as a `Message`. */
export function readFields(reader: ByteReader, fields: Fields, type: string): object {
  const slots = Object.entries(fields).map(([name, [number, fieldType, presence]]) => {
    const codec: FieldCodec<unknown> = codecs[fieldType];
    return { name, presence, codec, key: (number << 3) | codec.wireType, value: codec.absent(reader) };
  });
  while (reader.next()) {
    const slot = slots.find(({ key }) => key === reader.key);
    if (slot === undefined) reader.skip();
    else slot.value = slot.codec.read(reader, slot.value);
  }
  const message: Record<string, unknown> = { type };
  for (const { name, presence, codec, value } of slots) {
    if (presence === undefined || !isEmpty(value, codec.absent(reader))) message[name] = value;
  }
  return message;
}

function isEmpty(value: unknown, absent: unknown): boolean {
  return typeof value === 'object' && value !== null && 'length' in value ? value.length === 0 : value === absent;
}
