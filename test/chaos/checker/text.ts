import type { Operation as WireOperation } from '@grove/wire';

/** A protocol type with its byte fields replaced by strings (one code unit per byte), so that it can be written as JSON. */
export type Text<T> = T extends Uint8Array
  ? string
  : T extends readonly (infer Element)[]
    ? readonly Text<Element>[]
    : T extends object
      ? { readonly [Key in keyof T]: Text<T[Key]> }
      : T;

/** Names of the operation fields that hold bytes. For `credential`, the bytes are nested one level down, in `credential.credential`. */
const BYTE_FIELDS: ReadonlySet<string> = new Set(['data', 'pageToken', 'credential']);

const PADDED = /^(.*) padded to (\d+) bytes$/;
/** Longer byte strings are never recorded in full. */
const TEXT_BYTES_MAX = 16 * 1024;

/** Returns a short text that stands for `length` bytes: `text` and a space, repeated. `text` must not contain a space. */
export function padded(text: string, length: number): string {
  return `${text} padded to ${length} bytes`;
}

export function textOf(bytes: Uint8Array): string {
  if (bytes.length <= TEXT_BYTES_MAX) return String.fromCharCode(...bytes);
  const [start = ''] = textOf(bytes.subarray(0, 100)).split(' ');
  const text = padded(start, bytes.length);
  return Buffer.compare(bytesOf(text), bytes) === 0 ? text : `corrupted: ${text}`;
}

export function bytesOf(text: string): Uint8Array {
  const [, start, length] = PADDED.exec(text) ?? [];
  if (start !== undefined) return Buffer.alloc(Number(length), `${start} `, 'latin1');
  return Uint8Array.from(text, (unit) => unit.charCodeAt(0));
}

export function asText<T>(value: T): Text<T> {
  return mapped(value, (each) => (each instanceof Uint8Array ? textOf(each) : each)) as Text<T>;
}

export function asBytes<T extends Text<WireOperation>>(operation: T): Extract<WireOperation, { readonly type: T['type'] }> {
  const toBytes = (value: unknown, key: string): unknown => (typeof value === 'string' && BYTE_FIELDS.has(key) ? bytesOf(value) : value);
  return mapped(operation, toBytes) as Extract<WireOperation, { readonly type: T['type'] }>;
}

function mapped(value: unknown, leaf: (value: unknown, key: string) => unknown, key = ''): unknown {
  const changed = leaf(value, key);
  if (changed !== value || typeof value !== 'object' || value === null) return changed;
  if (Array.isArray(value)) return value.map((each) => mapped(each, leaf));
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, mapped(each, leaf, name)]));
}
