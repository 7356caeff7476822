import { UNIT_MS, parseDuration } from '@grove/platform/duration';
import { InvalidArgumentError } from 'commander';

export interface DurationRule {
  /** The unit of a number without a unit, and of the parser's result. */
  readonly unit: 's' | 'ms';
  readonly requiresUnit?: boolean;
  readonly allowsZero?: boolean;
  readonly maxMs?: number;
}

/** Returns a parser for durations such as `500ms`, `30s` and `1h30m`. A result in milliseconds is always an integer. */
export function durationIn({
  unit,
  requiresUnit = false,
  allowsZero = false,
  maxMs = Number.MAX_SAFE_INTEGER,
}: DurationRule): (text: string) => number {
  return (text) => {
    if (requiresUnit && parseDuration(text) === null)
      throw new InvalidArgumentError('Expected a duration with a unit, such as 500ms, 30s, 1h30m or 7d.');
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
  return text.trim() === '' ? NaN : (parseDuration(text) ?? Number(text) * bareUnitMs);
}
