import { ScalarType, type DescField, type DescMessage, type JsonValue } from '@bufbuild/protobuf';

const DECIMAL = /^[+-]?\d+(\.\d+)?([eE][+-]?\d+)?$/;
const INTEGERS = [ScalarType.INT32, ScalarType.SINT32, ScalarType.UINT32, ScalarType.INT64, ScalarType.SINT64, ScalarType.UINT64];

/**
 * Throws if the JSON contains an invalid value that the protobuf library would silently coerce. Call this function after the library has
 * checked the structure and nesting depth.
 */
export function validateValues(type: DescMessage, json: JsonValue): void {
  if (typeof json !== 'object' || json === null || Array.isArray(json)) return;
  for (const field of type.fields) {
    const value = json[field.jsonName] ?? json[field.name] ?? null;
    if (value === null) continue;
    const items = field.fieldKind === 'map' ? Object.values(value as Record<string, JsonValue>) : Array.isArray(value) ? value : [value];
    for (const item of items) {
      if (field.message !== undefined) validateValues(field.message, item);
      const problem = problemOf(field, item);
      if (problem !== null) throw new Error(`cannot decode field ${type.typeName}.${field.name} from JSON: ${problem}`);
    }
  }
}

/**
 * Returns an error message, or null if the value is valid. The message never quotes a string value, because the string may be a credential.
 */
function problemOf(field: DescField, value: JsonValue): string | null {
  if (field.enum !== undefined && typeof value === 'number') {
    const { values } = field.enum;
    return values.some(({ number }) => number === value)
      ? null
      : `unknown enum value ${value}; use one of ${values.map(({ name }) => name).join(', ')}`;
  }
  if (field.scalar === ScalarType.BYTES && typeof value === 'string')
    return isBase64(value) ? null : 'invalid base64; encode the bytes as base64';
  if (field.scalar === undefined || !INTEGERS.includes(field.scalar)) return null;
  if (typeof value === 'string') return DECIMAL.test(value) ? null : 'invalid integer; use decimal digits';
  return Number.isSafeInteger(value) ? null : 'the number is too large to be represented exactly in JSON; send it as a string';
}

/** Returns true for valid base64: standard or URL-safe alphabet, with or without padding, and with or without line breaks. */
function isBase64(wrapped: string): boolean {
  const text = wrapped
    .split(/[\r\n]+/)
    .map((line) => line.trim())
    .join('');
  const encoded = Buffer.from(text, 'base64').toString(/[-_]/.test(text) ? 'base64url' : 'base64');
  const unpadded = encoded.replace(/={1,2}$/, '');
  return text === unpadded || text === unpadded.padEnd(Math.ceil(unpadded.length / 4) * 4, '=');
}
