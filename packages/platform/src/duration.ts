/** The duration syntax of the CLI and the HTTP API. */

export const UNIT_MS = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 } as const;
const UNITS = Object.entries(UNIT_MS);
/** Matches amounts with units. Each unit may appear once, and larger units come first. */
const WITH_UNITS = new RegExp(`^${UNITS.map(([unit]) => String.raw`(?:(\d+(?:\.\d+)?|\.\d+)${unit})?`).join('')}$`);

/** Returns the milliseconds in a duration such as `500ms`, `1.5h` or `1h30m`, or null for any other text, including a bare number. */
export function parseDuration(text: string): number | null {
  const amounts = text === '' ? null : WITH_UNITS.exec(text);
  if (amounts === null) return null;
  // Round to nanoseconds, because 1.1 * 1000 is not an integer in floating point.
  return UNITS.reduce((sum, [, unitMs], index) => sum + Number((Number(amounts[index + 1] ?? 0) * unitMs).toFixed(6)), 0);
}
