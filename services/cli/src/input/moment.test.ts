import { momentOf } from './moment';

const NOW_MS = Date.UTC(2026, 5, 1, 12);

/** Simulates Central European Time in 2026. */
beforeEach(() => {
  jest.replaceProperty(process, 'env', {});
  const [summerStartMs, summerEndMs] = [Date.UTC(2026, 2, 29, 1), Date.UTC(2026, 9, 25, 1)];
  jest.spyOn(Date.prototype, 'getTimezoneOffset').mockImplementation(function (this: Date) {
    return this.getTime() >= summerStartMs && this.getTime() < summerEndMs ? -120 : -60;
  });
});
afterEach(() => jest.restoreAllMocks());

test.each([
  ['0', 0],
  [' 1234 ', 1234],
  ['0x4D2', 1234],
  ['2026-01-31T14:30:05.123456Z', new Date('2026-01-31T14:30:05.123Z')],
  ['2026-01-31 14:30 UTC', new Date('2026-01-31T14:30Z')],
  ['2026-01-31T14:30:00-0530', new Date('2026-01-31T20:00Z')],
  ['2026-01-31T14:30', new Date('2026-01-31T13:30Z')],
  ['2026-03-29T03:00', new Date('2026-03-29T01:00Z')],
  ['2026-05-31', new Date('2026-05-30T22:00Z')],
  ['10m ago', new Date('2026-06-01T11:50Z')],
  ['1h30m', new Date('2026-06-01T10:30Z')],
  ['1 day 2 hours ago', new Date('2026-05-31T10:00Z')],
  ['500ms ago', new Date(NOW_MS - 500)],
  ['1 week ago', new Date('2026-05-25T12:00Z')],
  ['2w1d', new Date('2026-05-17T12:00Z')],
  ['an hour ago', new Date('2026-06-01T11:00Z')],
  ['today', new Date('2026-05-31T22:00Z')],
  ['yesterday', new Date('2026-05-30T22:00Z')],
  ['9:30', new Date('2026-06-01T07:30Z')],
  ['14:00', new Date(NOW_MS)],
  ['11:30:05 UTC', new Date('2026-06-01T11:30:05Z')],
  ['Yesterday  at 14:30', new Date('2026-05-31T12:30Z')],
  ['yesterday 23:00+13:00', new Date('2026-06-01T10:00Z')],
])('parses %j', (text, moment) => {
  expect(momentOf(text, NOW_MS)).toEqual(moment);
});

test.each([
  ...['', '-5', '0930', '1.5', '1e3', '10 ago', '10M ago', '1 month ago', '14:3', '01/02/2026', 'tomorrow', 'yesterday at'].map((text) => [
    text,
    'Expected',
  ]),
  ['14:30', 'later than now (2026-06-01T14:00:00.000+02:00). For the previous day, use "yesterday 14:30"'],
  ['24:00', 'does not exist'],
  ['9007199254740993', 'too large'],
  ['2026-02-30', 'does not exist'],
  ['2026-01-31T25:00', 'does not exist'],
  ['2026-01-31T14:30+25:00', 'does not exist'],
  ['2026-03-29T02:30', 'does not exist, because the clocks change'],
  ['2026-10-25T02:30', 'occurs twice'],
  ['99999d ago', 'before 1970'],
])('rejects %j', (text, message) => {
  expect(() => momentOf(text, NOW_MS)).toThrow(message);
});

test.each([
  ['IST-5:30', '09:00'],
  ['<-03>3', '17:30'],
  ['Europe/Berlin', '13:30'],
])('a local time with TZ=%s is %s UTC', (zone, time) => {
  process.env['TZ'] = zone;
  expect(momentOf('2026-01-31T14:30', NOW_MS)).toEqual(new Date(`2026-01-31T${time}Z`));
});

test.each(['CET-1CEST,M3.5.0,M10.5.0/3', 'Europe/Berln'])('with TZ=%s, a time needs an offset', (zone) => {
  process.env['TZ'] = zone;
  expect(() => momentOf('2026-01-31T14:30', NOW_MS)).toThrow(`TZ=${zone} is unknown`);
  expect(momentOf('2026-01-31T14:30Z', NOW_MS)).toEqual(new Date('2026-01-31T14:30Z'));
});

test.each([
  ['yesterday 14:30', '2026-03-29T12:00Z', '2026-03-28T13:30Z'],
  ['yesterday', '2026-03-29T22:30Z', '2026-03-28T23:00Z'],
  ['yesterday', '2026-10-25T22:30Z', '2026-10-23T22:00Z'],
  ['02:30+01:00', '2026-10-25T12:00Z', '2026-10-25T01:30Z'],
  ['1 week ago', '2026-03-30T12:00Z', '2026-03-23T12:00Z'],
])('parses %j at %s, after the clocks have changed', (text, now, time) => {
  expect(momentOf(text, Date.parse(now))).toEqual(new Date(time));
});
