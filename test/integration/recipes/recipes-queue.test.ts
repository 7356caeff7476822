import { once } from 'node:events';
import { MultiError, Right, anyone } from '@grove/typescript';
import { startReplica, type LocalCluster } from '@grove/local-cluster';
import { WaitTimeoutError, connectRecipes, type Queue, type Recipes, type TakenItem } from '@grove/typescript/recipes';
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
const hang = (): Promise<never> => new Promise(() => undefined);
/** Completes the next item, and returns the number of that attempt. */
const nextAttempt = (path: string): Promise<number> => grove.queue(path).take(({ attempt }) => attempt, { timeoutMs: 0 });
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

describe('endings', () => {
  test('a failure after timeoutMs has passed is an attempt, not a cancellation', async () => {
    await grove.queue('/end/late').put('a');
    const failLate = (): Promise<never> => once(AbortSignal.timeout(600), 'abort').then(fail);
    await expect(grove.queue('/end/late').take(failLate, { timeoutMs: 500 })).rejects.toThrow('planned');
    expect(await nextAttempt('/end/late')).toBe(2);
  });

  test.each<[string, unknown]>([
    ['an object without a prototype', Object.create(null)],
    ['a message that is cut inside a character', new Error(`x${'😀'.repeat(200)}`)],
  ])('a handler can throw %s', async (name, thrown) => {
    const queue = grove.queue(`/end/${name}`);
    await queue.put('a');
    await expect(queue.take(jest.fn().mockRejectedValue(thrown))).rejects.toBe(thrown);
    expect(await nextAttempt(queue.path)).toBe(2);
  });

  test('take rejects at the processing timeout, without waiting for the handler', async () => {
    await grove.queue('/end/overdue').put('a');
    await expect(grove.queue('/end/overdue').take(hang, { processingTimeoutMs: 50 })).rejects.toMatchObject({ lost: 'timed out' });
    expect(await nextAttempt('/end/overdue')).toBe(2);
  });

  test('a failing operation of the completion is reported like that of a multi', async () => {
    await grove.queue('/end/multi').put('a');
    const operations = [
      { type: 'create', path: '/end/created', data: '' },
      { type: 'delete', path: '/end/missing' },
      { type: 'check', path: '/end' },
    ] as const;
    const error = await grove
      .queue('/end/multi')
      .take((item) => item.onCompletion(...operations))
      .catch((caught: unknown) => caught);
    const expected = (await grove.client.multi(operations).catch((caught: unknown) => caught)) as MultiError;
    expect(error).toBeInstanceOf(MultiError);
    expect(error).toMatchObject({ code: expected.code, results: expected.results.map(({ code }) => ({ code })) });
    expect(await kindOf('/end/created')).toBeUndefined();
  });

  test("P12: the completion's operations fail while the client has a lost lock", async () => {
    await using own = await connectAnother();
    await own.queue('/end/guarded').put('a');
    await using lock = await own.lock('/end/lock');
    await Promise.all([once(lock.signal, 'abort'), grove.client.delete(lock.znode)]);
    const taking = own.queue('/end/guarded').take((item) => item.onCompletion({ type: 'create', path: '/end/unguarded', data: '' }));
    await expect(taking).rejects.toMatchObject({ name: 'LOCKEXPIRED' });
    expect(await kindOf('/end/unguarded')).toBeUndefined();
  });

  test('an item rejects calls after its handler has ended', async () => {
    await grove.queue('/end/ended').put('a');
    const item = await grove.queue('/end/ended').take((taken) => taken);
    expect(() => item.handBack()).toThrow('has ended');
    expect(() => item.onCompletion()).toThrow('has ended');
  });

  test('a close that does not wait still hands back the item of a running handler', async () => {
    const own = await connectAnother();
    await own.queue('/end/closed').put('a');
    const started = Promise.withResolvers<TakenItem>();
    const taking = own.queue('/end/closed').take((item) => (started.resolve(item), hang()));
    await started.promise;
    await Promise.all([own.close({ signal: AbortSignal.abort() }), expect(taking).rejects.toThrow('the client was closed')]);
    expect(await nextAttempt('/end/closed')).toBe(1);
  });
});

describe('work', () => {
  test('a close with waitForHoldersMs lets a job finish, whatever stopTimeoutMs is', async () => {
    const own = await connectAnother();
    await own.queue('/work/closed').put('a');
    let closed: Promise<void> | undefined;
    const handler = (): Promise<unknown> => {
      closed = own.close({ waitForHoldersMs: 60_000 });
      return once(AbortSignal.timeout(100), 'abort');
    };
    await own.queue('/work/closed').work(handler, { stopTimeoutMs: 0 });
    await closed;
    expect(await grove.queue('/work/closed').size()).toBe(0);
  });

  test('an error is logged by default, and an onError that throws ends the worker', async () => {
    const queue = grove.queue('/work/errors');
    await queue.put('a');
    const stopping = new AbortController();
    const warn = jest.spyOn(process, 'emitWarning').mockImplementation(() => stopping.abort());
    await queue.work(fail, { signal: stopping.signal, retryDelayMs: 0 });
    expect(warn.mock.calls).toEqual([[expect.stringMatching(/\/work\/errors.*planned failure/)]]);
    warn.mockRestore();
    const onError = (): never => {
      throw new Error('fatal');
    };
    await expect(queue.work(fail, { onError })).rejects.toThrow('fatal');
  });

  test('a worker that is already stopped takes nothing', async () => {
    await grove.queue('/work/stopped').put('a');
    const handler = jest.fn();
    await grove.queue('/work/stopped').work(handler, { signal: AbortSignal.abort() });
    expect(handler).not.toHaveBeenCalled();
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
    ['maxAttempts must be at least 1', (queue) => queue.take(work, { maxAttempts: 0 })],
    ['processingTimeoutMs must be a 32-bit integer', (queue) => queue.take(work, { processingTimeoutMs: 2 ** 31 })],
    ['pass the work function first', (queue) => queue.work({} as never)],
    ['unknown option timeoutMs', (queue) => queue.work(work, { timeoutMs: 5 } as never)],
    ['concurrency must be at least 1', (queue) => queue.work(work, { concurrency: 0 })],
    ['stopTimeoutMs must be', (queue) => queue.work(work, { stopTimeoutMs: Infinity })],
    ['onError must be a function', (queue) => queue.work(work, { onError: console as never })],
    ['BADARGUMENTS', () => grove.queue('/arguments/..').work(work, { concurrency: 2 })],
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
    await queue.put('b');
    await expect(queue.take(hang, { maxAttempts: '1', processingTimeoutMs: '200' } as never)).rejects.toThrow('processing timeout');
    expect(await queue.size()).toBe(0);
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
