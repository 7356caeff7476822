import { SessionExpiry } from './session-expiry';

function expiryOf(...sessions: readonly (readonly [number, number])[]): SessionExpiry {
  const expiry = new SessionExpiry(0);
  for (const [id, timeoutMs] of sessions) expiry.add(id, timeoutMs, 0, 0);
  return expiry;
}

test('an inactive session is reported as expired exactly once, and not before its timeout', () => {
  const expiry = expiryOf([1, 4000], [2, 8000]);
  expect(expiry.due(3999)).toEqual([]);
  expect(expiry.due(4200)).toEqual([1]);
  expect(expiry.due(7000)).toEqual([]);
  expect(expiry.due(8200)).toEqual([2]);
  expect(expiry.due(60_000)).toEqual([]);
});

test('an active session does not expire', () => {
  const expiry = expiryOf([1, 4000]);
  for (let nowMs = 0; nowMs < 60_000; nowMs += 1300) {
    expiry.onReport(2, nowMs);
    expiry.touch(1, 2, nowMs);
    expect(expiry.due(nowMs)).toEqual([]);
  }
});

test("extends a session's deadline by up to a second while its replica is silent", () => {
  const expiry = expiryOf([1, 4000]);
  expiry.onReport(2, 1000);
  expiry.touch(1, 2, 1000);
  expect(expiry.due(5200)).toEqual([]);
  expect(expiry.due(5900)).toEqual([]);
  expect(expiry.due(6200)).toEqual([1]);
});

test('a session that is no longer tracked never expires, but a newly added session does', () => {
  const expiry = expiryOf([1, 4000]);
  expiry.remove(1);
  expiry.add(3, 4000, 1, 500);
  expect(expiry.due(10_000)).toEqual([3]);
});
