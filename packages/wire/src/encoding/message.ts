import { codecs, type Messages } from '../generated/messages';
import type { methods } from '../generated/tables';
import { ByteReader } from './byte-reader';
import { ByteWriter } from './byte-writer';

type Scalar = Uint8Array | string | number | bigint | boolean | null | undefined;

/** A message to encode. Fields that are absent or null are not written, and a nested message may already be encoded. */
export type Encodable<Message> = { readonly [Name in keyof Message]?: EncodableField<Message[Name]> | null | undefined };

type EncodableField<Value> = Value extends Scalar
  ? Value
  : Value extends readonly (infer Element)[]
    ? readonly EncodableField<Element>[]
    : Encodable<Value> | Uint8Array;

export type Codecs = {
  readonly [Name in keyof Messages]: {
    /** Reads up to the end of the reader's input. The result is meaningless if the reader has failed. */
    readonly read: (reader: ByteReader) => Messages[Name];
    /** Throws a RangeError if an integer is outside JavaScript's safe range. */
    readonly write: (writer: ByteWriter, message: Encodable<Messages[Name]>) => void;
  };
};

/** The methods of grove.v1. */
export type MethodName = keyof typeof methods;
export type RequestOf<Method extends MethodName> = Messages[`${Method}Request`];
export type ResponseOf<Method extends MethodName> = Messages[`${Method}Response`];

const writer = new ByteWriter(256);

export function encodeMessage<Name extends keyof Messages>(name: Name, message: Encodable<Messages[Name]>): Uint8Array {
  writer.reset();
  codecs[name].write(writer, message);
  return writer.take();
}

/** Decodes bytes[start, end). Returns null if they are malformed. Byte fields are views of the input. */
export function decodeMessage<Name extends keyof Messages>(
  name: Name,
  bytes: Uint8Array,
  start?: number,
  end?: number,
): Messages[Name] | null {
  const reader = new ByteReader(bytes, start, end);
  const message = codecs[name].read(reader);
  return reader.failed ? null : message;
}
