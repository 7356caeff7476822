import { ErrorCode, GroveError } from '@grove/client';
import { retryThrottled } from './retry-throttled';

const throttled = (retryAfterMs: number): GroveError => new GroveError(ErrorCode.THROTTLEDOP, '/a', '', 0, retryAfterMs);

test('a throttled call is retried', async () => {
  const work = jest.fn().mockRejectedValueOnce(throttled(0)).mockResolvedValue('done');
  expect(await retryThrottled(work, { giveUpAfterMs: 5_000 })).toBe('done');
});

test.each([0, 60_000])(
  'retries end at the timeout if the replica suggests a delay of %i ms',
  async (retryAfterMs) => {
    await expect(retryThrottled(() => Promise.reject(throttled(retryAfterMs)), { giveUpAfterMs: 100 })).rejects.toThrow('THROTTLEDOP');
  },
  3_000,
);
