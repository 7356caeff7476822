import { ErrorCode, GroveError, conflictDelayMs } from '../index';
import { SeededRandom } from '@grove/test-kit';
import { Counter } from './counter';
import type { Sessions } from './sessions';

afterEach(() => {
  jest.useRealTimers();
  jest.restoreAllMocks();
});

/** Returns the writes per addition if `contenders` sessions add at the same moment, and each request takes `latencyMs`. */
async function writesPerAddition(contenders: number, latencyMs: number): Promise<number> {
  const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
  let [text, version, writes] = ['0', 0, 0];
  const counters = Array.from({ length: contenders }, () => {
    const getData = async (): Promise<object> => (await sleep(latencyMs), { data: Buffer.from(text), stat: { version } });
    const setData = async (path: string, next: string, expected: { version: number }): Promise<void> => {
      await sleep(latencyMs);
      writes += 1;
      if (expected.version !== version) throw new GroveError(ErrorCode.BADVERSION, path, '');
      [text, version] = [next, version + 1];
    };
    const client = { unordered: { getData }, setData };
    const backOff = (conflicts: number): Promise<void> => sleep(conflictDelayMs(conflicts));
    const sessions = { backOff, writer: () => Promise.resolve(client), writes: { track: (call: unknown) => call } };
    return new Counter(sessions as unknown as Sessions, '/count');
  });
  const added = Promise.all(counters.map((counter) => counter.add()));
  await jest.runAllTimersAsync();
  expect(new Set(await added).size).toBe(contenders);
  expect(text).toBe(`${contenders}`);
  return writes / contenders;
}

test.each([1, 5])('ten times as many contenders cost each less than 2.5 times the writes, with a latency of %i ms', async (latencyMs) => {
  const random = new SeededRandom(1);
  jest.useFakeTimers();
  jest.spyOn(Math, 'random').mockImplementation(() => random.below(1_000) / 1_000);
  const few = await writesPerAddition(5, latencyMs);
  expect(await writesPerAddition(50, latencyMs)).toBeLessThan(2.5 * few);
});

test.each(['1.5', '1e3', '0x10', 'ten'])('a znode that contains %j is not a counter', async (text) => {
  const client = { getData: () => Promise.resolve({ data: Buffer.from(text), stat: { version: 0 } }) };
  const counter = new Counter({ client: () => Promise.resolve(client) } as unknown as Sessions, '/count');
  await expect(counter.value()).rejects.toThrow('is not an integer');
});

test('a fraction is not added', async () => {
  await expect(new Counter({} as unknown as Sessions, '/count').add(0.5)).rejects.toThrow('difference must be a safe integer');
});
