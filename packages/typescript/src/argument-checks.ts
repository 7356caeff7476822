/** Run-time checks of arguments, for callers without type checking. Every failure is a TypeError. */

export interface OptionType {
  /** Describes the valid values. This text completes the error message "NAME must be ...". */
  readonly expected: string;
  accepts(value: unknown): boolean;
}

export type OptionTypes = Readonly<Record<string, OptionType | undefined>>;

/**
 * Converts an option value to a number. Numeric strings, such as those from environment variables, are accepted.
 * @internal
 */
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

/** Returns true for an array, a promise, an AbortSignal or a Date. */
function isOtherArgument(value: object): boolean {
  return Array.isArray(value) || 'then' in value || 'aborted' in value || ('getTime' in value && isDate(value));
}

/**
 * Validates an options object, and rejects unknown names. Null and undefined values count as absent.
 * @internal
 */
export function checkOptions(options: unknown, types: OptionTypes): void {
  if (typeof options !== 'object' || options === null || isOtherArgument(options)) {
    throw new TypeError(`options must be an object with keys such as ${Object.keys(types).join(', ')}; check the order of the arguments`);
  }
  for (const key in options) {
    const value = (options as Record<string, unknown>)[key];
    if (value === undefined) continue;
    const type = types[key];
    if (type === undefined) throw new TypeError(`unknown option ${key}; use ${Object.keys(types).join(', ')}`);
    if (value !== null && !type.accepts(value)) throw new TypeError(`${key} must be ${type.expected}`);
  }
}

/**
 * Returns true for an object literal. A method that is often passed as a listener, such as `close`, treats only such an argument as its
 * options. The test does not name `Object.prototype`, which differs between realms.
 * @internal
 */
export function isObjectLiteral(value: unknown): value is object {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) === null;
}
