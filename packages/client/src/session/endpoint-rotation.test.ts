import { EndpointRotation } from './endpoint-rotation';

test.each([
  [3, 10_000, 5_833],
  [5, 10_000, 2_916],
  [3, 40_000, 6_562],
  [3, 4_000, 2_500],
  [3, 0, 2_500],
])('with %i endpoints and a session timeout of %i ms, attempts get %i ms from a timeout until a success', (count, timeoutMs, limitMs) => {
  const rotation = new EndpointRotation(new Array<string>(count).fill('a:1'), false, { next: () => 0.5 }, 50, 1_000);
  rotation.failed();
  expect(rotation.attemptLimitMs(2_500, timeoutMs)).toBe(2_500);
  rotation.timedOut();
  expect(rotation.attemptLimitMs(2_500, timeoutMs)).toBe(limitMs);
  rotation.succeeded();
  expect(rotation.attemptLimitMs(2_500, timeoutMs)).toBe(2_500);
});
