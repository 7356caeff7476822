import type { JSX } from 'preact';
import { localTimeText } from '../human';

/** A time in the browser's time zone, with UTC as a tooltip. `ms` is in Unix milliseconds. */
export function LocalTime({ ms = '0' }: { readonly ms: string | undefined }): JSX.Element {
  const utc = new Date(Number(ms)).toISOString();
  return (
    <time dateTime={utc} title={utc}>
      {localTimeText(Number(ms))}
    </time>
  );
}
