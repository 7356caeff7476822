import { deepStrictEqual } from 'node:assert';
import { once } from 'node:events';
import { inspect } from 'node:util';
import * as api from '@grove/typescript';
import { connectRecipes, type Recipes } from '@grove/typescript/recipes';
import { rightNames } from '@grove/access-policy';
import { GroveCluster } from '../../cluster/grove-cluster';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';

jest.setTimeout(30_000);

let cluster: GroveCluster;
let endpoints: string[];
let client: api.GroveClient;

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'client-calls', flags: superuser.flags });
  endpoints = cluster.endpoints();
  client = await api.connect({ endpoints, auth: superuser.auth });
}, 60_000);

afterAll(async () => {
  await client.close();
  await cluster.close();
});

const failureOf = (call: Promise<unknown>): Promise<string> => call.then(() => 'resolved', String);
const lockNodes = async (path: string): Promise<number> => (await client.exists(path, { consistency: 'linearizable' }))?.numChildren ?? 0;
const untilQueued = (path: string, count: number): Promise<boolean> =>
  until(`${path} has ${count} lock nodes`, 5_000, async () => (await lockNodes(path)) === count);

describe('the client', () => {
  test('delete checks expectedMzxid, also in a multi and in writeOnce', async () => {
    const first = await client.put('/put/a', '1', { parents: true });
    const second = await client.put('/put/a', '2');
    const stale = { expectedMzxid: first.stat.mzxid };
    await expect(client.delete('/put/a', stale)).rejects.toThrow('BADVERSION');
    await expect(client.multi([{ type: 'delete', path: '/put/a', ...stale }])).rejects.toThrow('BADVERSION');
    await expect(api.writeOnce(endpoints, { type: 'delete', path: '/put/a', version: null, ...stale })).rejects.toThrow('BADVERSION');
    await client.delete('/put/a', { expectedMzxid: second.stat.mzxid });
  });

  test("a stream's events and the result of update have accessors, and a signal ends the stream", async () => {
    const controller = new AbortController();
    await using stream = client.watchStream('/updated', { withData: true, signal: controller.signal });
    await stream.live();
    expect((await client.update('/updated', () => '[1]')).text).toBe('[1]');
    expect((await stream.next()).value?.json()).toEqual([1]);
    const next = stream.next();
    controller.abort(new Error('stop'));
    await expect(next).rejects.toThrow('stop');
  });

  test('createdUpTo lists the children up to a zxid, newest first, even if the child with that zxid is gone', async () => {
    await client.create('/aged', '');
    const created = await Promise.all(Array.from({ length: 6 }, (_, n) => client.create(`/aged/${n}`, '')));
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
    for (const name of names) await client.create(`/tagged-R/${name}`, '', { parents: true });
    const { value: page } = await client.getChildrenPages('/tagged-R', { skipTag: 'R-' }).next();
    expect(page?.children.map(({ name }) => name)).toEqual(['R-0000000007', '0000000006', 'R-000000000x', 'R-lock-0000000003']);
  });

  test('accessors ignore a BOM, name the path in errors, and are invisible to existing programs', async () => {
    await client.multi([
      { type: 'create', path: '/text', data: '\uFEFF{"a":1}' },
      { type: 'create', path: '/text/bad', data: Uint8Array.of(0xff) },
    ]);
    const result = await client.getData('/text');
    const plain = { data: result.data, stat: result.stat, zxid: result.zxid };
    expect([result.text, result.json()]).toEqual(['{"a":1}', { a: 1 }]);
    expect(result).toStrictEqual(plain);
    expect([{ ...result }, JSON.stringify(result), inspect(result)]).toEqual([plain, JSON.stringify(plain), inspect(plain)]);
    for await (const child of client.children('/text', { withData: true })) {
      deepStrictEqual(child, { name: 'bad', stat: child.stat, data: child.data });
      expect(() => child.text).toThrow('/text/bad is not valid UTF-8');
    }
    for await (const child of client.children('/text')) expect(() => child.text).toThrow('set withData');
    const [part] = (await client.multiRead([{ type: 'getData', path: '/' }])).results;
    expect(() => part?.result?.type === 'getData' && part.result.json()).toThrow('/ is empty, which is not valid JSON');
  });

  test('calls after await using keep their code and say that the client was closed', async () => {
    const closed = await api.connect({ endpoints });
    {
      await using scoped = closed;
      await scoped.create('/scoped', '', { ephemeral: true });
    }
    expect(await client.exists('/scoped', { consistency: 'linearizable' })).toBeNull();
    await expect(closed.getData('/')).rejects.toThrow('SESSIONEXPIRED: /: the client was closed');
  });
});

describe('locks', () => {
  test('close can wait for a holder, which keeps using the session, and rejects waiters immediately', async () => {
    const grove = await connectRecipes({ endpoints });
    const holder = grove.lock('/drain', async () => {
      await once(grove.closing, 'abort');
      await untilQueued('/drain', 1);
      return grove.counter('/drained').add();
    });
    await untilQueued('/drain', 1);
    const waiter = failureOf(grove.lock('/drain'));
    await untilQueued('/drain', 2);
    await grove.close({ waitForHoldersMs: 60_000 });
    expect([await holder, await waiter, await lockNodes('/drain')]).toEqual([
      1,
      expect.stringContaining('SESSIONEXPIRED: the client was closed'),
      0,
    ]);
  });

  test('close does not wait for a queue item that is already completed', async () => {
    const grove = await connectRecipes({ endpoints });
    await grove.queue('/jobs').put('7');
    expect(await grove.queue('/jobs').take((item) => item.json())).toBe(7);
    await grove.close({ waitForHoldersMs: 60_000 });
  });

  test.each([undefined, { waitForHoldersMs: 20 }])('close(%j) ends a holder that does not finish', async (options) => {
    const grove = await connectRecipes({ endpoints });
    const hold = await grove.lock('/stuck');
    await grove.close(options);
    expect([String(hold.signal.reason), await lockNodes('/stuck')]).toEqual([expect.stringContaining('the client was closed'), 0]);
  });

  test('P12: close keeps the leadership until the task has ended, even after it has stopped waiting', async () => {
    const grove = await connectRecipes({ endpoints });
    const finish = new AbortController();
    const signals: AbortSignal[] = [];
    const leader = failureOf(grove.elect('/slow-leader', ({ signal }) => (signals.push(signal), once(finish.signal, 'abort'))));
    await until('the task runs', 10_000, () => signals.length > 0);
    await grove.close();
    expect([signals[0]?.aborted, await lockNodes('/slow-leader')]).toEqual([true, 1]);
    finish.abort();
    expect(await leader).toContain('the client was closed');
    await until('the session is closed', 10_000, () => grove.state === 'CLOSED');
    expect(await lockNodes('/slow-leader')).toBe(0);
  });
});

test.each(['follower', 'leader'] as const)('a frozen %s delays watchers by at most 3 s with default options', async (role) => {
  const frozen = await cluster[role]();
  const others = cluster.endpoints(cluster.ids.filter((id) => id !== frozen));
  const options = { endpoints: [cluster.endpoint(frozen), ...others], shuffleEndpoints: false };
  const path = `/frozen-${role}`;
  await using writer = await api.connect({ endpoints: others });
  await using grove = await connectRecipes(options);
  await using stream = api.watchStream(path, { endpoints: options.endpoints });
  await stream.live();
  const [cache, discovery, leadership] = [await grove.cache(path), await grove.discover(path), await electedElsewhere(others, path)];
  const elected = grove.elect(`${path}-election`, () => undefined);
  await untilQueued(`${path}-election`, 2);
  const waits = [stream.next(), cache.until(({ size }) => size > 0), discovery.atLeast(1), elected];
  cluster.pause(frozen);
  const startMs = performance.now();
  try {
    void writer.put(`${path}/a`, '', { parents: true });
    void leadership.close();
    const delays = await Promise.all(waits.map((wait) => wait.then(() => Math.round(performance.now() - startMs))));
    expect(Math.max(...delays)).toBeLessThan(3_000);
  } finally {
    cluster.resume(frozen);
  }
  await cluster.waitReady();
});

async function electedElsewhere(others: string[], path: string): Promise<Recipes> {
  const grove = await connectRecipes({ endpoints: others });
  await grove.lock(`${path}-election`);
  return grove;
}

test('a wrong password and a removed user fail with a clear error, and leave no lock node', async () => {
  const rules = [{ path: '/', who: 'world:anyone', allow: rightNames }];
  const roles = [{ name: 'admin', members: ['oidc:boss'] }];
  await api.createPolicy(client, { anonymous: true, users: [await api.newUser('bob', 'secret')], roles, rules });
  const login = (credential: string): Promise<Recipes> =>
    connectRecipes({ endpoints: [client.endpoint ?? ''], sessionTimeoutMs: 4_000, auth: [{ scheme: 'password', credential }] });
  const sessionIds = async (): Promise<number[]> =>
    (await api.listSessions(client.endpoint ?? '', {}, { auth: superuser.auth })).map(({ sessionId }) => sessionId);
  const before = await sessionIds();
  await expect(login('bob:wrong')).rejects.toThrow('AUTHFAILED');
  expect((await sessionIds()).filter((id) => !before.includes(id))).toEqual([]);
  await using grove = await login('bob:secret');
  const holder = failureOf(grove.lock('/removed', ({ signal }) => once(signal, 'abort')));
  await untilQueued('/removed', 1);
  const waiter = failureOf(grove.lock('/removed'));
  await untilQueued('/removed', 2);
  await api.changePolicy(client, (policy) => ({ ...policy, users: [] }));
  expect([await holder, await waiter]).toEqual([expect.stringContaining('HoldLostError'), expect.stringContaining('AUTHFAILED')]);
  // The lock nodes are deleted when the session expires, so that the holder has stopped before the next holder starts (P12).
  await until('the session expires', 10_000, async () => (await lockNodes('/removed')) === 0);
});
