import type { JSX } from 'preact';

/** Formats a time in the browser's time zone, as `2026-01-31 14:05:09`. */
export function localTimeText(ms: number): string {
  return new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, 19).replace('T', ' ');
}

/** A time in the browser's time zone, with UTC as a tooltip. `ms` is in Unix milliseconds. */
export function LocalTime({ ms = '0' }: { readonly ms: string | undefined }): JSX.Element {
  const utc = new Date(Number(ms)).toISOString();
  return (
    <time dateTime={utc} title={utc}>
      {localTimeText(Number(ms))}
    </time>
  );
}
