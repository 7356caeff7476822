import type { MultiPart, OperationResult } from '@grove/wire';
import { isSmallView } from './session/buffer-views';

/** Znode data as accepted by the client: a string (stored as UTF-8), a Buffer, a typed array or an ArrayBuffer. */
export type DataInput = string | ArrayBufferView | ArrayBufferLike;

export type WithDataInput<Part> = Part extends { readonly data: Uint8Array }
  ? Omit<Part, 'data'> & { readonly data: DataInput | null }
  : Part;

type Defaulted = 'version' | 'kind' | 'sequential';

type WithDefaults<Part> = Part extends unknown ? Omit<Part, Defaulted> & Partial<Pick<Part, Defaulted & keyof Part>> : never;

/**
 * One operation in a {@link GroveClient.multi} call. Its `data` may be any {@link DataInput} or null. `version` defaults to any version,
 * `kind` to `persistent` (or `ttl` if `ttlMs` is set), and `sequential` to false.
 */
export type MultiPartInput = WithDefaults<WithDataInput<MultiPart>>;

const NO_DATA = Buffer.alloc(0);
const encoder = new TextEncoder();

/** Like `Buffer.from(text)`, which the library must not call (DESIGN.md, "Fast API calls"). `encoder.encode` would not use Buffer's pool. */
function utf8Of(text: string): Buffer {
  // A UTF-16 code unit takes at most three bytes.
  const bytes = Buffer.allocUnsafe(3 * text.length);
  return bytes.subarray(0, encoder.encodeInto(text, bytes).written);
}

function isBuffer(value: unknown): value is ArrayBufferLike {
  // Check the type tag, because `instanceof` would fail for a buffer from another JavaScript realm (such as a `vm` context).
  const tag = Object.prototype.toString.call(value);
  return tag === '[object ArrayBuffer]' || tag === '[object SharedArrayBuffer]';
}

function nameOf(value: unknown): string {
  if (value === null || value === undefined) return String(value);
  if (Array.isArray(value)) return 'an array';
  return typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}

/**
 * Converts data to bytes without copying. Throws a TypeError for an unsupported type; `label` is the argument's name in the error message.
 * @internal
 */
export function bytesOf(data: DataInput, label: string): Uint8Array {
  if (typeof data === 'string') return utf8Of(data);
  if (data instanceof Uint8Array) return data;
  if (ArrayBuffer.isView(data)) return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
  if (isBuffer(data)) return new Uint8Array(data);
  throw new TypeError(
    `${label} is ${nameOf(data)}; pass a string (stored as UTF-8), a Buffer, another typed array or an ArrayBuffer ('' for empty data, null for no data, JSON.stringify(value) for other values)`,
  );
}

/** Returns the wire fields for znode data. Null data is distinct from empty data. */
export function dataOf(path: string, data: DataInput | null): { readonly data: Uint8Array; readonly noData?: true } {
  return data === null ? { data: NO_DATA, noData: true } : { data: bytesOf(data, `the data of ${path}`) };
}

/** Replaces `data` with a copy if it is a small view of a large message, so that the message can be garbage collected. */
function detach(holder: { data: Uint8Array }): void {
  const { data } = holder;
  if (isSmallView(data)) holder.data = data.length === 0 ? NO_DATA : Buffer.from(data);
}

/** Applies `detach` to every data field of a result. The result is modified in place, so it must not be shared with other code. */
export function detachResult(result: OperationResult): void {
  if (result.type === 'getData') detach(result);
  else if (result.type === 'getChildren') result.entries?.forEach(detach);
  else if (result.type === 'getSubtree') result.nodes.forEach(detach);
  else if (result.type === 'multi' || result.type === 'multiRead') {
    for (const part of result.results) if (part.result !== null) detachResult(part.result);
  }
}
