import { terminateSession } from '@grove/typescript';
import { connectRecipes, type HoldOptions, type Recipes } from '@grove/typescript/recipes';
import { GroveCluster } from '../../cluster/grove-cluster';
import { until } from '../../cluster/until';

jest.setTimeout(30_000);

let cluster: GroveCluster;
let endpoints: string[];
let grove: Recipes;

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'recipes-sharing', replicas: 1 });
  endpoints = cluster.endpoints();
  grove = await connectRecipes({ endpoints });
}, 60_000);

afterAll(async () => {
  await grove.close();
  await cluster.close();
});

test('a wrong or misspelled naming is rejected before anything is created, as is a semaphore with that of kazoo', async () => {
  await expect(grove.lock('/wrong', { naming: 'Kazoo' } as unknown as HoldOptions)).rejects.toThrow("must be 'curator' or 'kazoo'");
  await expect(grove.lock('/wrong', { nameing: 'kazoo' } as HoldOptions)).rejects.toThrow('unknown option nameing');
  await expect(grove.semaphore('/wrong', 2, { naming: 'kazoo' })).rejects.toThrow("kazoo's Semaphore");
  await expect(connectRecipes({ endpoints, ...{ naming: 'kazoo' } })).rejects.toThrow('unknown option naming');
  expect(await grove.client.exists('/wrong')).toBeNull();
});

test('a lock is lost if its node is replaced before the holder has set its watch', async () => {
  const client = grove.client.unordered;
  const read = jest.spyOn(client, 'getData').mockImplementationOnce(async (path, options) => {
    await client.multi([
      { type: 'delete', path },
      { type: 'create', path, data: '', kind: 'ephemeral' },
    ]);
    return client.getData(path, options);
  });
  await using hold = await grove.lock('/replaced');
  await until('the lock is lost', 5_000, () => !hold.isHeld);
  expect(hold.signal.reason).toMatchObject({ lost: 'deleted' });
  expect(read.mock.calls[0]?.[0]).toBe(hold.znode);
  read.mockRestore();
});

test("a lock with kazoo's naming has a persistent path, and excludes a lock with the default naming", async () => {
  await using hold = await grove.lock('/kazoo/lock', { naming: 'kazoo' });
  expect(hold.znode).toMatch(/__lock__\d{10}$/);
  for (const path of ['/kazoo', '/kazoo/lock']) expect((await grove.client.exists(path))?.kind).toBe('persistent');
  await expect(grove.lock('/kazoo/lock', { timeoutMs: 0 })).rejects.toThrow('timed out');
});

test("a lock is refused on the path of Curator's semaphore", async () => {
  await grove.client.create('/semaphore/leases/_c_0b0f6a52-6f0e-4c0b-9d53-1f2a3b4c5d6e-lease-', '', {
    parents: true,
    sequential: true,
    ephemeral: true,
  });
  await expect(grove.lock('/semaphore')).rejects.toMatchObject({ name: 'BADARGUMENTS', path: '/semaphore' });
  await until('the lock node is deleted', 10_000, async () => (await grove.client.exists('/semaphore'))?.numChildren === 1);
});

test('an observer reports each leader once, also across a replaced session', async () => {
  await using watching = await connectRecipes({ endpoints });
  const observer = await watching.observeLeader('/election');
  const seen: unknown[] = [];
  observer.onChange((leader) => seen.push(leader?.text ?? null));
  const first = await grove.campaign('/election', { data: 'first' });
  const second = grove.campaign('/election', { data: 'second' });
  expect((await observer.elected()).token).toBe(first.token);
  const { sessionId } = watching.client;
  await terminateSession(endpoints.join(), sessionId, { force: true });
  await first.release();
  await until('the second leader is seen', 10_000, () => watching.client.sessionId !== sessionId && observer.isLive && seen.length > 1);
  await (await second).release();
  await until('no leader is seen', 10_000, () => observer.leader === null);
  expect(seen).toEqual(['first', 'second', null]);
});

test('close waits for the writes of the client and the recipes that were not awaited', async () => {
  const writer = await connectRecipes({ endpoints, maxInFlight: 10 });
  const calls = Array.from({ length: 100 }, (_, at) => [
    writer.client.put(`/written/${at}`, '', { parents: true }),
    writer.queue('/jobs').put(''),
  ]);
  const all = Promise.all([...calls.flat(), writer.counter('/count').add(), writer.barrier('/gate').create()]);
  await writer.close();
  await all;
  await grove.client.sync();
  expect([(await grove.client.exists('/written'))?.numChildren, await grove.queue('/jobs').size()]).toEqual([100, 100]);
});
