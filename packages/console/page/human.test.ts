import { ago, bytes, duration, localTimeText } from './human';

test.each([
  [250, '250 ms'],
  [4_900, '4 s'],
  [12 * 60_000, '12 min'],
  [47 * 3_600_000, '47 h'],
  [8 * 86_400_000, '8 days'],
])('formats %d ms as %s', (ms, text) => expect(duration(ms)).toBe(text));

test('formats old timestamps as dates', () => {
  const nowMs = Date.UTC(2026, 5, 15);
  expect([ago(nowMs, nowMs), ago(nowMs - 60_000, nowMs), ago(Date.UTC(2025, 0, 2), nowMs)]).toEqual([
    'just now',
    '1 min ago',
    '2025-01-02',
  ]);
});

test.each([
  [0, '0 B'],
  [999, '999 B'],
  [1_500, '1.5 KB'],
  [20_000_000, '20 MB'],
])('formats %d bytes as %s', (count, text) => expect(bytes(count)).toBe(text));

test.each([
  [0, '2026-01-31 12:00:00 UTC'],
  [-60, '2026-01-31 13:00:00 UTC+01:00'],
  [210, '2026-01-31 08:30:00 UTC-03:30'],
])('names the zone of a local time that is %d minutes behind UTC', (minutes, text) => {
  const offset = jest.spyOn(Date.prototype, 'getTimezoneOffset').mockReturnValue(minutes);
  const shown = localTimeText(Date.UTC(2026, 0, 31, 12));
  offset.mockRestore();
  expect(shown).toBe(text);
});
