import { EndpointRotation } from './endpoint-rotation';

test.each([
  [1, 10_000, 3, 5_833],
  [3, 10_000, 3, 5_833],
  [9, 10_000, 5, 5_833],
  [3, 40_000, 15, 6_562],
  [3, 6_000, 2, 3_500],
  [3, 0, 2, 2_500],
])('with %i endpoints and a timeout of %i ms, %i attempts are short, and later ones get %i ms', (count, timeoutMs, short, limitMs) => {
  const rotation = new EndpointRotation(new Array<string>(count).fill('a:1'), false, { next: () => 0.5 }, 50, 1_000);
  // With nine replicas, three more may hang besides the one that the client has left, and an election may delay another.
  const quick = count === 9 ? 4 : 0;
  for (let attempt = 0; attempt < short; attempt += 1) {
    expect(rotation.attemptLimitMs(2_500, timeoutMs)).toBe(attempt < quick ? 1_000 : 2_500);
    rotation.timedOut();
  }
  expect(rotation.attemptLimitMs(2_500, timeoutMs)).toBe(limitMs);
  rotation.succeeded();
  expect(rotation.attemptLimitMs(2_500, timeoutMs)).toBe(quick > 0 ? 1_000 : 2_500);
});
