/** Human-readable formatting of numbers. */

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;

/** Formats a duration: `250 ms`, `4 s`, `12 min`, `3 h`, `8 days`. */
export function duration(ms: number): string {
  if (ms < 1_000) return `${Math.round(ms)} ms`;
  if (ms < minuteMs) return `${Math.floor(ms / 1_000)} s`;
  if (ms < hourMs) return `${Math.floor(ms / minuteMs)} min`;
  if (ms < 2 * dayMs) return `${Math.floor(ms / hourMs)} h`;
  return `${Math.floor(ms / dayMs)} days`;
}

/** Formats a time relative to `nowMs`. A time more than a month ago is formatted as a date. */
export function ago(ms: number, nowMs: number): string {
  const passedMs = nowMs - ms;
  if (passedMs < 1_000) return 'just now';
  return passedMs < 31 * dayMs ? `${duration(passedMs)} ago` : new Date(ms).toISOString().slice(0, 10);
}

/** Formats a time in the browser's time zone, with the offset at that time: `2026-01-31 14:05:09 UTC+01:00`. */
export function localTimeText(ms: number): string {
  const offsetMs = -new Date(ms).getTimezoneOffset() * minuteMs;
  const offset = offsetMs === 0 ? '' : `${offsetMs < 0 ? '-' : '+'}${new Date(Math.abs(offsetMs)).toISOString().slice(11, 16)}`;
  return `${new Date(ms + offsetMs).toISOString().slice(0, 19).replace('T', ' ')} UTC${offset}`;
}

/** Formats a size: `512 B`, `1.5 KB`, `20 MB`. */
export function bytes(count: number): string {
  const units = ['B', 'KB', 'MB', 'GB', 'TB'];
  let value = count;
  let unit = 0;
  while (value >= 1_000 && unit < units.length - 1) {
    value /= 1_000;
    unit += 1;
  }
  return `${value < 10 && unit > 0 ? value.toFixed(1) : Math.round(value)} ${units[unit] ?? ''}`;
}

/** Formats an integer with thousands separators: `12,345`. */
export function formatCount(count: number): string {
  return count.toLocaleString('en-US');
}
