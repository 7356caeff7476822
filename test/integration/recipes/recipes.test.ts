/** What only the TypeScript recipes offer. The scenarios in test/clients/conformance check the behaviour that all clients share. */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode, GroveError, terminateSession } from '@grove/typescript';
import { startReplica, type LocalCluster } from '@grove/local-cluster';
import { WaitTimeoutError, connectRecipes, type Recipes } from '@grove/typescript/recipes';
import { FaultProxy } from '../../cluster/fault-proxy';
import { until } from '../../cluster/until';

jest.setTimeout(30_000);

/** All tests share one replica and use separate paths. */
let grove: LocalCluster;
let one: Recipes;
let other: Recipes;

beforeAll(async () => {
  grove = await startReplica({ settings: { 'session-timeout-min-ms': 500 } });
  one = await connectRecipes({ endpoints: grove.endpoints });
  other = await connectRecipes({ endpoints: grove.endpoints });
}, 60_000);

afterAll(async () => {
  await one.close();
  await other.close();
  await grove.stop();
});

afterEach(() => jest.restoreAllMocks());

const times = <T>(count: number, make: (n: number) => T): T[] => Array.from({ length: count }, (_, n) => make(n));
const untilQueued = (path: string, count: number): Promise<unknown> =>
  until(`${path} has ${count} lock nodes`, 10_000, async () => ((await one.client.exists(path))?.numChildren ?? 0) === count);

describe('lock', () => {
  test('is released at the end of an `await using` block, even if the block throws', async () => {
    const failing = async (): Promise<void> => {
      await using hold = await one.lock('/locks/block');
      expect(hold.isHeld).toBe(true);
      throw new Error('as planned');
    };
    await expect(failing()).rejects.toThrow('as planned');
    await expect(one.lock('/locks/block', () => Promise.reject(new Error('too')))).rejects.toThrow('too');
    expect(await other.lock('/locks/block', () => 'free', { timeoutMs: 0 })).toBe('free');
  });

  test('leaves no lock node after a timeout or abort', async () => {
    const hold = await one.lock('/locks/late');
    await expect(other.lock('/locks/late', { timeoutMs: 0 })).rejects.toThrow(WaitTimeoutError);
    await expect(other.lock('/locks/late', { timeoutMs: 50 })).rejects.toThrow('timed out after 50 ms');
    const reason = new Error('not needed any more');
    const stopping = new AbortController();
    const waiting = other.lock('/locks/late', { signal: stopping.signal });
    setTimeout(() => stopping.abort(reason), 20);
    await expect(waiting).rejects.toBe(reason);
    await expect(other.lock('/locks/late', { signal: stopping.signal })).rejects.toBe(reason);
    await untilQueued('/locks/late', 1);
    await hold.release();
  });

  test('a lock is lost if its node is replaced before the holder has set its watch', async () => {
    const client = one.client.unordered;
    const read = jest.spyOn(client, 'getData').mockImplementationOnce(async (path, options) => {
      await client.multi([
        { type: 'delete', path },
        { type: 'create', path, data: '', kind: 'ephemeral' },
      ]);
      return client.getData(path, options);
    });
    await using hold = await one.lock('/replaced');
    await until('the lock is lost', 5_000, () => !hold.isHeld);
    expect(hold.signal.reason).toMatchObject({ name: 'HoldLostError', lost: 'deleted' });
    expect(String(hold.signal.reason)).toContain('its lock node was deleted');
    expect(read.mock.calls[0]?.[0]).toBe(hold.znode);
  });

  test("P12: a lost lock blocks the application's writes, but not the recipes' own, until it is released", async () => {
    await using own = await connectRecipes({ endpoints: grove.endpoints });
    const registration = await own.register('/unreleased/service', 'a');
    const hold = await own.lock('/unreleased/lock');
    await other.client.delete(hold.znode);
    await until('the lock is lost', 5_000, () => !hold.isHeld);
    const writes = [
      () => own.client.put('/unreleased/data', ''),
      () => own.client.update('/unreleased/data', () => ''),
      () => own.client.history.restore('/unreleased/data', own.client.lastZxid),
      () => own.counter('/unreleased/counter').add(),
      () => own.queue('/unreleased/queue').put(''),
      () => own.barrier('/unreleased/barrier').create(),
    ];
    for (const write of writes) await expect(write()).rejects.toMatchObject({ code: ErrorCode.LOCKEXPIRED });
    await registration.update('b');
    expect(await own.elect('/unreleased/election', () => 'led')).toBe('led');
    await hold.release();
    for (const write of writes) await write();
  });

  test('P12: a recalled leader can write until its session ends', async () => {
    await using own = await connectRecipes({ endpoints: grove.endpoints });
    const hold = await own.campaign('/recalled');
    hold.recall();
    await own.client.put('/recalled-data', '');
    await own.client.close();
    await own.leader('/recalled');
    await expect(own.client.put('/recalled-data', '')).rejects.toMatchObject({ code: ErrorCode.LOCKEXPIRED });
  });

  test("the loss of a waiting queue worker's znode does not block writes", async () => {
    await using own = await connectRecipes({ endpoints: grove.endpoints });
    const taken = own.queue('/searching').take(({ text }) => text);
    await until('the worker waits', 5_000, async () => (await own.client.exists('/searching/line'))?.numChildren === 1);
    await other.client.delete('/searching/line', { subtree: true });
    await own.client.sync();
    await own.queue('/searching').put('item');
    expect(await taken).toBe('item');
  });

  test('reports once that its create stays throttled, and keeps waiting', async () => {
    await using own = await connectRecipes({ endpoints: grove.endpoints });
    const error = new GroveError(ErrorCode.THROTTLEDOP, '/locks/throttled', 'the data has reached the memory limit', 0, 250);
    const create = jest.spyOn(own.client.recipeCalls, 'attempt').mockRejectedValue(error);
    const events: unknown[] = [];
    own.onEvent((event) => {
      events.push(event);
      setTimeout(() => create.mockRestore(), 1_500);
    });
    expect(await own.lock('/locks/throttled', () => 'held', { timeoutMs: 10_000 })).toBe('held');
    expect(events).toEqual([{ type: 'failed', path: '/locks/throttled', error }]);
  });

  test('leaves no lock node if its timeouts expire while connections are reset', async () => {
    const proxy = await FaultProxy.start(grove.endpoints.join());
    const own = await connectRecipes({ endpoints: proxy.endpoint });
    try {
      await one.lock('/locks/impatient');
      for (let round = 0; round < 20; round++) {
        setTimeout(() => proxy.disconnect(), round % 10);
        await expect(own.lock('/locks/impatient', { timeoutMs: 10 })).rejects.toThrow(WaitTimeoutError);
        await own.client.sync();
      }
      await untilQueued('/locks/impatient', 1);
    } finally {
      await own.close().finally(() => proxy.close());
    }
  });
});

test('a waiter makes two calls, and a release costs one read of one waiter', async () => {
  const hold = await one.lock('/locks/herd');
  const calls = jest.spyOn(other.client.recipeCalls, 'attempt');
  const waiting = times(20, () => other.lock('/locks/herd'));
  await untilQueued('/locks/herd', 21);
  await until('every waiter has made its second call', 5_000, () => calls.mock.calls.length === 2 * waiting.length);
  const reads = jest.spyOn(other.client.unordered, 'getData');
  await hold.release();
  await Promise.race(waiting);
  await sleep(100);
  expect([calls.mock.calls.length, reads.mock.calls.length]).toEqual([2 * waiting.length, 1]);
  for (const next of waiting) await (await next).release();
});

test('waiters get a lock in order, and one that leaves does not admit its successor', async () => {
  const first = await one.lock('/line');
  const leaving = new AbortController();
  const order: number[] = [];
  const waiters = times(40, (n) => one.lock('/line', () => order.push(n), n % 4 === 0 ? {} : { signal: leaving.signal }).catch(() => 0));
  await untilQueued('/line', 41);
  leaving.abort();
  await untilQueued('/line', 11);
  await one.client.sync();
  expect(order).toEqual([]);
  await first.release();
  await Promise.all(waiters);
  expect(order).toEqual(times(10, (n) => 4 * n));
});

test("a lock request does not overtake the client's earlier release or write", async () => {
  for (let round = 0; round < 20; round++) {
    const hold = await one.lock('/in-order', { timeoutMs: 0 });
    void hold.release();
  }
  const written = one.client.put('/in-order-data', 'x'.repeat(500_000));
  await using hold = await one.lock('/in-order');
  expect(hold.token).toBeGreaterThan((await written).stat.mzxid);
});

describe('inside the function of a lock', () => {
  type Lock = (grove: Recipes, path: string, work: () => unknown) => Promise<unknown>;
  const locks = {
    lock: (grove, path, work) => grove.lock(path, work),
    readLock: (grove, path, work) => grove.readLock(path, work),
    writeLock: (grove, path, work) => grove.writeLock(path, work),
    elect: (grove, path, work) => grove.elect(path, work),
    once: (grove, path, work) => grove.once(path, work),
    'semaphore(1)': (grove, path, work) => grove.semaphore(path, 1, work),
    'semaphore(2)': (grove, path, work) => grove.semaphore(path, 2, work),
  } satisfies Record<string, Lock>;

  test.each<[keyof typeof locks, keyof typeof locks, string]>([
    ['lock', 'lock', 'not reentrant'],
    ['readLock', 'writeLock', 'not reentrant'],
    ['writeLock', 'readLock', 'not reentrant'],
    ['elect', 'elect', 'not reentrant'],
    ['once', 'once', 'not reentrant'],
    ['semaphore(1)', 'semaphore(2)', 'not reentrant'],
    ['semaphore(2)', 'lock', 'not reentrant'],
    ['readLock', 'readLock', 'held'],
    ['semaphore(2)', 'semaphore(2)', 'held'],
  ])('%s, then %s below another lock: %s', async (outer, inner, expected) => {
    const path = `/nested/${outer}-${inner}`;
    const again = (): Promise<unknown> => locks[inner](one, path, () => 'held').catch(String);
    expect(await locks[outer](one, path, () => one.lock('/nested/between', again))).toContain(expected);
  });

  test('a try reports that the lock is busy, and a request after the release succeeds', async () => {
    await one
      .lock('/nested/released', async (hold) => {
        await expect(one.lock(hold.path, { timeoutMs: 0 })).rejects.toThrow(WaitTimeoutError);
        await hold.release();
        await (await one.lock(hold.path)).release();
      })
      .catch((error: unknown) => expect(error).toMatchObject({ lost: 'released' }));
  });
});

test('a reader waits for a writer that is many readers ahead of it', async () => {
  const writer = await one.writeLock('/shared');
  const readers = times(30, () => one.readLock('/shared'));
  await untilQueued('/shared', 31);
  await expect(one.readLock('/shared', { timeoutMs: 0 })).rejects.toThrow(WaitTimeoutError);
  await writer.release();
  expect((await Promise.all(readers)).filter(({ isHeld }) => isHeld)).toHaveLength(30);
});

test('a semaphore with many permits admits no more than that number', async () => {
  const holds = await Promise.all(times(30, () => one.semaphore('/many-permits', 30)));
  await expect(one.semaphore('/many-permits', 30, { timeoutMs: 0 })).rejects.toThrow(WaitTimeoutError);
  const waiter = one.semaphore('/many-permits', 30);
  await holds[0]?.release();
  expect((await waiter).isHeld).toBe(true);
});

test('elect rejects if its signal is aborted or its work fails, and resigns', async () => {
  const stopping = new AbortController();
  await expect(
    one.elect('/leader', ({ signal }) => (setImmediate(() => stopping.abort()), once(signal, 'abort')), { signal: stopping.signal }),
  ).rejects.toThrow('aborted');
  await expect(one.elect('/leader', () => Promise.reject(new Error('the work failed')))).rejects.toThrow('the work failed');
  expect(await one.leader('/leader')).toBeNull();
});

test('an observer reports each leader once, also across a replaced session', async () => {
  await using watching = await connectRecipes({ endpoints: grove.endpoints });
  const observer = await watching.observeLeader('/election');
  const seen: unknown[] = [];
  observer.onChange((leader) => seen.push(leader?.text ?? null));
  const first = await one.campaign('/election', { data: 'first' });
  const second = one.campaign('/election', { data: 'second' });
  expect((await observer.elected()).token).toBe(first.token);
  const { sessionId } = watching.client;
  await terminateSession(grove.endpoints.join(), sessionId, { force: true });
  await first.release();
  await until('the second leader is seen', 10_000, () => watching.client.sessionId !== sessionId && observer.isLive && seen.length > 1);
  await (await second).release();
  await until('no leader is seen', 10_000, () => observer.leader === null);
  expect(seen).toEqual(['first', 'second', null]);
});

test('removing a barrier is idempotent', () => expect(one.barrier('/gates/missing').remove()).resolves.toBeUndefined());

test('P12: every kind of hold reports its loss after a pause, before any timer has fired', async () => {
  const sessionTimeoutMs = 1_000;
  await using own = await connectRecipes({ endpoints: grove.endpoints, sessionTimeoutMs });
  await own.queue('/paused/queue').put('');
  const signals: AbortSignal[] = [];
  const keep = ({ signal }: { readonly signal: AbortSignal }): Promise<unknown> => (signals.push(signal), once(signal, 'abort'));
  const resigning = new AbortController();
  const calls = [
    own.lock('/paused/lock', keep),
    own.writeLock('/paused/rw', keep),
    own.semaphore('/paused/permits', 1, keep),
    own.queue('/paused/queue').take(keep),
    own.doubleBarrier('/paused/group', 1, keep),
    own.once('/paused/once', keep),
    own.elect('/paused/leader', keep, { signal: resigning.signal }),
  ];
  const ended = Promise.allSettled(calls);
  await until('everything is held', 10_000, () => signals.filter(({ aborted }) => !aborted).length === calls.length);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, sessionTimeoutMs);
  expect(signals.map(({ aborted }) => aborted)).toEqual(calls.map(() => true));
  expect(signals.map(({ reason }) => String(reason))).toEqual(calls.map((): unknown => expect.stringMatching(/stalled for \d\.\d s/)));
  await expect(own.client.put('/paused/data', '')).rejects.toMatchObject({ code: ErrorCode.LOCKEXPIRED });
  resigning.abort();
  await ended;
});

test('calls that are made after a long pause wait for the new session, in their order', async () => {
  await using own = await connectRecipes({ endpoints: grove.endpoints, sessionTimeoutMs: 1_000 });
  const { sessionId } = own.client;
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2_500);
  const data = Buffer.from('a');
  const stopping = new AbortController();
  const calls = Promise.all([
    own.client.create('/thawed', data),
    own.client.put('/thawed', 'withdrawn', { signal: stopping.signal }).catch(String),
    own.client.getData('/thawed').then(({ text }) => text),
    Array.fromAsync(own.client.children('/thawed')),
    own.client.history.info(),
    own.counter('/thawed-count').add(),
  ]);
  data.fill('b');
  stopping.abort(new Error('stop'));
  expect(await calls).toMatchObject([{ path: '/thawed' }, 'Error: stop', 'a', [], {}, 1]);
  expect(own.client.sessionId).not.toBe(sessionId);
});

test('a waiter, a leader and a registration continue after the program has closed their session', async () => {
  await using own = await connectRecipes({ endpoints: grove.endpoints });
  await using web = await other.discover('/again/service');
  const registration = await own.register('/again/service', 'a:1');
  await one.register('/again/service', 'b:1');
  expect((await web.atLeast(2)).map(({ text }) => text)).toEqual(['a:1', 'b:1']);
  await registration.update('a:2');
  const hold = await one.lock('/again/lock');
  const waiting = own.lock('/again/lock', () => 'held');
  await untilQueued('/again/lock', 2);
  const events: string[] = [];
  own.onEvent(({ type }) => events.push(type));
  let terms = 0;
  await own.elect('/again/leader', async ({ signal }) => {
    if (++terms === 1) await own.client.close();
    signal.throwIfAborted();
  });
  await hold.release();
  expect([terms, await waiting, events]).toEqual([2, 'held', ['renewed']]);
  await until('the instance is registered again', 5_000, () => web.instances.map(({ text }) => text).join() === 'b:1,a:2');
});

test('close waits for the writes of the client and the recipes that were not awaited', async () => {
  const writer = await connectRecipes({ endpoints: grove.endpoints, maxInFlight: 10 });
  const calls = Array.from({ length: 100 }, (_, at) => [
    writer.client.put(`/written/${at}`, '', { parents: true }),
    writer.queue('/jobs').put(''),
  ]);
  const all = Promise.all([...calls.flat(), writer.counter('/count').add(), writer.barrier('/gate').create()]);
  await writer.close();
  await all;
  await one.client.sync();
  expect([(await one.client.exists('/written'))?.numChildren, await one.queue('/jobs').size()]).toEqual([100, 100]);
});

describe('cache', () => {
  test("reflects the subtree and every change to it, and shows the client's own writes immediately", async () => {
    const { client } = one;
    await client.create('/config/a/b', 'deep', { parents: true });
    const cache = await one.cache('/config');
    expect([cache.size, cache.get('/config/a/b')?.text, cache.children('/config').map(({ name }) => name)]).toEqual([3, 'deep', ['a']]);
    const changes: string[] = [];
    cache.onChange(({ path, znode, previous }) => changes.push(`${path}: ${previous?.text} -> ${znode?.text}`));
    await client.setData('/config/a/b', 'new');
    expect(cache.get('/config/a/b')?.text).toBe('new');
    await client.create('/config/c', '1');
    await client.delete('/config/a', { subtree: true });
    expect([...cache.values()].map(({ path }) => path)).toEqual(['/config', '/config/c']);
    expect(changes).toEqual([
      '/config/a/b: deep -> new',
      '/config/c: undefined -> 1',
      '/config/a/b: new -> undefined',
      '/config/a:  -> undefined',
    ]);
    for (const path of ['/configs', '/', 'c', '/config/c/']) expect(() => cache.get(path)).toThrow('BADARGUMENTS');
    await cache.close();
    expect(() => cache.get('/config/c')).toThrow('the cache was closed');
  });

  test.each([
    [2, 1],
    [300, 1],
    [3, 600_000],
  ])('never shows part of a multi that writes %i znodes of %i bytes', async (count, bytes) => {
    const root = `/multi-${count}`;
    await Promise.all(times(count, (n) => other.client.create(`${root}/${n}`, '', { parents: true })));
    await one.client.sync();
    await using cache = await one.cache(root);
    const states = new Set<string>();
    cache.onChange(() => states.add([...new Set(cache.children().map(({ version }) => version))].join()));
    const write = (): Promise<unknown> =>
      other.client.multi(times(count, (n) => ({ type: 'setData', path: `${root}/${n}`, data: new Uint8Array(bytes) })));
    await Promise.all([write(), write()]);
    await cache.until(() => cache.get(`${root}/0`)?.version === 2, { timeoutMs: 5_000 });
    expect([...states]).toEqual(['1', '2']);
  });

  test('picks up a znode that does not exist yet', async () => {
    const cache = await one.cache('/later');
    expect([cache.size, cache.get()]).toEqual([0, undefined]);
    const appeared = cache.until(() => cache.get('/later/x')?.text === 'here', { timeoutMs: 5_000 });
    await other.client.create('/later/x', 'here', { parents: true });
    await appeared;
    await expect(cache.until(() => false, { timeoutMs: 10 })).rejects.toThrow(WaitTimeoutError);
    await cache.close();
  });

  test('resynchronizes after its session ends and reports the differences', async () => {
    const ownClient = await connectRecipes({ endpoints: grove.endpoints });
    await one.client.multi([
      { type: 'create', path: '/moved', data: '', kind: 'persistent', sequential: false },
      { type: 'create', path: '/moved/kept', data: '1', kind: 'persistent', sequential: false },
      { type: 'create', path: '/moved/gone', data: '1', kind: 'persistent', sequential: false },
    ]);
    const cache = await ownClient.cache('/moved');
    const changes: string[] = [];
    cache.onChange(({ path, znode }) => changes.push(`${path} ${znode?.text}`));
    void ownClient.client.close();
    await one.client.delete('/moved/gone');
    await one.client.setData('/moved/kept', '2');
    await one.client.create('/moved/new', '1');
    await cache.until(() => cache.get('/moved/new') !== undefined, { timeoutMs: 5_000 });
    expect(changes.sort()).toEqual(['/moved/gone undefined', '/moved/kept 2', '/moved/new 1']);
    expect(cache.isLive).toBe(true);
    await ownClient.close();
    expect(cache.isLive).toBe(false);
    expect(() => cache.get()).toThrow('the client was closed');
  });

  test('loads a thousand znodes that change during the load', async () => {
    const { client } = other;
    await client.create('/many', '');
    await Promise.all(Array.from({ length: 1_500 }, (_, n) => client.create(`/many/${n}`, '0')));
    const writing = Promise.all(
      Array.from({ length: 1_500 }, (_, n) => (n % 3 === 0 ? client.delete(`/many/${n}`) : client.setData(`/many/${n}`, '1'))),
    );
    const cache = await one.cache('/many');
    await writing;
    await one.client.sync();
    expect(cache.size).toBe(1_001);
    expect(cache.children().every(({ text }) => text === '1')).toBe(true);
    await cache.close();
  });
});

test.each([5, 50])('each of %i concurrent additions of one client takes one log entry', async (count) => {
  const counter = one.counter(`/count-${count}`);
  expect([await counter.value(), await counter.add(0)]).toEqual([0, 0]);
  const writes = jest.spyOn(one.client, 'setData');
  expect(await Promise.all(times(count, () => counter.add()))).toEqual(times(count, (n) => n + 1));
  expect(writes).toHaveBeenCalledTimes(count);
  expect(await counter.add(-100)).toBe(count - 100);
  await one.client.setData(`/count-${count}`, 'text');
  await expect(counter.add()).rejects.toThrow('which is not an integer');
});

test('once() runs the work in only one caller and returns the result to all callers', async () => {
  let times = 0;
  const work = async (): Promise<{ readonly times: number }> => {
    await sleep(10);
    times += 1;
    return { times };
  };
  const results = await Promise.all([one, other, one].map((recipes) => recipes.once('/once/a', work)));
  expect(results).toEqual([{ times: 1 }, { times: 1 }, { times: 1 }]);
  expect(await other.once('/once/nothing', () => undefined)).toBeUndefined();
  await expect(one.once('/once/failing', () => Promise.reject(new Error('failed')))).rejects.toThrow('failed');
  expect(await one.once('/once/failing', () => 'better')).toBe('better');
  expect(await one.once('/once/json', () => new Date(0))).toBe('1970-01-01T00:00:00.000Z');
});

test('once() continues if its session ends during the first read', async () => {
  jest
    .spyOn(one.client.unordered, 'getData')
    .mockRejectedValueOnce(new GroveError(ErrorCode.SESSIONEXPIRED, '', 'the session has expired'));
  expect(await one.once('/once/renewed', () => 'done')).toBe('done');
});
