/** Median, minimum and maximum over several rounds. */
export interface Spread {
  readonly median: number;
  readonly min: number;
  readonly max: number;
}

/** @throws RangeError if `values` is empty. */
export function spread(values: readonly number[]): Spread {
  const sorted = values.toSorted((a, b) => a - b);
  const min = sorted[0];
  const max = sorted[sorted.length - 1];
  const upper = sorted[Math.floor(sorted.length / 2)];
  const lower = sorted[Math.floor((sorted.length - 1) / 2)];
  if (min === undefined || max === undefined || upper === undefined || lower === undefined) {
    throw new RangeError('no values');
  }
  return { median: (lower + upper) / 2, min, max };
}

/** Returns the smallest value that is not exceeded by at least `share` of the values. @throws RangeError if `values` is empty. */
export function percentile(values: readonly number[], share: number): number {
  const value = values.toSorted((a, b) => a - b)[Math.max(0, Math.ceil(values.length * share) - 1)];
  if (value === undefined) throw new RangeError('no values');
  return value;
}

/**
 * Computes sum(values) / sum(bases) for paired samples. In the result, `median` is this ratio, and `min` and `max` are two standard errors
 * below and above it.
 */
export function ratioOfSums(values: readonly number[], bases: readonly number[]): Spread {
  const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);
  const ratio = sum(values) / sum(bases);
  const squares = sum(values.map((value, at) => (value - ratio * (bases[at] ?? 0)) ** 2));
  const error = Math.sqrt((squares * values.length) / Math.max(1, values.length - 1)) / sum(bases);
  return { median: ratio, min: ratio - 2 * error, max: ratio + 2 * error };
}
