import { Right, anyone } from '@grove/typescript';
import { startReplica, type LocalCluster } from '@grove/local-cluster';
import { WaitTimeoutError, connectRecipes, type Queue, type Recipes } from '@grove/typescript/recipes';
import { until } from '../../cluster/until';

let replica: LocalCluster;
let grove: Recipes;
const connectAnother = (): Promise<Recipes> => connectRecipes({ endpoints: replica.endpoints });

beforeAll(async () => {
  replica = await startReplica({ settings: { 'session-timeout-min-ms': 500, 'reap-interval-ms': 100 } });
  grove = await connectAnother();
}, 60_000);

afterAll(async () => {
  await grove.close();
  await replica.stop();
});

const fail = (): never => {
  throw new Error('planned failure');
};
const childrenOf = async (path: string) => (await grove.client.getChildren(path)).children;
const kindOf = async (path: string) => (await grove.client.exists(path))?.kind;

describe('retries', () => {
  test('an item that the worker may not read does not block the others', async () => {
    const queue = grove.queue('/retry/unreadable');
    const acl = [{ rights: Right.write, identity: anyone }];
    await grove.client.create('/retry/unreadable/taken', null, { parents: true });
    await grove.client.create('/retry/unreadable/entries', null);
    await grove.client.create('/retry/unreadable/entries/entry-100-', 'secret', { sequential: true, acl });
    await queue.put('a');
    const take = (): Promise<unknown> => queue.take(({ text }) => text, { retryDelayMs: 0 }).catch(() => []);
    expect([await take(), await take()].flat()).toEqual(['a']);
  });

  test('the backoff applies to all workers until it expires', async () => {
    const queue = grove.queue('/retry/backoff');
    await using other = await connectAnother();
    await queue.put('bad');
    await expect(queue.take(fail, { retryDelayMs: 400 })).rejects.toThrow('planned');
    const beforeMs = performance.now();
    await expect(queue.take(fail, { retryDelayMs: 400, timeoutMs: 0 })).rejects.toThrow('planned');
    expect(await queue.size()).toBe(1);
    expect(await other.queue(queue.path).take(({ attempt }) => attempt)).toBe(3);
    expect(performance.now() - beforeMs).toBeGreaterThanOrEqual(395);
    expect(await childrenOf('/retry/backoff/attempts')).toEqual([]);
  });

  test('removes the attempt record of an item that another client consumed', async () => {
    const queue = grove.queue('/retry/orphan');
    await queue.put('bad');
    await expect(queue.take(fail)).rejects.toThrow('planned');
    await grove.client.delete('/retry/orphan/entries/entry-100-0000000000');
    await queue.put('a');
    await queue.take(() => undefined);
    expect(await childrenOf('/retry/orphan/attempts')).toEqual([]);
  });

  test('a new item does not inherit the attempt record of an earlier item with the same name', async () => {
    const queue = grove.queue('/retry/reused');
    await queue.put('bad');
    await expect(queue.take(fail)).rejects.toThrow('planned');
    await grove.client.delete('/retry/reused/entries', { subtree: true });
    await queue.put('a');
    expect(await queue.take(({ attempt }) => attempt, { timeoutMs: 0 })).toBe(1);
  });

  test('an item can be completed after its attempt record was deleted', async () => {
    const queue = grove.queue('/retry/deleted');
    await queue.put('a');
    await queue.take(() => grove.client.delete('/retry/deleted/attempts', { subtree: true }));
    expect(await queue.size()).toBe(0);
  });
});

describe('directories', () => {
  test('a stored queue of containers delivers its items, and gets persistent directories after the cluster has deleted them', async () => {
    for (const path of ['/old', '/old/entries', '/old/taken']) await grove.client.create(path, null, { container: true });
    await grove.client.create('/old/entries/entry-100-', 'a', { sequential: true });
    const queue = grove.queue('/old');
    await queue.put('b');
    expect([await queue.take(({ text }) => text), await queue.take(({ text }) => text)]).toEqual(['a', 'b']);
    const kinds = () => Promise.all([kindOf('/old/entries'), kindOf('/old/taken')]);
    await until('the containers are deleted', 10_000, async () => !(await kinds()).includes('container'));
    await queue.put('c');
    expect(await queue.take(({ text }) => text)).toBe('c');
    expect(await kinds()).toEqual(['persistent', 'persistent']);
  });

  // kazoo's LockingQueue does not expect its directories to disappear.
  test('the directories are persistent, also if a worker has waited below a container', async () => {
    await grove.client.create('/parent', null, { container: true });
    const queue = grove.queue('/parent/a/q');
    await expect(queue.take(fail, { timeoutMs: 100 })).rejects.toThrow(WaitTimeoutError);
    await queue.put('a');
    await queue.take(() => undefined);
    expect(await Promise.all(['/parent/a/q/entries', '/parent/a/q/taken'].map(kindOf))).toEqual(['persistent', 'persistent']);
  });

  test('size includes delayed items, for which timeoutMs 0 does not wait', async () => {
    const queue = grove.queue('/delayed');
    await queue.put('a', { delayMs: 600_000 });
    expect(await queue.size()).toBe(1);
    await expect(queue.take(fail, { timeoutMs: 0 })).rejects.toThrow(WaitTimeoutError);
  });

  test('concurrent puts on a new queue keep their order', async () => {
    const texts = ['a', 'b', 'c', 'd'];
    await Promise.all(texts.map((text) => grove.queue('/ordered').put(text)));
    for (const expected of texts) expect(await grove.queue('/ordered').take(({ text }) => text)).toBe(expected);
  });
});

describe('arguments', () => {
  const work = (): void => undefined;
  test.each<[string, (queue: Queue) => Promise<unknown>]>([
    ['pass the work function first', (queue) => queue.take({} as never, work as never)],
    ['pass the work function first', (queue) => queue.take(undefined as never)],
    ['options must be an object', (queue) => queue.take(work, 500 as never)],
    ['options must be an object', (queue) => queue.take(work, AbortSignal.abort() as never)],
    ['options must be an object', (queue) => queue.put('b', 5 as never)],
    ['unknown option timeout', (queue) => queue.take(work, { timeout: 5 } as never)],
    ['unknown option delay', (queue) => queue.put('b', { delay: 5 } as never)],
    ['signal must be an AbortSignal', (queue) => queue.take(work, { signal: new AbortController() as never })],
    ['delayMs must be', (queue) => queue.put('b', { delayMs: true as never })],
    ['priority must be', (queue) => queue.put('b', { priority: 1.5 })],
    ['retryDelayMs must be', (queue) => queue.take(work, { retryDelayMs: -1 })],
    ['maxRetryDelayMs must be', (queue) => queue.take(work, { maxRetryDelayMs: NaN })],
    ['pass a string', (queue) => queue.put({} as never)],
  ])('%s (%#)', async (message, call) => {
    const queue = grove.queue('/arguments');
    await queue.put('a');
    const size = await queue.size();
    await expect(call(queue)).rejects.toThrow(message);
    expect(await queue.size()).toBe(size);
  });

  test('numeric strings, as read from the environment, are accepted', async () => {
    const queue = grove.queue('/numeric-strings');
    await queue.put('a', { delayMs: '20' as never });
    expect(await queue.take(({ text }) => text, { timeoutMs: '10000' as never })).toBe('a');
  });
});

test('if take() is aborted while claiming an item, the item remains available to the next worker', async () => {
  const queue = grove.queue('/aborted');
  await queue.put('a');
  const controller = new AbortController();
  const { recipeCalls } = grove.client;
  const attempt = recipeCalls.attempt.bind(recipeCalls);
  const spy = jest.spyOn(recipeCalls, 'attempt').mockImplementationOnce(async (...values) => {
    await attempt(...values);
    controller.abort(new Error('aborted by the test'));
    return null;
  });
  await expect(queue.take(fail, { signal: controller.signal }).finally(() => spy.mockRestore())).rejects.toThrow('aborted by the test');
  expect(await queue.take(({ text, attempt }) => [text, attempt])).toEqual(['a', 1]);
});
