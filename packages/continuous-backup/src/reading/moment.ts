import { parseDuration } from '@grove/wire';
import { SettingError } from '../storage/location';

export type Moment =
  { readonly type: 'latest' } | { readonly type: 'zxid'; readonly zxid: number } | { readonly type: 'time'; readonly timeMs: number };

/** A write: its zxid and its cluster time. */
export interface Point {
  readonly zxid: number;
  readonly timeMs: number;
}

const TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?) ?(Z|[+-]\d\d:?\d\d)?$/i;

/** Parses the value of `--at`: a zxid, a date and time (local unless it has a zone), or a duration before `nowMs`. */
export function parseMoment(given: string, nowMs: number): Moment {
  const text = given.trim();
  if (/^(\d+|0x[0-9a-f]+)$/i.test(text) && Number.isSafeInteger(Number(text))) return { type: 'zxid', zxid: Number(text) };
  const agoMs = parseDuration(text.replace(/^-| ago$/, ''));
  if (agoMs !== null && agoMs <= nowMs) return { type: 'time', timeMs: Math.floor(nowMs - agoMs) };
  const [, date = '', time = '', zone = ''] = TIME.exec(text) ?? [];
  const timeMs = Date.parse(`${date}T${time}${zone.toUpperCase()}`);
  // Date.parse accepts days such as February 30.
  if (!Number.isNaN(timeMs) && new Date(date).toISOString().startsWith(date)) return { type: 'time', timeMs };
  throw new SettingError('--at must be a zxid, a time such as 2026-03-01T14:30:00Z, or a duration before now such as 15m');
}

export function pointText({ zxid, timeMs }: Point): string {
  return timeMs === 0 ? `zxid ${zxid}` : `zxid ${zxid} (${new Date(timeMs).toISOString()})`;
}
