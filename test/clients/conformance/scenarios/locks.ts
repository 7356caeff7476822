import { randomUUID } from 'node:crypto';
import { until } from '../../../cluster/until';
import { needing } from '../capabilities';
import { EVENTUALLY_MS, fromBase64, type Client, type Handle } from '../driver';
import { AT_ONCE_MS, childCount, ephemeralsIn, eventually, failure, upTo, type ScenarioContext, type Scenarios } from '../scenario';
import { FOREIGN_REQUESTS_PER_SECOND } from '../test-clusters';

/** Waits until `root` has exactly `count` lock nodes. The wait is too short for an abandoned lock node to expire. */
function queueReaches({ admin, root }: ScenarioContext, count: number): Promise<void> {
  return eventually(() => childCount(admin, root), count, AT_ONCE_MS);
}

export async function instancesOf(discovery: Handle): Promise<string[]> {
  return (await discovery.ask('instances')).instances.map(fromBase64).sort();
}

export const lockScenarios: Scenarios = {
  'P12: a lock is granted in arrival order, with growing fencing tokens': async (context) => {
    const { admin, client, driver, root: path } = context;
    const first = await client.open('lock', { path });
    expect(await first.ask('held')).toEqual({ held: true, token: first.result.token });
    expect(await admin.exists(first.result.znode, { consistency: 'linearizable' })).toMatchObject({ czxid: first.result.token });
    const second = client.open('lock', { path });
    await queueReaches(context, 2);
    const third = client.open('lock', { path });
    await queueReaches(context, 3);
    expect([second, third].map((request) => driver.isPending(request))).toEqual([true, true]);
    await first.ask('release');
    expect((await second).result.token).toBeGreaterThan(first.result.token);
    expect(driver.isPending(third)).toBe(true);
    await (await second).ask('release');
    expect((await third).result.token).toBeGreaterThan((await second).result.token);
    await (await third).ask('release');
    expect(await childCount(admin, path)).toBe(0);
    expect(first.received('lost')).toEqual([]);
  },

  'a waiter that times out, is cancelled or is closed leaves no lock node': async (context) => {
    const { connect, driver, root: path } = context;
    const holder = await connect();
    await holder.open('lock', { path });
    const client = await connect();
    await failure(client.open('lock', { path, timeoutMs: 300 }), 'TIMEOUT');
    await queueReaches(context, 1);
    if (driver.name !== 'python') {
      const cancelled = client.open('lock', { path });
      await queueReaches(context, 2);
      await driver.request('cancel', { request: cancelled.id });
      await failure(cancelled, 'CANCELLED');
      await queueReaches(context, 1);
    }
    const closed = client.open('lock', { path });
    await queueReaches(context, 2);
    await client.call('close', {});
    await failure(closed, 'CLOSED');
    await queueReaches(context, 1);
    await holder.call('close', {});
    await queueReaches(context, 0);
  },

  'a lost lock is reported at once, and leaves no lock node': async ({ admin, client, root: path }) => {
    const lock = await client.open('lock', { path });
    await admin.delete(lock.result.znode);
    await eventually(() => lock.received('lost').length, 1, AT_ONCE_MS);
    expect(await lock.ask('held')).toMatchObject({ held: false });
    expect((await failure(lock.ask('release'), 'LOCKLOST')).message).toContain(path);
    expect(await childCount(admin, path)).toBe(0);
  },

  'Ctrl-C ends a waiter and a holder at once, and leaves no lock node': async ({ admin, clusters, startDriver, root }) => {
    const programs = upTo(2).map(() => startDriver(['hold', JSON.stringify({ endpoints: clusters.main.endpoints() }), root]));
    const holder = await until('a holder', EVENTUALLY_MS, () => programs.find((each) => each.received(0, 'held').length > 0));
    await eventually(() => childCount(admin, root), 2);
    for (const [index, each] of [...programs.filter((other) => other !== holder), holder].entries()) {
      each.signal('SIGINT');
      await eventually(() => each.received(0, 'interrupted').length, 1, AT_ONCE_MS);
      expect(await each.end()).toBe(130);
      expect(await childCount(admin, root)).toBe(1 - index);
    }
  },

  'readers share a read-write lock, and a writer excludes them': async (context) => {
    const { client, driver, root: path } = context;
    const readers = await Promise.all([1, 2].map(() => client.open('lock', { path, kind: 'read' })));
    const writer = client.open('lock', { path, kind: 'write' });
    await queueReaches(context, 3);
    const lateReader = client.open('lock', { path, kind: 'read' });
    await queueReaches(context, 4);
    for (const reader of readers) {
      expect(driver.isPending(writer)).toBe(true);
      await reader.ask('release');
    }
    await writer;
    expect(driver.isPending(lateReader)).toBe(true);
    await (await writer).ask('release');
    await (await lateReader).ask('release');
  },

  'a semaphore admits as many holders as it has permits': async ({ client, root: path }) => {
    const semaphore = { path, kind: 'semaphore', permits: 2 } as const;
    const [first, second] = await Promise.all([client.open('lock', semaphore), client.open('lock', semaphore)]);
    await failure(client.open('lock', { ...semaphore, timeoutMs: 300 }), 'TIMEOUT');
    const third = client.open('lock', semaphore);
    await second.ask('release');
    await (await third).ask('release');
    await first.ask('release');
  },

  'P12: a semaphore admits nobody beyond the smallest number of those ahead': async ({ client, root: path }) => {
    const withPermits = (permits: number) => ({ path, kind: 'semaphore', permits }) as const;
    const [first, second] = [await client.open('lock', withPermits(5)), await client.open('lock', withPermits(2))];
    await failure(client.open('lock', { ...withPermits(5), timeoutMs: 300 }), 'TIMEOUT');
    const waiting = [client.open('lock', withPermits(5)), client.open('lock', withPermits(5))];
    await second.ask('release');
    for (const lock of [first, ...(await Promise.all(waiting))]) await lock.ask('release');
  },

  'P12: a subtree with a held lock is deleted only if the request breaks locks': async ({ admin, client, connect, root }) => {
    const [path, holder] = [`${root}/app`, await connect()];
    await holder.open('lock', { path: `${path}/lock` });
    expect((await failure(client.call('delete', { path, subtree: true }), 'NOTEMPTY')).message).toContain('live lock node');
    await client.call('delete', { path, subtree: true, breakLocks: true });
    expect(await admin.exists(path, { consistency: 'linearizable' })).toBeNull();
  },

  'a parent that a lock has created becomes persistent if it is written to': async ({ admin, client, root }) => {
    const lock = await client.open('lock', { path: `${root}/app/locks/job` });
    expect((await admin.put(`${root}/app`, 'config')).stat.kind).toBe('persistent');
    expect((await admin.exists(`${root}/app/locks`))?.kind).toBe('container');
    await lock.ask('release');
  },

  'an election has one leader, and the next candidate succeeds it': async (context) => {
    const { client, root: path } = context;
    const leader = async (): Promise<unknown> => (await client.call('leader', { path })).leader;
    expect(await leader()).toBeNull();
    const first = await client.open('lock', { path, kind: 'leader', data: 'a' });
    const candidate = client.open('lock', { path, kind: 'leader', data: 'b' });
    await queueReaches(context, 2);
    await eventually(leader, { data: 'a', token: first.result.token });
    await first.ask('release');
    const second = await candidate;
    await eventually(leader, { data: 'b', token: second.result.token });
    await second.ask('release');
    await eventually(leader, null);
  },

  "refuses a path that is in use by Curator's LeaderLatch or by another library's semaphore": async ({ admin, client, root }) => {
    const [latch, semaphore] = [`${root}/latch`, `${root}/semaphore`];
    await admin.create(`${latch}/_c_${randomUUID()}-latch-`, '', { parents: true, ephemeral: true, sequential: true });
    await admin.create(`${semaphore}/leases`, '', { parents: true });
    for (const kind of ['leader', 'exclusive'] as const)
      expect((await failure(client.open('lock', { path: latch, kind }), 'BADARGUMENTS')).message).toContain('LeaderLatch');
    const refusal = await failure(client.open('lock', { path: semaphore, kind: 'semaphore', permits: 2 }), 'BADARGUMENTS');
    expect(refusal.message).toContain('semaphore of Curator');
    for (const path of [latch, semaphore]) await eventually(() => childCount(admin, path), 1, AT_ONCE_MS);
  },

  "P12: a lock stays held while its identity's reads wait for the rate limit": async ({ clusters, connect, driver, has, root: path }) => {
    const [sessionTimeoutMs, readersPerClient] = [4_000, 200];
    const options = { endpoints: clusters.foreign.endpoints(), token: clusters.signer.token({ sub: driver.name }), sessionTimeoutMs };
    const [holder, other] = await Promise.all([connect(options), connect(options)]);
    const lock = await holder.open('lock', { path });
    const operations = upTo(readersPerClient).map(() => ({ op: 'getData', path, timeoutMs: 15_000 }) as const);
    const startMs = performance.now();
    const readAll = async (client: Client): Promise<unknown> => {
      if (!has('sessionStream')) return Promise.all(operations.map(({ op, ...read }) => client.call(op, read)));
      const { outcomes } = await client.call('pipeline', { operations, tasks: true });
      return expect(outcomes.flatMap(({ error }) => error ?? [])).toEqual([]);
    };
    await Promise.all([holder, other].map(readAll));
    // The limit allows a burst of one second's requests. The rest takes 7 s.
    expect(performance.now() - startMs).toBeGreaterThan(((2 * readersPerClient) / FOREIGN_REQUESTS_PER_SECOND - 2) * 1_000);
    expect(lock.received('lost')).toEqual([]);
    expect(await lock.ask('held')).toMatchObject({ held: true });
    await lock.ask('release');
  },

  "P12: a released lock passes on only after the holder's pipelined writes": needing(
    'sessionStream',
    async ({ clusters, connect, driver, root: path }) => {
      const endpoints = clusters.foreign.endpoints();
      const as = (sub: string): Promise<Client> => connect({ endpoints, token: clusters.signer.token({ sub }), sessionTimeoutMs: 4_000 });
      const [holder, next] = await Promise.all([as(`holder-${driver.name}`), as(`next-${driver.name}`)]);
      const lock = await holder.open('lock', { path });
      // At the rate limit, the writes take longer than a release waits and an abandoned lock lasts.
      const count = 11 * FOREIGN_REQUESTS_PER_SECOND;
      const operations = upTo(count).map(() => ({ op: 'setData', path, data: '', timeoutMs: 25_000 }) as const);
      const writing = holder.call('pipeline', { operations });
      const version = async (): Promise<number> => (await next.call('getData', { path, linearizable: true })).stat.version;
      await eventually(async () => (await version()) > FOREIGN_REQUESTS_PER_SECOND * 1.5, true);
      await lock.ask('release');
      await next.open('lock', { path });
      expect(await version()).toBe(count);
      await writing;
    },
  ),

  'discovery lists an instance that another library has registered': async ({ admin, client, root }) => {
    // Spring Cloud ZooKeeper registers an ephemeral child that is named after the instance's ID.
    const register = async (port: number): Promise<{ path: string; data: string }> => {
      const id = randomUUID();
      const data = JSON.stringify({ name: 'billing', port, id, address: 'billing.example' });
      return { ...(await admin.create(`${root}/${id}`, data, { ephemeral: true })), data };
    };
    const first = await register(8080);
    await client.call('sync', { path: root });
    const discovery = await client.open('discover', { path: root });
    expect(await instancesOf(discovery)).toEqual([first.data]);
    const second = await register(8081);
    await eventually(() => instancesOf(discovery), [first.data, second.data]);
    await admin.delete(first.path);
    await eventually(() => instancesOf(discovery), [second.data]);
    await discovery.ask('stop');
  },

  'a registration keeps its latest data, although another client overwrites or deletes it': async ({ admin, client, root: path }) => {
    const registration = await client.open('register', { path, data: 'first' });
    const stored = async (): Promise<string[]> =>
      Promise.all((await ephemeralsIn(admin, path)).map(async (each) => (await admin.getData(each)).text));
    await registration.ask('update', { data: 'second' });
    expect(await stored()).toEqual(['second']);
    const [znode = ''] = await ephemeralsIn(admin, path);
    await admin.setData(znode, 'overwritten');
    await eventually(stored, ['second']);
    await admin.delete(znode);
    await eventually(stored, ['second']);
    await registration.ask('release');
    await eventually(stored, [], AT_ONCE_MS);
  },

  'discovery follows registrations, and a deleted registration is restored': async ({ admin, client, connect, root }) => {
    const path = `${root}/service`;
    const discovery = await client.open('discover', { path });
    expect(await instancesOf(discovery)).toEqual([]);
    const other = await connect();
    await other.open('register', { path, data: 'a' });
    const registration = await client.open('register', { path, data: 'b' });
    await eventually(() => instancesOf(discovery), ['a', 'b']);
    await other.call('close', {});
    await eventually(() => instancesOf(discovery), ['b'], AT_ONCE_MS);
    const [name = ''] = (await admin.getChildren(path, { consistency: 'linearizable' })).children;
    await admin.delete(`${path}/${name}`);
    await eventually(() => childCount(admin, path), 1);
    await eventually(() => instancesOf(discovery), ['b']);
    await registration.ask('release');
    await eventually(() => instancesOf(discovery), [], AT_ONCE_MS);
    await discovery.ask('stop');
  },
};
