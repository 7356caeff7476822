import { ErrorCode } from '@grove/wire';
import type { Call, Outcome } from './history';

/** Whether a write was applied, as far as its response shows. */
export type WriteStatus =
  /** The write has a position in the total order, whether it succeeded or failed. */
  | 'applied'
  /** The write may or may not have been applied. */
  | 'unknown'
  /** The write was not applied. */
  | 'refused';

const REFUSED: ReadonlySet<number> = new Set([
  ErrorCode.SESSIONEXPIRED,
  ErrorCode.SESSIONMOVED,
  ErrorCode.THROTTLEDOP,
  ErrorCode.CONNECTIONLOSS,
  ErrorCode.NOTREADONLY,
  // AUTHFAILED is returned for a rejected credential, and also for all of the session's requests that were still pending.
  ErrorCode.AUTHFAILED,
]);

export function writeStatusOf(call: Call): WriteStatus {
  if (call.answer === null || call.answer.code === ErrorCode.OUTCOMEUNKNOWN) return 'unknown';
  // SESSIONEXPIRED counts as refused even for a close, because that response does not reveal when the session ended.
  return REFUSED.has(call.answer.code) ? 'refused' : 'applied';
}

/** Whether a read's response describes the tree at some zxid. */
export function isAnsweredRead(call: Call): boolean {
  return call.answer !== null && call.answer.zxid > 0 && writeStatusOf(call) === 'applied';
}

/** The array fields that are compared in order. All other array fields are compared as sets. */
const ORDERED: ReadonlySet<string> = new Set(['results', 'acl', 'quotas']);

/** The timestamp fields, which are not compared with the model. They come from the leader's clock and are checked by a separate rule. */
const TIMES: ReadonlySet<string> = new Set(['ctimeMs', 'mtimeMs']);

/**
 * Describes the first difference between two outcomes, or returns null if they match. Fields missing from the recorded outcome are ignored.
 * A field that is in the recorded outcome but not in the expected outcome counts as a difference.
 */
export function difference(expected: Outcome, recorded: Outcome): string | null {
  for (const [key, value] of Object.entries(recorded)) {
    const expectedValue = (expected as Readonly<Record<string, unknown>>)[key];
    const problem = differenceOf(key, expectedValue, value);
    if (problem !== null) return problem;
  }
  return null;
}

function differenceOf(key: string, expectedValue: unknown, value: unknown): string | null {
  if (TIMES.has(key.slice(key.lastIndexOf('.') + 1)) || value === undefined) return null;
  if (Array.isArray(value)) {
    if (!Array.isArray(expectedValue) || expectedValue.length !== value.length)
      return `${key}: got ${JSON.stringify(value)}, expected ${JSON.stringify(expectedValue)}`;
    const isOrdered = ORDERED.has(key.slice(key.lastIndexOf('.') + 1));
    const left = isOrdered ? (value as unknown[]) : sorted(value);
    const right = isOrdered ? (expectedValue as unknown[]) : sorted(expectedValue);
    for (const [at, each] of left.entries()) {
      const problem = differenceOf(`${key}[${at}]`, right[at], each);
      if (problem !== null) return problem;
    }
    return null;
  }
  if (typeof value === 'object' && value !== null) {
    if (typeof expectedValue !== 'object' || expectedValue === null)
      return `${key}: got ${JSON.stringify(value)}, expected ${JSON.stringify(expectedValue)}`;
    for (const [inner, each] of Object.entries(value)) {
      const problem = differenceOf(`${key}.${inner}`, (expectedValue as Readonly<Record<string, unknown>>)[inner], each);
      if (problem !== null) return problem;
    }
    return null;
  }
  return expectedValue === value ? null : `${key}: got ${JSON.stringify(value)}, expected ${JSON.stringify(expectedValue)}`;
}

function sorted(list: readonly unknown[]): unknown[] {
  return list
    .map((each) => ({ each, key: JSON.stringify(each) }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))
    .map(({ each }) => each);
}
