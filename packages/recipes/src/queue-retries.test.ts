import { backoffMs, decodeAttempts, remainingBackoffMs } from './queue-retries';

test('the backoff starts at the second failure and doubles up to its limit', () => {
  expect([1, 2, 3, 4, 12, 5_000].map((attempt) => backoffMs(attempt, {}))).toEqual([0, 100, 200, 400, 60_000, 60_000]);
  expect([2, 3, 4].map((attempt) => backoffMs(attempt, { retryDelayMs: 10, maxRetryDelayMs: 25 }))).toEqual([10, 20, 25]);
  expect(backoffMs(5_000, { retryDelayMs: 0 })).toBe(0);
});

test.each([
  ['is running', 10_000_100, 400],
  ['has ended', 10_000_600, 0],
  ['was recorded by a clock that ran two hours ahead', 2_800_000, 0],
])('computes the remaining time of a backoff that %s', (_, leaderMs, expected) => {
  const record = { count: 2, delayMs: 500, yieldTo: null, stat: { czxid: 1, mzxid: 2, mtimeMs: 10_000_000, version: 1 } };
  expect(remainingBackoffMs(record, leaderMs)).toBe(expected);
});

test.each(['', 'null', '{', '{"count":"3","delayMs":-1,"yieldTo":7}'])('the corrupted record %j causes no backoff', (text) => {
  expect(decodeAttempts(Buffer.from(text))).toEqual({ count: 0, delayMs: 0, yieldTo: null });
});
