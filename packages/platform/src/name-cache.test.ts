import type * as nodeDns from 'node:dns';
import { demoteAddress, lookupProblem, refreshHost, resolveHost } from './name-cache';

/** The lookups that have reached the resolver and have no result yet. */
const pending = new Map<string, (result: readonly string[] | string) => void>();
let lookups = 0;
let count = 0;
let host = '';

beforeEach(() => {
  jest.useFakeTimers();
  [host, lookups] = [`name-${++count}.grove.test`, 0];
  const hold = (name: string, _options: object, done: (error: Error | null, found?: nodeDns.LookupAddress[]) => void): void => {
    lookups += 1;
    pending.set(name, (result) => {
      if (typeof result === 'string') done(Object.assign(new Error(result), { code: result }));
      else
        done(
          null,
          result.map((address) => ({ address, family: 4 })),
        );
    });
  };
  jest.spyOn(jest.requireActual<typeof nodeDns>('node:dns'), 'lookup').mockImplementation(hold as unknown as typeof nodeDns.lookup);
});

afterEach(async () => {
  for (const name of pending.keys()) await finish('ENOTFOUND', 0, name);
  jest.useRealTimers();
  jest.restoreAllMocks();
});

async function finish(result: readonly string[] | string, afterMs = 0, name = host): Promise<void> {
  await jest.advanceTimersByTimeAsync(afterMs);
  const done = pending.get(name);
  pending.delete(name);
  done?.(result);
  await jest.advanceTimersByTimeAsync(0);
}

async function resolveWith(result: readonly string[] | string, afterMs = 0): Promise<readonly string[] | string> {
  const resolved = resolveHost(host).catch(String);
  await finish(result, afterMs);
  return resolved;
}

test('concurrent dials share one lookup', async () => {
  const dials = [resolveHost(host), resolveHost(host, { prefersCached: true })];
  await finish(['10.0.0.1'], 5_000);
  expect({ found: await Promise.all(dials), lookups }).toEqual({ found: [['10.0.0.1'], ['10.0.0.1']], lookups: 1 });
});

test.each<[string, readonly string[] | string, number, unknown]>([
  ['a prompt lookup replaces the addresses', ['10.0.0.2'], 100, ['10.0.0.2']],
  ['a slow lookup leaves the last good addresses in use', ['10.0.0.2'], 5_000, ['10.0.0.1']],
  ['a temporary failure leaves the last good addresses in use', 'EAI_AGAIN', 0, ['10.0.0.1']],
  [
    'a name that no longer exists loses its addresses',
    'ENOTFOUND',
    0,
    expect.stringMatching(/name lookup of name-.* failed \(ENOTFOUND\)/),
  ],
])('%s', async (_name, result, afterMs, expected) => {
  await resolveWith(['10.0.0.1']);
  expect(await resolveWith(result, afterMs)).toEqual(expected);
});

test.each([
  [['10.0.0.2'], 1],
  [['10.0.0.2', '10.0.0.1'], 0],
  ['EAI_AGAIN', 0],
])('if the late result is %j, a dial to 10.0.0.1 is reported as outdated %d times', async (result, times) => {
  await resolveWith(['10.0.0.1'], 5_000);
  await resolveHost(host);
  expect(lookups).toBe(1);
  await jest.advanceTimersByTimeAsync(2_000);
  const onOutdated = jest.fn();
  // The previous lookup was slow, so this call does not wait.
  expect(await resolveHost(host, { onOutdated })).toEqual(['10.0.0.1']);
  await finish(result, 5_000);
  expect(onOutdated).toHaveBeenCalledTimes(times);
});

test('a lookup that its caller gave up serves the next dial', async () => {
  const first = resolveHost(host, { failsIfSlow: true }).catch(String);
  await jest.advanceTimersByTimeAsync(250);
  expect(await first).toContain(`the name lookup of ${host} has not finished`);
  await finish(['10.0.0.1'], 5_000);
  expect([await resolveHost(host, { failsIfSlow: true }), lookupProblem(host)]).toEqual([['10.0.0.1'], null]);
});

test('demoted addresses are tried last for a minute', async () => {
  const addresses = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
  await resolveWith(addresses);
  for (const address of ['10.0.0.2', '10.0.0.1', '10.9.9.9']) demoteAddress(host, address);
  expect(await resolveWith(addresses)).toEqual(['10.0.0.3', '10.0.0.2', '10.0.0.1']);
  await jest.advanceTimersByTimeAsync(61_000);
  expect(await resolveWith(addresses)).toEqual(addresses);
});

test("names that fail slowly occupy only one of the pool's threads", async () => {
  const dead = ['a', 'b', 'c'].map((letter) => `${letter}.${host}`);
  for (const name of dead) void refreshHost(name);
  await jest.advanceTimersByTimeAsync(5_000);
  for (const name of dead) await finish('EAI_AGAIN', 0, name);
  for (const name of [...dead, host]) void refreshHost(name);
  await jest.advanceTimersByTimeAsync(0);
  expect([...pending.keys()].sort()).toEqual([dead[0], host]);
});
