import { decodeUtf8, encodeUtf8 } from '@grove/wire';

/** The znodes of a queue. `entries` and `taken` are those of kazoo's LockingQueue. */
export function layoutOf(path: string): Readonly<Record<'entries' | 'taken' | 'attempts' | 'delayed' | 'line', string>> {
  return {
    entries: `${path}/entries`,
    taken: `${path}/taken`,
    attempts: `${path}/attempts`,
    delayed: `${path}/delayed`,
    line: `${path}/line`,
  };
}

export type Layout = ReturnType<typeof layoutOf>;

/** The name of an item: its priority, its delay while it is in `delayed`, and its sequence number. */
export const ITEM_NAME = /^entry-(\d{3})-(?:(\d+)ms-)?(-\d{9,10}|\d{10})$/;

/** Returns the path with which a sequential create adds an item. */
export function itemPrefix({ entries, delayed }: Layout, priority: number, delayMs = 0): string {
  const name = `entry-${String(priority).padStart(3, '0')}-`;
  return delayMs === 0 ? `${entries}/${name}` : `${delayed}/${name}${delayMs}ms-`;
}

/** The JSON content of `attempts/NAME`. It is written with each claim, so that a crash counts as an attempt, and after a failure. */
export interface Attempts {
  readonly count: number;
  /** The backoff, counted from the record's modification time. */
  readonly delayMs: number;
}

export function encodeAttempts(attempts: Attempts): Uint8Array {
  return encodeUtf8(JSON.stringify(attempts));
}

/** Invalid fields are 0, so that a corrupted record does not block the queue. */
export function decodeAttempts(data: Uint8Array | undefined): Attempts {
  const natural = (value: unknown): number => (typeof value === 'number' && Number.isSafeInteger(value) && value > 0 ? value : 0);
  try {
    const { count, delayMs } = JSON.parse(decodeUtf8(data ?? new Uint8Array(0)) ?? '') as Record<string, unknown>;
    return { count: Math.min(natural(count), 2 ** 30), delayMs: natural(delayMs) };
  } catch {
    return { count: 0, delayMs: 0 };
  }
}
