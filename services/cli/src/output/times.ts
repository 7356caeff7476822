/** Formats the local time of day with milliseconds. */
export function clockTime(ms: number): string {
  const date = new Date(ms);
  return `${twoDigits(date.getHours())}:${twoDigits(date.getMinutes())}:${twoDigits(date.getSeconds())}.${String(date.getMilliseconds()).padStart(3, '0')}`;
}

/** Formats the local date and time with seconds. */
export function dateAndTime(ms: number): string {
  const date = new Date(ms);
  return `${date.getFullYear()}-${twoDigits(date.getMonth() + 1)}-${twoDigits(date.getDate())} ${clockTime(ms).slice(0, 8)}`;
}

/** Formats the local time in ISO 8601, with milliseconds and the zone's offset. */
export function isoTime(ms: number): string {
  const minutes = -new Date(ms).getTimezoneOffset();
  const offset = `${minutes < 0 ? '-' : '+'}${twoDigits(Math.floor(Math.abs(minutes) / 60))}:${twoDigits(Math.abs(minutes) % 60)}`;
  return `${dateAndTime(ms).slice(0, 10)}T${clockTime(ms)}${minutes === 0 ? 'Z' : offset}`;
}

function twoDigits(value: number): string {
  return String(value).padStart(2, '0');
}
