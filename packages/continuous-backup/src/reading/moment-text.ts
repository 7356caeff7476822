import { UNIT_MS, parseDuration } from '@grove/wire';

const EXPECTED =
  'Expected a zxid (1234 or 0x4d2), a time (2026-01-31T14:30:00, with Z or an offset unless it is local time), or a duration ("10m ago").';

const TIME = /^(\d{4}-\d\d-\d\d)(?:[t ](\d\d:\d\d)(?:(:\d\d)(?:[.,](\d+))?)? ?(?:(z|utc)|([+-]\d\d)(?::?(\d\d))?)?)?$/i;
const UNIT_WORDS = /\s*(?:(s)ec(?:ond)?|(m)in(?:ute)?|(h)our|(d)ay)s?\s*/g;
const MINUTE_MS = 60_000;

/** The text is not a moment. The message is a sentence. */
export class MomentError extends Error {}

/** Parses a zxid, an ISO 8601 time, or a duration before `nowMs`. */
export function momentOf(given: string, nowMs: number): Date | number {
  const text = given.trim();
  if (/^(?:0|[1-9]\d*|0x[\da-f]+)$/i.test(text)) {
    if (!Number.isSafeInteger(Number(text))) throw new MomentError('The zxid is too large.');
    return Number(text);
  }
  const agoMs = parseDuration(text.replace(/\s+ago$/, '').replace(UNIT_WORDS, '$1$2$3$4'));
  const timeMs = agoMs === null ? timeOf(text) : Math.floor(nowMs - agoMs);
  if (!(timeMs >= 0)) throw new MomentError('The time is before 1970.');
  return new Date(timeMs);
}

function timeOf(text: string): number {
  const [, date, minute = '00:00', second = ':00', fraction = '', utc, offsetHours, offsetMinutes = '00'] = TIME.exec(text) ?? [];
  if (date === undefined) throw new MomentError(EXPECTED);
  const wallClock = `${date}T${minute}${second}.${fraction.padEnd(3, '0').slice(0, 3)}`;
  const wallMs = Date.parse(`${wallClock}Z`);
  const isLocal = utc === undefined && offsetHours === undefined;
  const timeMs = offsetHours === undefined ? wallMs : Date.parse(`${wallClock}${offsetHours}:${offsetMinutes}`);
  // Date.parse accepts days such as February 30.
  if (Number.isNaN(timeMs) || new Date(wallMs).toISOString() !== `${wallClock}Z`)
    throw new MomentError('This date or time does not exist.');
  return isLocal ? localTimeOf(wallMs) : timeMs;
}

/** Converts a local wall-clock time, given as if it were UTC. A change to or from daylight saving time skips or repeats such times. */
function localTimeOf(wallMs: number): number {
  const offsetAt = (ms: number): number => new Date(ms).getTimezoneOffset() * MINUTE_MS;
  const offsets = new Set([offsetAt(wallMs - UNIT_MS.d), offsetAt(wallMs + UNIT_MS.d)]);
  const [timeMs, other] = [...offsets].map((offset) => wallMs + offset).filter((ms) => ms - offsetAt(ms) === wallMs);
  if (timeMs !== undefined && other === undefined) return timeMs;
  throw new MomentError(
    `This local time ${timeMs === undefined ? 'does not exist' : 'occurs twice'}, because the clocks change. Add an offset such as +01:00, or Z.`,
  );
}
