import { InvalidArgumentError } from 'commander';

const UNIT_MS = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 } as const;
const UNITS = Object.entries(UNIT_MS);
/** Matches amounts with units. Each unit may appear once, and larger units come first. */
const WITH_UNITS = new RegExp(`^${UNITS.map(([unit]) => String.raw`(?:(\d+(?:\.\d+)?|\.\d+)${unit})?`).join('')}$`);

export interface DurationRule {
  /** The unit of a number without a unit, and of the parser's result. */
  readonly unit: 's' | 'ms';
  readonly allowsZero?: boolean;
  readonly maxMs?: number;
}

/** Returns a parser for durations such as `500ms`, `30s` and `1h30m`. A result in milliseconds is always an integer. */
export function durationIn({ unit, allowsZero = false, maxMs = Number.MAX_SAFE_INTEGER }: DurationRule): (text: string) => number {
  return (text) => {
    const ms = millisecondsOf(text, UNIT_MS[unit]);
    if (!(ms >= 0)) {
      throw new InvalidArgumentError(
        `Expected a duration such as 500ms, 30s, 1h30m or 7d, or a number of ${unit === 's' ? 'seconds' : 'milliseconds'}.`,
      );
    }
    if (ms === 0 && !allowsZero) throw new InvalidArgumentError('Expected a duration greater than 0.');
    if (ms > maxMs) throw new InvalidArgumentError(`Expected a duration of at most ${Math.floor(maxMs / UNIT_MS.d)}d.`);
    if (unit === 'ms' && !Number.isInteger(ms)) throw new InvalidArgumentError('Expected a whole number of milliseconds.');
    return ms / UNIT_MS[unit];
  };
}

/** Returns NaN if the text is not a duration. */
function millisecondsOf(text: string, bareUnitMs: number): number {
  if (text.trim() === '') return NaN;
  const amounts = WITH_UNITS.exec(text);
  if (amounts === null) return Number(text) * bareUnitMs;
  // Round to nanoseconds, because 1.1 * 1000 is not an integer in floating point.
  return UNITS.reduce((sum, [, unitMs], index) => sum + Number((Number(amounts[index + 1] ?? 0) * unitMs).toFixed(6)), 0);
}
