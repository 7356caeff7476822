import type { Stat } from '@grove/client';
import { textOf } from './cached-znodes';
import type { TakeOptions } from './queue-options';

/**
 * The attempt record of the queue entry NAME, stored as JSON in `attempts/NAME`. It is written when a worker claims the entry, and again if
 * the work fails.
 */
export interface Attempts {
  /** Number of attempts that have started. */
  readonly count: number;
  /** The backoff in milliseconds, counted from the record's modification time. */
  readonly delayMs: number;
  /**
   * The name of the entry that must be taken before this entry is retried, or null. It is chosen when this entry is claimed, and is the
   * first entry in the queue that has never been attempted at that time.
   */
  readonly yieldTo: string | null;
}

export interface AttemptRecord extends Attempts {
  readonly stat: Pick<Stat, 'czxid' | 'mzxid' | 'mtimeMs' | 'version'>;
}

/**
 * If a record's timestamp is more than this far in the future, it was written by a leader whose clock was ahead, and its backoff is
 * ignored.
 */
const CLOCK_SKEW_MS_MAX = 60_000;

/** Decodes an attempt record. Invalid fields get their default values, so that a corrupted record does not block the queue. */
export function decodeAttempts(data: Uint8Array): Attempts {
  let fields: Partial<Record<keyof Attempts, unknown>> = {};
  try {
    fields = { ...(JSON.parse(textOf(data)) as object) };
  } catch {
    // The record is not valid JSON, so use the default values.
  }
  const natural = (value: unknown): number => (typeof value === 'number' && Number.isSafeInteger(value) && value > 0 ? value : 0);
  const { count, delayMs, yieldTo } = fields;
  return { count: natural(count), delayMs: natural(delayMs), yieldTo: typeof yieldTo === 'string' ? yieldTo : null };
}

/** Returns the backoff after the failure of attempt number `attempt`. */
export function backoffMs(attempt: number, { retryDelayMs = 100, maxRetryDelayMs = 60_000 }: TakeOptions): number {
  return attempt < 2 ? 0 : Math.ceil(Math.min(maxRetryDelayMs, retryDelayMs * 2 ** Math.min(attempt - 2, 64)));
}

/** Returns the remaining backoff in milliseconds at time `leaderMs` on the leader's clock, or 0 if the backoff has ended. */
export function remainingBackoffMs({ delayMs, stat }: AttemptRecord, leaderMs: number): number {
  return delayMs === 0 || stat.mtimeMs > leaderMs + CLOCK_SKEW_MS_MAX ? 0 : Math.max(0, stat.mtimeMs + delayMs - leaderMs);
}

/**
 * Returns the order in which to claim the `available` entries, which are given in queue order. Backoff alone does not prevent a failing
 * entry from starving the other entries, because an attempt can take longer than the backoff. Retries are therefore ordered with the least
 * recently attempted entry first, and each retry lets one entry that has never been attempted go ahead of it.
 */
export function claimOrder(available: readonly string[], records: ReadonlyMap<string, AttemptRecord>): readonly string[] {
  const lastAttempt = (name: string): number => records.get(name)?.stat.mzxid ?? 0;
  const retries = available.filter((name) => records.has(name)).sort((one, other) => lastAttempt(other) - lastAttempt(one));
  if (retries.length === 0) return available;
  const untried = new Set(available.filter((name) => !records.has(name)));
  const order = new Set<string>();
  for (const position of available) {
    const name = untried.has(position) ? position : (retries.pop() ?? position);
    const yieldTo = records.get(name)?.yieldTo ?? null;
    if (yieldTo !== null && untried.has(yieldTo)) order.add(yieldTo);
    order.add(name);
  }
  return [...order];
}
