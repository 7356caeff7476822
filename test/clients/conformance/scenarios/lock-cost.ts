import { basename } from 'node:path/posix';
import { pause } from '../../../cluster/until';
import { needing } from '../capabilities';
import type { LockKind } from '../protocol';
import { childCount, eventually, upTo, type ScenarioContext, type Scenarios } from '../scenario';

const PERMITS = 3;
const IDLE_WAITERS = 20;
const IDLE_MS = 2_000;
const IDLE_PERIODS = 3;
const IDLE_CALLS_MAX = IDLE_WAITERS / 2;

/** Returns the bytes that a client receives per waiter, while `count` waiters queue behind `holders` and then take their turns. */
async function bytesPerWaiter(context: ScenarioContext, kind: LockKind, holders: readonly LockKind[], count: number): Promise<number> {
  const { admin, connect, network } = context;
  const path = `${context.root}/${count}`;
  const request = (each: LockKind) => ({ path, kind: each, ...(each === 'semaphore' && { permits: PERMITS }) });
  const proxies = await network();
  const [client, other] = [await connect({ endpoints: proxies.endpoints }), await connect()];
  const held = await Promise.all(holders.map((each) => other.open('lock', request(each))));
  const bytesBefore = proxies.receivedBytes;
  const waiters = upTo(count).map(async () => {
    const lock = await client.open('lock', request(kind));
    if (kind !== 'read') await lock.ask('release');
  });
  await eventually(() => childCount(admin, path), holders.length + count);
  await Promise.all(held.map((lock) => lock.ask('release')));
  await Promise.all(waiters);
  return (proxies.receivedBytes - bytesBefore) / count;
}

async function expectLevelCost(context: ScenarioContext, kind: LockKind, holders: readonly LockKind[]): Promise<void> {
  const few = await bytesPerWaiter(context, kind, holders, 20);
  expect(await bytesPerWaiter(context, kind, holders, 200)).toBeLessThan(2.5 * few);
}

// A waiter must not be woken by each release ahead of it. Without a session stream, its bytes depend on the time waited instead.
export const lockCostScenarios: Scenarios = {
  'the cost of a permit does not grow with the number of waiters': needing('sessionStream', (context: ScenarioContext) =>
    expectLevelCost(context, 'semaphore', new Array<LockKind>(PERMITS).fill('semaphore')),
  ),

  'the cost of a read lock does not grow with the number of readers': needing('sessionStream', (context: ScenarioContext) =>
    expectLevelCost(context, 'read', ['write']),
  ),

  'an idle waiter makes no call per second, and never lists the queue': async ({ admin, connect, network, root: path }) => {
    const proxies = await network();
    const [holder, client] = [await connect(), await connect({ endpoints: proxies.endpoints })];
    const [held, ahead] = [await holder.open('lock', { path }), holder.open('lock', { path })];
    await eventually(() => childCount(admin, path), 2);
    let hasListed = false;
    void proxies.senderOf(basename(held.result.znode)).then(() => (hasListed = true));
    const kinds = upTo(IDLE_WAITERS / 2).flatMap(() => ['exclusive', 'leader'] as const);
    const waiters = kinds.map(async (kind) => (await client.open('lock', { path, kind })).ask('release'));
    await eventually(() => childCount(admin, path), 2 + IDLE_WAITERS);
    // The first calls, or a failover on a busy machine, may fall into any one period.
    let calls = Infinity;
    for (let period = 0; period < IDLE_PERIODS && calls >= IDLE_CALLS_MAX; period++) {
      const before = proxies.calls;
      await pause(IDLE_MS);
      calls = proxies.calls - before;
    }
    await held.ask('release');
    await Promise.all([(await ahead).ask('release'), ...waiters]);
    expect([proxies.calls > 0, hasListed]).toEqual([true, false]);
    expect(calls).toBeLessThan(IDLE_CALLS_MAX);
  },

  'a waiter far from the head of the queue gets a permit when its predecessors leave': async ({ admin, connect, driver, root: path }) => {
    const request = { path, kind: 'semaphore', permits: 2 } as const;
    const [holder, leaving, client] = [await connect(), await connect(), await connect()];
    const [first] = [await holder.open('lock', request), await holder.open('lock', request)];
    const left = upTo(15).map(() => leaving.open('lock', request).catch(() => undefined));
    await eventually(() => childCount(admin, path), 17);
    // This node stays, and is the last waiter's nearest predecessor.
    const near = client.open('lock', request);
    await eventually(() => childCount(admin, path), 18);
    const last = client.open('lock', request);
    await eventually(() => childCount(admin, path), 19);
    await leaving.call('close', {});
    await Promise.all(left);
    await first.ask('release');
    await near;
    expect(driver.isPending(last)).toBe(true);
    await holder.call('close', {});
    expect(await (await last).ask('held')).toMatchObject({ held: true });
  },
};
