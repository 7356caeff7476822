import { ErrorCode, GroveError } from '@grove/typescript';
import { retryThrottled } from './retry-throttled';

const throttled = (retryAfterMs: number): GroveError => new GroveError(ErrorCode.THROTTLEDOP, '/a', '', 0, retryAfterMs);

afterEach(() => jest.useRealTimers());

test('a throttled call is retried', async () => {
  const work = jest.fn().mockRejectedValueOnce(throttled(0)).mockResolvedValue('done');
  expect(await retryThrottled(work, { giveUpAfterMs: 5_000 })).toBe('done');
});

test.each([0, 60_000])('retries end at the timeout if the replica suggests a delay of %i ms', async (retryAfterMs) => {
  jest.useFakeTimers();
  const error = throttled(retryAfterMs);
  const onFailure = jest.fn();
  retryThrottled(() => Promise.reject(error), { giveUpAfterMs: 100 }).catch(onFailure);
  await jest.advanceTimersByTimeAsync(100);
  expect(onFailure).toHaveBeenCalledWith(error);
});
