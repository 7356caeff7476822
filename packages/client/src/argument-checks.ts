/** Run-time checks of arguments, for callers without type checking. Every failure is a TypeError. */

export interface OptionType {
  /** Describes the valid values. This text completes the error message "NAME must be ...". */
  readonly expected: string;
  accepts(value: unknown): boolean;
}

export type OptionTypes = Readonly<Record<string, OptionType | undefined>>;

/** Converts an option value to a number. Numeric strings, such as those from environment variables, are accepted. */
export function numberOf(value: unknown): number {
  if (typeof value === 'number') return value;
  return typeof value === 'string' && value.trim() !== '' ? Number(value) : NaN;
}

/**
 * Validators for use with `checkOptions`.
 * @internal
 */
export const optionTypes = {
  unchecked: { expected: '', accepts: () => true },
  flag: { expected: 'true or false', accepts: (value) => typeof value === 'boolean' || value === 0 || value === 1 || value === 'true' },
  number: { expected: 'a number', accepts: (value) => !Number.isNaN(numberOf(value)) },
  int32: { expected: 'a 32-bit integer', accepts: (value) => (numberOf(value) | 0) === numberOf(value) },
  list: { expected: 'an array', accepts: (value) => typeof value === 'object' && value !== null && Symbol.iterator in value },
  bytes: { expected: 'a Uint8Array', accepts: (value) => ArrayBuffer.isView(value) },
  callback: { expected: 'a function', accepts: (value) => typeof value === 'function' || value === false },
  signal: { expected: 'an AbortSignal', accepts: (value) => typeof (value as Partial<AbortSignal>).addEventListener === 'function' },
} as const satisfies OptionTypes;

export function oneOf(...names: readonly string[]): OptionType {
  return { expected: `one of ${names.join(', ')}`, accepts: (value) => names.includes(value as string) };
}

/**
 * Throws a TypeError if `value` is not a function.
 * @internal
 */
export function checkFunction(value: unknown, name: string): void {
  if (typeof value !== 'function') throw new TypeError(`${name} must be a function, not ${typeof value}; check the order of the arguments`);
}

/** Does not use `instanceof`, which fails for a Date from another realm, as in a test runner. */
export function isDate(value: unknown): value is Date {
  return Object.prototype.toString.call(value) === '[object Date]';
}

/** Likely guesses for `version`. If one were ignored, the write would be unconditional. */
const VERSION_SYNONYM = /^(expected|if|acl|expected_?acl)_?version$/i;

/** Returns true for an array, a promise, an AbortSignal or a Date. */
function isOtherArgument(value: object): boolean {
  return Array.isArray(value) || 'then' in value || 'aborted' in value || ('getTime' in value && isDate(value));
}

/**
 * Validates an options object. Null and undefined values count as absent. Unknown keys are allowed, because callers share options objects
 * between different calls. However, an unknown key is rejected if it looks like a misspelling of an option that is absent.
 * @internal
 */
export function checkOptions(options: unknown, types: OptionTypes): void {
  if (typeof options !== 'object' || options === null || isOtherArgument(options)) {
    throw new TypeError(`options must be an object with keys such as ${Object.keys(types).join(', ')}; check the order of the arguments`);
  }
  for (const key in options) {
    const value = (options as Record<string, unknown>)[key];
    if (value === undefined || value === null) continue;
    const type = types[key];
    if (type === undefined) {
      if ('version' in types && VERSION_SYNONYM.test(key) && ((options as { version?: unknown }).version ?? null) === null)
        throw new TypeError(`unknown option ${key}; did you mean version?`);
      const intended = Object.keys(types).find((name) => !(name in options) && isMisspelling(key, name));
      if (intended !== undefined) throw new TypeError(`unknown option ${key}; did you mean ${intended}?`);
    } else if (!type.accepts(value)) throw new TypeError(`${key} must be ${type.expected}`);
  }
}

/** Like `checkOptions`, but rejects every unknown key. Used where an ignored key could silently drop a condition. */
export function checkKnownOptions(options: object, types: OptionTypes): void {
  checkOptions(options, types);
  for (const [key, value] of Object.entries(options)) {
    if (value !== undefined && !Object.hasOwn(types, key))
      throw new TypeError(`unknown option ${key}; use ${Object.keys(types).join(', ')}`);
  }
}

/** Minimum length of an option name for typo detection by edit distance. Shorter names are often one edit away from an unrelated word. */
const EDITED_NAME_LENGTH_MIN = 5;

/**
 * Returns true if `key` differs from `name` only by letter case, snake case, a missing `Ms` suffix, or one wrong, missing or extra letter.
 */
function isMisspelling(key: string, name: string): boolean {
  const normalizedKey = key.toLowerCase().replaceAll('_', '');
  const known = name.toLowerCase();
  if (normalizedKey === known || `${normalizedKey}ms` === known) return true;
  if (known.length < EDITED_NAME_LENGTH_MIN) return false;
  let at = 0;
  while (at < known.length && normalizedKey[at] === known[at]) at++;
  const suffix = normalizedKey.slice(at + 1);
  return suffix === known.slice(at + 1) || suffix === known.slice(at) || normalizedKey.slice(at) === known.slice(at + 1);
}
