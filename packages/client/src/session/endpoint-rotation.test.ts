import { EndpointRotation } from './endpoint-rotation';

test.each([
  [10_000, 2, 5_833],
  [40_000, 10, 6_562],
  [6_000, 2, 3_500],
  [4_000, 2, 2_500],
  [0, 2, 2_500],
])('with a session timeout of %i ms, %i attempts are short, and later ones get %i ms until a success', (timeoutMs, short, limitMs) => {
  const rotation = new EndpointRotation(['a:1'], false, { next: () => 0.5 }, 50, 1_000);
  for (let attempt = 0; attempt < short; attempt += 1) {
    expect(rotation.attemptLimitMs(2_500, timeoutMs)).toBe(2_500);
    rotation.timedOut();
  }
  expect(rotation.attemptLimitMs(2_500, timeoutMs)).toBe(limitMs);
  rotation.succeeded();
  expect(rotation.attemptLimitMs(2_500, timeoutMs)).toBe(2_500);
});
