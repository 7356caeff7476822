import { SettingError } from '../storage/location';
import { MomentError, momentOf } from './moment-text';

export type Moment =
  | { readonly type: 'latest' }
  | { readonly type: 'zxid'; readonly zxid: number }
  | { readonly type: 'time'; readonly timeMs: number };

/** A write: its zxid and its cluster time. */
export interface Point {
  readonly zxid: number;
  readonly timeMs: number;
}

/** Parses the value of `--at`: a zxid, a date and time (local unless it has a zone), or a duration before `nowMs`. */
export function parseMoment(input: string, nowMs: number): Moment {
  try {
    const moment = momentOf(input, nowMs);
    return typeof moment === 'number' ? { type: 'zxid', zxid: moment } : { type: 'time', timeMs: moment.getTime() };
  } catch (error) {
    throw error instanceof MomentError ? new SettingError(`--at is invalid. ${error.message}`) : error;
  }
}

export function pointText({ zxid, timeMs }: Point): string {
  return timeMs === 0 ? `zxid ${zxid}` : `zxid ${zxid} (${new Date(timeMs).toISOString()})`;
}
