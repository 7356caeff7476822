import { startReplica, type LocalCluster } from '@grove/local-cluster';
import { WaitTimeoutError, connectRecipes, type Recipes } from '@grove/typescript/recipes';
import { until } from '../../cluster/until';

jest.setTimeout(30_000);

let replica: LocalCluster;
let grove: Recipes;

beforeAll(async () => {
  replica = await startReplica();
  grove = await connectRecipes({ endpoints: replica.endpoints });
}, 60_000);

afterAll(async () => {
  await grove.close();
  await replica.stop();
});

afterEach(() => jest.restoreAllMocks());

const times = <T>(count: number, make: (n: number) => T): T[] => Array.from({ length: count }, (_, n) => make(n));
const untilQueued = (path: string, count: number): Promise<unknown> =>
  until(`${count} lock nodes exist`, 10_000, async () => (await grove.client.exists(path))?.numChildren === count);

test('createdUpTo lists the children up to a zxid, newest first, even if the child with that zxid is gone', async () => {
  const { client } = grove;
  await client.create('/aged', '');
  const created = await Promise.all(times(6, (n) => client.create(`/aged/${n}`, '')));
  await client.delete('/aged/3');
  const upTo = async (createdUpTo = 0): Promise<string[]> => {
    const names: string[] = [];
    for await (const { name } of client.children('/aged', { createdUpTo, pageSize: 2 })) names.push(name);
    return names;
  };
  expect(await upTo(created[4]?.stat.czxid)).toEqual(['4', '2', '1', '0']);
  expect(await upTo(created[3]?.stat.czxid)).toEqual(['2', '1', '0']);
  expect(await upTo(0)).toEqual([]);
  await expect(upTo(-1)).rejects.toThrow('createdUpTo must be a zxid');
  await expect(client.getChildren('/aged', { createdUpTo: 5 } as object)).rejects.toThrow('unknown option createdUpTo');
  await expect(client.children('/aged', { createdUpTo: 5, watch: () => undefined }).next()).rejects.toThrow('cannot be combined');
});

test('skipTag omits only the sequential children with that tag, and never the first of a page', async () => {
  const names = ['R-0000000001', 'xR-0000000002', 'R-lock-0000000003', 'R-000000000x', 'R-0000000005', '0000000006', 'R-0000000007'];
  for (const name of names) await grove.client.create(`/tagged-R/${name}`, '', { parents: true });
  const { value: page } = await grove.client.getChildrenPages('/tagged-R', { skipTag: 'R-' }).next();
  expect(page?.children.map(({ name }) => name)).toEqual(['R-0000000007', '0000000006', 'R-000000000x', 'R-lock-0000000003']);
});

test('waiters get a lock in order without reading the whole queue, and one that leaves does not admit its successor', async () => {
  const fullListings = jest.spyOn(grove.client.unordered, 'children');
  const first = await grove.lock('/line');
  const leaving = new AbortController();
  const order: number[] = [];
  const waiters = times(40, (n) => grove.lock('/line', () => order.push(n), n % 4 === 0 ? {} : { signal: leaving.signal }).catch(() => 0));
  await untilQueued('/line', 41);
  leaving.abort();
  await untilQueued('/line', 11);
  await grove.client.sync();
  expect(order).toEqual([]);
  await first.release();
  await Promise.all(waiters);
  expect(order).toEqual(times(10, (n) => 4 * n));
  expect(fullListings).not.toHaveBeenCalled();
});

test('a reader waits for a writer that is many readers ahead of it', async () => {
  const writer = await grove.writeLock('/shared');
  const readers = times(30, () => grove.readLock('/shared'));
  await untilQueued('/shared', 31);
  await expect(grove.readLock('/shared', { timeoutMs: 0 })).rejects.toThrow(WaitTimeoutError);
  await writer.release();
  expect((await Promise.all(readers)).filter(({ isHeld }) => isHeld)).toHaveLength(30);
});

test('a semaphore with many permits admits no more than that number', async () => {
  const holds = await Promise.all(times(30, () => grove.semaphore('/permits', 30)));
  await expect(grove.semaphore('/permits', 30, { timeoutMs: 0 })).rejects.toThrow(WaitTimeoutError);
  const waiter = grove.semaphore('/permits', 30);
  await holds[0]?.release();
  expect((await waiter).isHeld).toBe(true);
});

test.each([5, 50])('each of %i concurrent additions of one client takes one log entry', async (count) => {
  const counter = grove.counter(`/count-${count}`);
  await counter.add(0);
  const writes = jest.spyOn(grove.client, 'setData');
  expect(await Promise.all(times(count, () => counter.add()))).toEqual(times(count, (n) => n + 1));
  expect(writes).toHaveBeenCalledTimes(count);
});
