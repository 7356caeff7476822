/** How far a recovery or a restore advances a sequence counter, so that it passes the numbers that were issued after its source. */

/** The numbers that lost writes may have used under one parent. Some clients use sequence numbers as fencing tokens. */
export const LOST_NUMBERS = 1_000_000;

/**
 * An earlier recovery from the same source may be unknown, so the skip grows with the source's age: with its logarithm, because sequence
 * numbers have only 31 bits. It grows by a million whenever the age plus `AGE_OFFSET_MS` grows by a tenth.
 */
const SKIP_PER_LOG_AGE = 10_500_000;
const AGE_OFFSET_MS = 600_000;

export function skipForAge(ageMs: number): number {
  return Math.floor(SKIP_PER_LOG_AGE * Math.log1p(Math.abs(ageMs) / AGE_OFFSET_MS));
}
