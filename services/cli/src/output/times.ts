export { localTimeText as isoTime } from '@grove/backup/continuous/reading/moment-text';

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

function twoDigits(value: number): string {
  return String(value).padStart(2, '0');
}
