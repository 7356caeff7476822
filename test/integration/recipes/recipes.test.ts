import { setTimeout as sleep } from 'node:timers/promises';
import { Client, credentials } from '@grpc/grpc-js';
import { ErrorCode, GroveError } from '@grove/typescript';
import { startReplica, type LocalCluster } from '@grove/local-cluster';
import { HoldLostError, WaitTimeoutError, connectRecipes, type Recipes } from '@grove/typescript/recipes';
import { seededRandom, testSeed } from '@grove/test-kit';
import { type HoldKind } from '@grove/wire';
import type { HoldRequest, HoldResponse } from '@grove/recipes';
import { until } from '../../cluster/until';
import { decodeHoldResponse, encodeHoldRequest } from '../../locks/hold-codec';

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

describe('lock', () => {
  test("is exclusive, is granted in each session's call order, and has increasing fencing tokens", async () => {
    const seen: string[] = [];
    const tokens: number[] = [];
    let inside = 0;
    const work = (name: string) => async (hold: { readonly token: number }) => {
      expect((inside += 1)).toBe(1);
      seen.push(name);
      tokens.push(hold.token);
      await sleep(2);
      inside -= 1;
      return name;
    };
    const all = [];
    for (let n = 0; n < 10; n++) all.push(one.lock('/locks/order', work(`${n}`)), other.lock('/locks/order', work(`o${n}`)));
    expect((await Promise.all(all)).sort()).toEqual([...seen].sort());
    expect(seen.filter((name) => !name.startsWith('o'))).toEqual(Array.from({ length: 10 }, (_, n) => `${n}`));
    expect(tokens).toEqual([...tokens].sort((a, b) => a - b));
    expect(await one.client.getChildren('/locks/order')).toMatchObject({ children: [] });
  });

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
    await until('only the holder is left', 5_000, async () => (await one.client.getChildren('/locks/late')).children.length === 1);
    await hold.release();
  });

  test('notifies the holder if its lock node is deleted', async () => {
    const hold = await one.lock('/locks/deleted');
    const aborted = new Promise((resolve) => hold.signal.addEventListener('abort', resolve));
    await other.client.delete(hold.znode);
    await aborted;
    expect(hold.signal.reason).toMatchObject({ name: 'HoldLostError', lost: 'deleted' });
    await hold.release();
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
    const create = jest.spyOn(own.client.unordered, 'create').mockRejectedValue(error);
    const events: unknown[] = [];
    own.onEvent((event) => {
      events.push(event);
      setTimeout(() => create.mockRestore(), 1_500);
    });
    expect(await own.lock('/locks/throttled', () => 'held', { timeoutMs: 10_000 })).toBe('held');
    expect(events).toEqual([{ type: 'failed', path: '/locks/throttled', error }]);
  });

  test('the call rejects if its work finishes after the lock was lost, and the lock can be acquired again in a new session', async () => {
    const events: string[] = [];
    const ownClient = await connectRecipes({ endpoints: grove.endpoints });
    ownClient.onEvent(({ type }) => events.push(type));
    const work = ownClient.lock('/locks/lost', async ({ signal }) => {
      await ownClient.client.close();
      expect(signal.aborted).toBe(true);
    });
    await expect(work).rejects.toThrow(HoldLostError);
    expect(await ownClient.lock('/locks/lost', () => 'again')).toBe('again');
    expect(events).toEqual(['renewed']);
    await ownClient.close();
    await expect(ownClient.lock('/locks/lost')).rejects.toThrow('closed');
  });

  test('requeues a waiter whose session ends', async () => {
    const ownClient = await connectRecipes({ endpoints: grove.endpoints });
    const hold = await one.lock('/locks/again');
    const waiting = ownClient.lock('/locks/again', () => 'held');
    await until('the waiter is queued', 5_000, async () => (await one.client.getChildren('/locks/again')).children.length === 2);
    await ownClient.client.close();
    await until('the waiter is queued again', 5_000, async () => (await one.client.getChildren('/locks/again')).children.length === 2);
    await hold.release();
    expect(await waiting).toBe('held');
    await ownClient.close();
  });

  test.each(['', 'locks', '/', '/locks/', '//locks'])('rejects the path "%s"', async (path) => {
    await expect(one.lock(path)).rejects.toThrow('is not a valid recipe path');
  });
});

test('a release wakes one waiter, not all', async () => {
  const hold = await one.lock('/locks/herd');
  const waiting = Array.from({ length: 20 }, () => other.lock('/locks/herd'));
  await until('all waiters are queued', 5_000, async () => (await one.client.getChildren('/locks/herd')).children.length === 21);
  // After this round trip, the waiters have received the responses to their creates, and list the queue.
  await other.client.sync();
  await sleep(100);
  const list = jest.spyOn(other.client.unordered, 'getChildrenPages');
  await hold.release();
  await Promise.race(waiting);
  await sleep(100);
  expect(list).toHaveBeenCalledTimes(1);
  list.mockRestore();
  for (const next of waiting) await (await next).release();
});

test('respects Curator and kazoo locks on the same path', async () => {
  const { client } = other;
  const foreign = async (name: string) => (await client.create(`/locks/foreign/${name}`, '', { ephemeral: true, sequential: true })).path;
  await one.lock('/locks/foreign', () => undefined);
  for (const name of ['_c_6f1d2c3b-0000-4000-8000-000000000000-lock-', '0123456789abcdef0123456789abcdef__lock__']) {
    const before = await foreign(name);
    await expect(one.lock('/locks/foreign', { timeoutMs: 0 })).rejects.toThrow(WaitTimeoutError);
    const next = one.lock('/locks/foreign');
    await client.delete(before);
    await (await next).release();
  }
  const reader = await foreign('_c_6f1d2c3b-0000-4000-8000-000000000000-__READ__');
  await one.readLock('/locks/foreign', () => undefined, { timeoutMs: 0 });
  await expect(one.writeLock('/locks/foreign', { timeoutMs: 0 })).rejects.toThrow(WaitTimeoutError);
  await client.delete(reader);
});

test('RecipeService callers share the lock queue and discover the same instances', async () => {
  const channel = new Client(grove.endpoints[0] ?? '', credentials.createInsecure());
  const call = (kind: HoldKind, path: string, more: Partial<HoldRequest> = {}): Promise<HoldResponse> => {
    const none = { permits: 2, timeoutMs: 0, data: null, token: 0, waitMs: 100, release: false, credentials: [] };
    const request = encodeHoldRequest({ ...none, path, id: `the caller of ${path} as ${kind}`, kind, ...more });
    return new Promise((resolve, reject) => {
      channel.makeUnaryRequest(
        '/grove.v1.RecipeService/Hold',
        (bytes: Buffer) => bytes,
        decodeHoldResponse,
        Buffer.from(request),
        (error, response) => {
          if (error !== null || response === null || response === undefined) reject(error ?? new Error('no response'));
          else resolve(response);
        },
      );
    });
  };
  const hold = await one.lock('/both/lock');
  expect(await call('exclusive', '/both/lock')).toMatchObject({ state: 'queued', ahead: 1 });
  await hold.release();
  const held = await call('exclusive', '/both/lock', { waitMs: 2_000 });
  expect(held).toMatchObject({ state: 'held' });
  await expect(one.lock('/both/lock', { timeoutMs: 0 })).rejects.toThrow(WaitTimeoutError);
  const next = one.lock('/both/lock', ({ token }) => token);
  await call('exclusive', '/both/lock', { release: true });
  expect(await next).toBeGreaterThan(held.state === 'held' ? held.token : Infinity);

  const permits = [await one.semaphore('/both/permits', 2), await one.semaphore('/both/permits', 2)];
  expect(await call('semaphore', '/both/permits')).toMatchObject({ state: 'queued', ahead: 1 });
  for (const permit of permits) await permit.release();

  const instances = await one.discover('/both/service');
  expect(await call('instance', '/both/service', { data: Buffer.from('foreign') })).toMatchObject({ state: 'held' });
  expect((await instances.atLeast(1)).map(({ text }) => text)).toEqual(['foreign']);
  await instances.close();
  channel.close();
});

test('readers share the lock, a writer is exclusive, and later readers wait behind the writer', async () => {
  const readers = [await one.readLock('/locks/rw'), await other.readLock('/locks/rw')];
  let wrote = false;
  const writer = other.writeLock('/locks/rw', async () => {
    await sleep(20);
    wrote = true;
  });
  await until('the writer waits', 5_000, async () => (await one.client.getChildren('/locks/rw')).children.length === 3);
  await expect(one.readLock('/locks/rw', { timeoutMs: 0 })).rejects.toThrow(WaitTimeoutError);
  const late = one.readLock('/locks/rw', () => wrote);
  for (const reader of readers) await reader.release();
  await writer;
  expect(await late).toBe(true);
});

test(`a semaphore admits as many holders as it has permits, in any release order (seed ${testSeed()})`, async () => {
  const random = seededRandom(testSeed());
  let inside = 0;
  let peak = 0;
  const work = async (): Promise<void> => {
    inside += 1;
    peak = Math.max(peak, inside);
    await until('all permits have been in use', 30_000, () => peak >= 3);
    await sleep(1 + random() * 20);
    inside -= 1;
  };
  await Promise.all(Array.from({ length: 30 }, (_, n) => (n % 2 === 0 ? one : other).semaphore('/permits', 3, work)));
  expect(peak).toBe(3);
  const [first, second] = [await one.semaphore('/permits', 2), await one.semaphore('/permits', 2)];
  const third = other.semaphore('/permits', 2);
  await sleep(50);
  await second.release();
  await (await third).release();
  await first.release();
});

test('a leader keeps leadership until its work finishes, then the next candidate takes over', async () => {
  const stopping = new AbortController();
  const first = one.elect('/leader', ({ signal }) => new Promise((resolve) => signal.addEventListener('abort', resolve)), {
    data: 'first',
    signal: stopping.signal,
  });
  const leader = async (): Promise<string> => Buffer.from((await other.leader('/leader'))?.data ?? []).toString();
  await until('the first candidate is the leader', 5_000, async () => (await leader()) === 'first');
  const second = other.elect('/leader', () => leader(), { data: 'second' });
  stopping.abort();
  await expect(first).rejects.toThrow('aborted');
  expect(await second).toBe('second');
  expect(await other.leader('/leader')).toBeNull();
});

test('a leader whose session ended campaigns again', async () => {
  const ownClient = await connectRecipes({ endpoints: grove.endpoints });
  let terms = 0;
  const result = await ownClient.elect('/leader-again', async ({ signal }) => {
    terms += 1;
    if (terms === 1) await ownClient.client.close();
    signal.throwIfAborted();
    return terms;
  });
  expect(result).toBe(2);
  await expect(ownClient.elect('/leader-again', () => Promise.reject(new Error('the work failed')))).rejects.toThrow('the work failed');
  await ownClient.close();
});

test('a barrier blocks all waiters until it is removed', async () => {
  const barrier = one.barrier('/gates/a');
  await barrier.wait();
  await barrier.create();
  await barrier.create();
  await expect(other.barrier('/gates/a').wait({ timeoutMs: 20 })).rejects.toThrow(WaitTimeoutError);
  const waiting = [one, other].map((recipes) => recipes.barrier('/gates/a').wait());
  await barrier.remove();
  await barrier.remove();
  await Promise.all(waiting);
});

test(`a double barrier admits only complete groups, and releases a group when all its members are done (seed ${testSeed()})`, async () => {
  const random = seededRandom(testSeed());
  let running = 0;
  let finished = 0;
  const member = async (recipes: Recipes): Promise<number> => {
    await recipes.doubleBarrier('/rounds', 3, async () => {
      running += 1;
      await until('the first group runs concurrently', 30_000, () => running >= 3);
      await sleep(random() * 30);
      finished += 1;
    });
    return finished;
  };
  await expect(one.doubleBarrier('/rounds', 3, () => undefined, { timeoutMs: 20 })).rejects.toThrow(WaitTimeoutError);
  const ends = await Promise.all([one, other, one].map(member));
  expect(ends).toEqual([3, 3, 3]);
  const incomplete = [one, other].map(member);
  await sleep(50);
  expect(running).toBe(3);
  await Promise.all([...incomplete, ...[one, one, other, one].map(member)]);
  expect(finished).toBe(9);
});

test('discovery returns the live instances with their latest data', async () => {
  const web = await other.discover('/services/web');
  expect(web.instances).toEqual([]);
  const ownClient = await connectRecipes({ endpoints: grove.endpoints });
  const registration = await ownClient.register('/services/web', 'a:1');
  await one.register('/services/web', 'b:1');
  expect((await web.atLeast(2)).map(({ text }) => text)).toEqual(['a:1', 'b:1']);
  await registration.update('a:2');
  await ownClient.client.close();
  await until('the instance is registered again', 5_000, () => web.instances.map(({ text }) => text).join() === 'b:1,a:2');
  // Another client can receive the event before the owner receives its response.
  await one.client.delete(await until('the owner knows its znode', 5_000, () => registration.znode));
  await until('the instance is registered once more', 5_000, () => web.instances.length === 2);
  await registration.remove();
  await until('the instance is removed', 5_000, () => web.instances.length === 1);
  await web.close();
  await ownClient.close();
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
    await cache.close();
    await client.setData('/config/c', '2');
    expect(cache.get('/config/c')?.text).toBe('1');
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

test('a counter applies each increment exactly once', async () => {
  const counter = one.counter('/counts/a');
  expect(await counter.value()).toBe(0);
  await Promise.all(Array.from({ length: 20 }, (_, n) => (n % 2 === 0 ? one : other).counter('/counts/a').add(n)));
  expect(await counter.value()).toBe(190);
  expect(await counter.add(-200)).toBe(-10);
  await one.client.setData('/counts/a', 'text');
  await expect(counter.add()).rejects.toThrow('which is not an integer');
});

describe('queue', () => {
  test('delivers by priority, then by age, and delivers a delayed item when it is due', async () => {
    const queue = one.queue('/jobs/a');
    await queue.put('later', { delayMs: 2_000, priority: 0 });
    for (const [data, priority] of [
      ['c', 100],
      ['d', 100],
      ['a', 5],
      ['b', 5],
    ] as const)
      await queue.put(data, { priority });
    expect(await queue.size()).toBe(5);
    const seen: string[] = [];
    for (let n = 0; n < 5; n++) await other.queue('/jobs/a').take(({ text }) => seen.push(text));
    expect(seen).toEqual(['a', 'b', 'c', 'd', 'later']);
    expect(await queue.size()).toBe(0);
    await expect(queue.take(() => undefined, { timeoutMs: 0 })).rejects.toThrow(WaitTimeoutError);
    await expect(queue.take(() => undefined, { timeoutMs: 20 })).rejects.toThrow(WaitTimeoutError);
  });

  test('delivers an item to one worker, and redelivers it if the work fails', async () => {
    const queue = one.queue('/jobs/b');
    const seen: string[] = [];
    const workers = [one, other, one].map(async (recipes) => {
      for (let n = 0; n < 10; n++) await recipes.queue('/jobs/b').take(({ text }) => seen.push(text));
    });
    for (let n = 0; n < 30; n++) await queue.put(`${n}`);
    await Promise.all(workers);
    expect(seen.map(Number).sort((a, b) => a - b)).toEqual(Array.from({ length: 30 }, (_, n) => n));
    await queue.put('hard');
    await expect(queue.take(() => Promise.reject(new Error('failed')))).rejects.toThrow('failed');
    expect(await other.queue('/jobs/b').take(({ text }) => text)).toBe('hard');
  });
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
  const read = jest
    .spyOn(one.client.unordered, 'getData')
    .mockRejectedValueOnce(new GroveError(ErrorCode.SESSIONEXPIRED, '', 'the session has expired'));
  expect(await one.once('/once/renewed', () => 'done')).toBe('done');
  read.mockRestore();
});
