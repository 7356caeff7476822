import { brandError } from './error-brand';

/** The `text` and `json` accessors of results. They are not enumerable, so results still compare, spread and serialize as plain data. */

/** Decodes the `data` of a result. The accessors decode on every use, and ignore a leading byte order mark. */
export interface DataAccessors {
  /**
   * The data as UTF-8 text. Null data is an empty string.
   * @throws {@link DataFormatError} if the data is not valid UTF-8, or if the result does not include the data.
   */
  readonly text: string;
  /**
   * Parses the data as JSON. The value is not checked against `T`.
   * @throws {@link DataFormatError} if the data is not valid JSON, or if the result does not include the data.
   */
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- The caller asserts the type.
  json<T = unknown>(): T;
}

/** Decodes the data of a watch event. Like {@link DataAccessors}, but the result is undefined if the event carries no data. */
export interface EventAccessors {
  /** `data` as UTF-8 text. */
  readonly text: string | undefined;
  /** Parses `data` as JSON. */
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- The caller asserts the type.
  json<T = unknown>(): T | undefined;
  /** `previousData` as UTF-8 text. Present only if `previousData` is. */
  readonly previousText?: string;
  /** Parses `previousData` as JSON. Present only if `previousData` is. */
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- The caller asserts the type.
  previousJson?<T = unknown>(): T;
}

/** Reports that a znode's data cannot be read as text or JSON. */
export class DataFormatError extends Error {
  /** The name of the error, which is always `DataFormatError`. */
  override readonly name = 'DataFormatError';

  /** Builds the error for a path and a description of the problem. */
  constructor(
    /** The path of the znode. */
    readonly path: string,
    problem: string,
    options?: { readonly cause?: unknown },
  ) {
    super(`the data of ${path} ${problem}`, options);
  }
}
brandError(DataFormatError, 'DataFormatError');

const utf8 = new TextDecoder('utf-8', { fatal: true });

function decodeText(path: string, data: Uint8Array): string {
  try {
    return utf8.decode(data);
  } catch {
    throw new DataFormatError(path, 'is not valid UTF-8; store it as UTF-8, or read the bytes from the data property');
  }
}

/**
 * Parses a znode's data as JSON.
 * @internal
 */
export function decodeJson(path: string, data: Uint8Array): unknown {
  const text = decodeText(path, data);
  try {
    return JSON.parse(text);
  } catch (cause) {
    // The parser's message quotes the data, which may be secret, so it is not part of this message.
    throw new DataFormatError(path, `is ${text === '' ? 'empty, which is ' : ''}not valid JSON; store JSON, or use text or data`, {
      cause,
    });
  }
}

const PATH = Symbol('path');

/** An object with accessors. The path is in `path` if the object has such a field, and otherwise in a hidden property. */
interface Holder {
  readonly [PATH]?: string;
  readonly path: string;
  readonly data?: Uint8Array;
  readonly previousData?: Uint8Array;
}

type Decoder = (path: string, data: Uint8Array) => unknown;

function decoding(field: 'data' | 'previousData', decode: Decoder): (this: Holder) => unknown {
  return function (this: Holder): unknown {
    const data = this[field];
    return data === undefined ? undefined : decode(this[PATH] ?? this.path, data);
  };
}

const refuse = decoding('data', (path) => {
  throw new DataFormatError(path, 'is not in this result; set withData, and check that the caller has READ permission');
});

/** Descriptors are shared, so that all objects of one kind keep the same hidden class. */
const text = { get: decoding('data', decodeText), configurable: true };
const json = { value: decoding('data', decodeJson), configurable: true, writable: true };
const previousText = { get: decoding('previousData', decodeText) };
const previousJson = { value: decoding('previousData', decodeJson) };
const absentText = { get: refuse };
const absentJson = { value: refuse };

/**
 * Adds the accessors to `holder`, in place. If `hasData` is false, `data` is only a placeholder, and the accessors throw.
 * @internal
 */
export function withAccessors<T extends { readonly data: Uint8Array }>(holder: T, path: string, hasData = true): T & DataAccessors {
  Object.defineProperty(holder, PATH, { value: path });
  Object.defineProperty(holder, 'text', hasData ? text : absentText);
  return Object.defineProperty(holder, 'json', hasData ? json : absentJson) as T & DataAccessors;
}

/** Adds the accessors to a watch event, in place. */
export function withEventAccessors<T extends Holder>(event: T): T & EventAccessors {
  if (event.data !== undefined) Object.defineProperty(event, 'text', text);
  if (event.previousData !== undefined) Object.defineProperties(event, { previousText, previousJson });
  return Object.defineProperty(event, 'json', json) as T & EventAccessors;
}
