import { decodeUtf8, encodeUtf8 } from '../encoding/utf8';

/** The znodes of a queue. `entries` and `taken` are those of kazoo's LockingQueue. */
export function queueLayout(path: string): Readonly<Record<'entries' | 'taken' | 'attempts' | 'delayed' | 'line' | 'dead', string>> {
  return {
    entries: `${path}/entries`,
    taken: `${path}/taken`,
    attempts: `${path}/attempts`,
    delayed: `${path}/delayed`,
    line: `${path}/line`,
    dead: `${path}/dead`,
  };
}

/** The name of an item: its priority, its delay while it is in `delayed`, and its sequence number. */
export const ITEM_NAME = /^entry-(\d{3})-(?:(\d+)ms-)?(-\d{9,10}|\d{10})$/;

/** Returns the priority in an item's name. */
export function itemPriority(name: string): number {
  return Number(name.slice('entry-'.length, 'entry-000'.length));
}

/** Returns the path with which a sequential create adds an item to the queue at `path`. */
export function itemPrefix(path: string, priority: number, delayMs = 0): string {
  const name = `entry-${String(priority).padStart(3, '0')}-`;
  return delayMs === 0 ? `${path}/entries/${name}` : `${path}/delayed/${name}${delayMs}ms-`;
}

/** The JSON content of `attempts/NAME`. It is written with each claim, so that a crash counts as an attempt, and after a failure. */
export interface Attempts {
  readonly count: number;
  /** The backoff, counted from the record's modification time. */
  readonly delayMs: number;
  /** The error of the last failed attempt. */
  readonly error: string;
  /** True until the outcome of the latest attempt is recorded. */
  readonly isOpen: boolean;
  /** The limits of an open attempt, or 0. The processing time is counted like the backoff. */
  readonly maxAttempts: number;
  readonly processingMs: number;
}

/** A longer record is invalid. */
export const ATTEMPTS_BYTES_MAX = 2_000;

/** Omits the fields that are 0 or empty. */
export function encodeAttempts(attempts: Partial<Attempts>): Uint8Array {
  return encodeUtf8(JSON.stringify(attempts, (_, value: unknown) => (value === 0 || value === '' ? undefined : value)));
}

/** Invalid fields are 0 or empty, so that a corrupted record does not block the queue. */
export function decodeAttempts(data: Uint8Array | undefined): Attempts {
  const natural = (value: unknown): number => (typeof value === 'number' && Number.isSafeInteger(value) && value > 0 ? value : 0);
  try {
    const { count, delayMs, error, isOpen, maxAttempts, processingMs } = JSON.parse(
      (data && decodeUtf8(data.subarray(0, ATTEMPTS_BYTES_MAX))) ?? '{}',
    ) as Record<string, unknown>;
    return {
      count: Math.min(natural(count), 2 ** 30),
      delayMs: natural(delayMs),
      error: typeof error === 'string' ? error : '',
      isOpen: isOpen === true,
      maxAttempts: natural(maxAttempts),
      processingMs: natural(processingMs),
    };
  } catch {
    return decodeAttempts(undefined);
  }
}
