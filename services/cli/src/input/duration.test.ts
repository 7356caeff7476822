import { durationIn } from './duration';

const seconds = durationIn({ unit: 's' });
const milliseconds = durationIn({ unit: 'ms', maxMs: 2 ** 40 - 1 });

test.each([
  ['500ms', 500],
  ['30s', 30_000],
  ['1.1s', 1_100],
  ['.5m', 30_000],
  ['1h30m', 5_400_000],
  ['1m5ms', 60_005],
  ['7d', 604_800_000],
])('%s has the same meaning in every option', (text, ms) => {
  expect([milliseconds(text), seconds(text)]).toEqual([ms, ms / 1_000]);
});

test('a bare number has the unit of the option', () => {
  expect([milliseconds('30'), seconds('30'), seconds('0.5'), seconds('1e3')]).toEqual([30, 30, 0.5, 1_000]);
});

test.each(['', ' ', 's', '30 s', '30S', '30sec', '1h30', '30m1h', '1s1s', '-1', '-1s', '1,5s', 'NaN'])('%j is not a duration', (text) => {
  expect(() => seconds(text)).toThrow('or a number of seconds');
});

test.each([
  ['0s', 'greater than 0'],
  ['0.5ms', 'whole number'],
  ['12726d', 'at most 12725d'],
  ['Infinity', 'at most'],
  [`${'9'.repeat(400)}h`, 'at most'],
])('%s is out of range', (text, message) => {
  expect(() => milliseconds(text)).toThrow(message);
});

test('zero is accepted where the option allows it', () => {
  expect(['0', '0s'].map(durationIn({ unit: 's', allowsZero: true }))).toEqual([0, 0]);
});
