import { UNIT_MS, parseDuration } from '@grove/platform/duration';

const EXPECTED =
  'Expected a zxid (1234 or 0x4d2), a time (14:30, "yesterday 14:30" or 2026-01-31T14:30:00, with Z or an offset unless it is local time), ' +
  'or a duration ("10m ago", "1 week ago").';

const DAY = /^(?:(\d{4}-\d\d-\d\d)(?:t(?=\d))?|(today|yesterday))(?: at(?= ))? ?/i;
const CLOCK = /^(\d?\d:\d\d)(?:(:\d\d)(?:[.,](\d+))?)? ?(?:(z|utc)|([+-])(\d\d)(?::?([0-5]\d))?)?$/i;
const WEEKS = /^(\d+(?:\.\d+)?) ?w(?:eeks?)? ?/;
const UNIT_WORDS = /\s*(?:(s)ec(?:ond)?|(m)in(?:ute)?|(h)our|(d)ay)s?\s*/g;
/** A POSIX time zone without daylight saving time, such as `IST-5:30`. Its offset is UTC minus the local time. */
const FIXED_ZONE = /^(?:[a-z]{3,}|<[\w+-]+>)([+-]?)(\d\d?)(?::([0-5]\d))?$/i;
const MINUTE_MS = 60_000;

/** The text is not a moment. The message is a sentence. */
export class MomentError extends Error {}

/** Parses a zxid, a day or a time of day or both, or a duration before `nowMs`. */
export function momentOf(input: string, nowMs: number): Date | number {
  const text = input.trim().replace(/\s+/g, ' ');
  if (/^(?:0|[1-9]\d*|0x[\da-f]+)$/i.test(text)) {
    if (!Number.isSafeInteger(Number(text))) throw new MomentError('The zxid is too large.');
    return Number(text);
  }
  const agoMs = elapsedOf(text.replace(/ ago$/, '').replace(/^an? /, '1 '));
  const timeMs = agoMs === null ? timeOf(text, nowMs) : Math.floor(nowMs - agoMs);
  if (!(timeMs >= 0)) throw new MomentError('The time is before 1970.');
  return new Date(timeMs);
}

/** Formats a time in ISO 8601, in the local zone and with its offset. */
export function localTimeText(timeMs: number): string {
  const offsetMs = -offsetAt(timeMs);
  const offset = offsetMs === 0 ? 'Z' : `${offsetMs < 0 ? '-' : '+'}${new Date(Math.abs(offsetMs)).toISOString().slice(11, 16)}`;
  return new Date(timeMs + offsetMs).toISOString().replace('Z', offset);
}

/** A duration is elapsed time: a day has 24 hours, even if the clocks change. */
function elapsedOf(text: string): number | null {
  const [weeksText = '', weeks = '0'] = WEEKS.exec(text) ?? [];
  const remainderMs = text !== '' && text === weeksText ? 0 : parseDuration(text.slice(weeksText.length).replace(UNIT_WORDS, '$1$2$3$4'));
  return remainderMs === null ? null : Number(weeks) * 7 * UNIT_MS.d + remainderMs;
}

function timeOf(text: string, nowMs: number): number {
  const [dayText = '', givenDate, dayName = 'today'] = DAY.exec(text) ?? [];
  const clockText = dayText !== '' && dayText === text ? '00:00' : text.slice(dayText.length);
  const [, minute, second = ':00', fraction = '', utc, sign, offsetHours = '0', offsetMinutes = '0'] = CLOCK.exec(clockText) ?? [];
  if (minute === undefined) throw new MomentError(EXPECTED);
  const isLocal = utc === undefined && sign === undefined;
  if (isLocal) requireKnownZone();
  const aheadMs = isLocal ? -offsetAt(nowMs) : (sign === '-' ? -1 : 1) * (Number(offsetHours) * 60 + Number(offsetMinutes)) * MINUTE_MS;
  // "Today" and "yesterday" are calendar days in the zone of the given time.
  const isToday = givenDate === undefined && dayName.toLowerCase() === 'today';
  const date = givenDate ?? new Date(nowMs + aheadMs - (isToday ? 0 : UNIT_MS.d)).toISOString().slice(0, 10);
  const wallClock = `${date}T${minute.padStart(5, '0')}${second}.${fraction.padEnd(3, '0').slice(0, 3)}Z`;
  const wallMs = Date.parse(wallClock);
  // Date.parse accepts days such as February 30.
  if (Number.isNaN(wallMs) || Math.abs(aheadMs) >= UNIT_MS.d || new Date(wallMs).toISOString() !== wallClock)
    throw new MomentError('This date or time does not exist.');
  const timeMs = isLocal ? localTimeOf(wallMs) : wallMs - aheadMs;
  if (isToday && timeMs > nowMs)
    throw new MomentError(`This time is later than now (${localTimeText(nowMs)}). For the previous day, use "yesterday ${clockText}".`);
  return timeMs;
}

/** Returns UTC minus the local time. */
function offsetAt(timeMs: number): number {
  const [, sign, hours, minutes = '0'] = FIXED_ZONE.exec(process.env['TZ'] ?? '') ?? [];
  if (hours === undefined) return new Date(timeMs).getTimezoneOffset() * MINUTE_MS;
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * MINUTE_MS;
}

/** For a TZ that is not the name of a zone, Node.js silently uses UTC or ignores daylight saving time. */
function requireKnownZone(): void {
  const zone = process.env['TZ'] ?? '';
  if (zone === '' || FIXED_ZONE.test(zone)) return;
  try {
    new Intl.DateTimeFormat('en', { timeZone: zone.replace(/^:/, '') });
  } catch {
    throw new MomentError(
      `The time zone TZ=${zone} is unknown. Set TZ to a name such as Europe/Berlin, or add an offset such as +01:00, or Z.`,
    );
  }
}

/** Converts a local wall-clock time, given as if it were UTC. A change to or from daylight saving time skips or repeats such times. */
function localTimeOf(wallMs: number): number {
  const offsets = new Set([offsetAt(wallMs - UNIT_MS.d), offsetAt(wallMs + UNIT_MS.d)]);
  const [timeMs, other] = [...offsets].map((offset) => wallMs + offset).filter((ms) => ms - offsetAt(ms) === wallMs);
  if (timeMs !== undefined && other === undefined) return timeMs;
  throw new MomentError(
    `This local time ${timeMs === undefined ? 'does not exist' : 'occurs twice'}, because the clocks change. Add an offset such as +01:00, or Z.`,
  );
}
