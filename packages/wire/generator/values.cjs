// @ts-check
'use strict';
/** The code that reads and writes one value of a field. In generated code, `r` is a ByteReader, `w` a ByteWriter, and `m` the message. */
const rules = require('./rules.cjs');

/** @typedef {import('./schema.cjs').Field} Field */

const [VARINT, FIXED64, BYTES, FIXED32] = [0, 1, 2, 5];

/** @type {Record<string, [type: string, zero: string, wireType: number, readMethod: string, writeMethod: string]>} */
const kinds = {
  int32: ['number', '0', VARINT, 'int32', 'integer'],
  sint32: ['number', '0', VARINT, 'zigzag', 'zigzag'],
  int64: ['number', '0', VARINT, 'integer', 'integer'],
  uint64: ['number', '0', VARINT, 'unsigned', 'integer'],
  fixed32: ['number', '0', FIXED32, 'fixed32', 'fixed32'],
  sfixed64: ['bigint', '0n', FIXED64, 'bigint', 'bigint'],
  bool: ['boolean', 'false', VARINT, 'boolean', 'boolean'],
  string: ['string', "''", BYTES, 'string', 'string'],
  bytes: ['Uint8Array', 'null', BYTES, 'bytes', 'bytes'],
  enum: ['', '0', VARINT, 'int32', 'integer'],
  message: ['', 'null', BYTES, 'message', 'message'],
};

/** @param {Field} field */
exports.valueOf = ({ key, kind, number, target }) => {
  const [scalar, zero, wireType, readMethod, writeMethod] = kinds[kind] ?? [];
  if (wireType === undefined) throw new Error(`${key} has the unsupported type ${kind}. Add it to generator/values.cjs.`);
  const allowsUnknown = key in rules.unknownValues;
  const unknown = allowsUnknown ? JSON.stringify(rules.unknownValues[key]) : undefined;
  /** @type {(value: string) => string} */
  const encoded = (value) => (kind === 'enum' ? `${target}Number[${value}]` : value);
  return {
    zero,
    encoded,
    type: `${scalar || target}${unknown === 'null' || unknown === '"unknown"' ? ` | ${unknown.replaceAll('"', "'")}` : ''}`,
    key: number * 8 + wireType,
    isDelimited: wireType === BYTES,
    /** Reads the value. An enum is read as its number, which `decoded` converts. */
    read: `r.${readMethod}(${kind === 'message' ? `read${target}` : ''})`,
    /** @type {(value: string) => string} */
    decoded: (value) => (kind === 'enum' ? `${target}Names[${value}] ?? ${allowsUnknown ? unknown : 'r.fail()'}` : value),
    /** @type {(value: string, evenIfZero: boolean) => string} */
    write: (value, evenIfZero) =>
      kind === 'message'
        ? `w.messageField(${number}, ${value}, write${target});`
        : `w.${writeMethod}Field(${number}, ${encoded(value)}${evenIfZero ? ', true' : ''});`,
  };
};
