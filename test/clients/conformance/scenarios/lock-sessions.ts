import { childCount, eventually, failure, upTo, type Scenarios } from '../scenario';

const HANDOVERS = 10;

export const lockSessionScenarios: Scenarios = {
  'the locks and registrations of a client share one session': async ({ admin, connect, root }) => {
    const client = await connect();
    await client.open('register', { path: `${root}/service`, data: '' });
    await client.open('lock', { path: `${root}/lock` });
    await client.open('lock', { path: `${root}/election`, kind: 'leader' });
    const { nodes } = await admin.getSubtree(root, { consistency: 'linearizable' });
    const owners = nodes.flatMap(({ stat }) => (stat?.kind === 'ephemeral' ? [stat.ownerSessionId] : []));
    expect([owners.length, new Set(owners).size]).toEqual([3, 1]);
  },

  "P12: neither a holder's stalled write nor its retry takes effect after the lock has expired": async ({
    admin,
    connect,
    driver,
    network,
    root,
  }) => {
    const proxies = await network();
    const holder = await connect({ endpoints: proxies.endpoints, sessionTimeoutMs: 4_000 });
    const lock = await holder.open('lock', { path: `${root}/lock` });
    proxies.partition();
    const outcome = holder.call('put', { path: root, data: 'stalled' }).then(() => 'success', String);
    await eventually(() => childCount(admin, `${root}/lock`), 0);
    await admin.setData(root, 'next');
    proxies.heal();
    // The TypeScript client sends its writes in the session of its locks.
    expect(await outcome).toMatch(driver.name === 'typescript' ? /SESSIONEXPIRED|OUTCOMEUNKNOWN|CONNECTIONLOSS/ : /LOCKEXPIRED/);
    // The recipes continue, in a new session.
    await holder.open('register', { path: `${root}/service`, data: '' });
    await (await holder.open('lock', { path: `${root}/other` })).ask('release');
    await failure(holder.call('put', { path: root, data: 'retried' }), 'LOCKEXPIRED');
    expect(await admin.getData(root, { consistency: 'linearizable' })).toMatchObject({ stat: { version: 1 } });
    await failure(lock.ask('release'), 'LOCKLOST');
    expect(await holder.call('put', { path: root, data: 'unlocked' })).toMatchObject({ stat: { version: 2 } });
  },

  'P12: 100 waiters of one client acquire a lock in turn': async ({ client, root: path }) => {
    expect(await client.call('contend', { path, waiters: 100 })).toEqual({ acquired: 100, overlaps: 0 });
  },

  "P6: after a grant, the cache shows the previous holder's writes": async ({ admin, clusters, connect, root }) => {
    const [path, data] = [`${root}/lock`, `${root}/data`];
    const paths = upTo(200).map((number) => `${data}/${number}`);
    const [first, next] = [
      await connect({ endpoints: [clusters.main.endpoint(1)] }),
      await connect({ endpoints: [clusters.main.endpoint(2)] }),
    ];
    await first.call('create', { path: data, data: '' });
    await first.call('multi', { parts: paths.map((each) => ({ op: 'create', path: each, data: '' })) });
    const cache = await next.open('cache', { path: data });
    for (const turn of upTo(HANDOVERS)) {
      const value = String(turn).padEnd(200, '.');
      const held = await first.open('lock', { path });
      const waiting = next.open('lock', { path });
      await eventually(() => childCount(admin, path), 2);
      await first.call('multi', { parts: paths.map((each) => ({ op: 'setData', path: each, data: value })) });
      const released = held.ask('release');
      const granted = await waiting;
      expect((await cache.ask('cached')).nodes[`${data}/200`]).toBe(btoa(value));
      await Promise.all([released, granted.ask('release')]);
    }
  },

  "kazoo's naming creates a persistent path, and excludes the default naming": async ({ admin, client, root }) => {
    const path = `${root}/lock`;
    for (const [kind, tag] of [
      ['exclusive', '__lock__'],
      ['read', '__rlock__'],
      ['write', '__lock__'],
      ['leader', '__lock__'],
    ] as const) {
      const lock = await client.open('lock', { path, kind, naming: 'kazoo' });
      expect(lock.result.znode).toMatch(new RegExp(`${tag}\\d{10}$`));
      await failure(client.open('lock', { path, timeoutMs: 100 }), 'TIMEOUT');
      await lock.ask('release');
    }
    expect(await admin.exists(path, { consistency: 'linearizable' })).toMatchObject({ kind: 'persistent' });
    await failure(client.open('lock', { path, kind: 'semaphore', permits: 2, naming: 'kazoo' }), 'BADARGUMENTS', 'OTHER');
  },

  "P12: a lock is refused while Curator's semaphore has a lease on its path": async ({ admin, client, root: path }) => {
    const lease = await admin.create(`${path}/leases/_c_x-lease-`, '', { parents: true, sequential: true, ephemeral: true });
    expect((await failure(client.open('lock', { path }), 'BADARGUMENTS')).message).toContain('InterProcessSemaphoreMutex');
    await eventually(() => childCount(admin, path), 1);
    await admin.delete(lease.path);
    await (await client.open('lock', { path })).ask('release');
  },

  'state listeners follow a reconnect, a suspension and a new session': async ({ admin, connect, network, root: path }) => {
    const proxies = await network();
    const client = await connect({ endpoints: proxies.endpoints, sessionTimeoutMs: 4_000, states: true });
    await client.open('lock', { path });
    await eventually(() => client.received('state').at(-1)?.state ?? 'CONNECTED', 'CONNECTED');
    const start = client.received('state').length;
    const states = (): string[] =>
      client
        .received('state')
        .map(({ state }) => state)
        .slice(start);
    proxies.cut();
    await eventually(states, ['CONNECTING', 'CONNECTED']);
    proxies.partition();
    await eventually(() => states().slice(2, 4), ['CONNECTING', 'SUSPENDED']);
    await eventually(() => childCount(admin, path), 0);
    proxies.heal();
    // The TypeScript recipes open a new session only if it is needed.
    await eventually(() => states().includes('EXPIRED'), true);
    await client.open('lock', { path });
    await eventually(
      () =>
        states()
          .slice(4)
          .filter((state) => state !== 'CONNECTING'),
      ['EXPIRED', 'CONNECTED'],
    );
    await client.call('close', {});
    await eventually(() => states().at(-1), 'CLOSED');
  },
};
