import { setTimeout as sleep } from 'node:timers/promises';
import { needing } from '../capabilities';
import { childCount, eventually, failure, upTo, type ScenarioContext, type Scenarios } from '../scenario';

const STALENESS_BOUND_MS = 2_000;

type ReplicaAction = (id: number) => unknown;

/** Disables each replica in turn, which includes the leader and the replica in use, and checks that the client keeps all of its state. */
async function survivesEachReplica(context: ScenarioContext, disable: ReplicaAction, restore: ReplicaAction): Promise<void> {
  const { admin, clusters, connect, together, root } = context;
  const client = await connect();
  const path = `${root}/counter`;
  const watch = await client.open('watch', { path });
  const cache = await client.open('cache', { path });
  await client.call('create', { path: `${root}/ephemeral`, data: '', kind: 'ephemeral' });
  const lock = await client.open('lock', { path: `${root}/lock` });
  for (const id of clusters.main.ids) {
    await together(() => disable(id));
    try {
      expect(await client.call('increment', { path })).toMatchObject({ value: id });
      expect(await client.call('getData', { path })).toMatchObject({ data: String(id) });
      await Promise.all([watch.awaitEvents('change', id), cache.awaitEvents('cacheChange', id)]);
    } finally {
      await together(async () => {
        await restore(id);
        await clusters.main.waitReady();
      });
    }
  }
  for (const changes of [watch.received('change'), cache.received('cacheChange')])
    expect(changes.map(({ data }) => Number(data))).toEqual(upTo(clusters.main.ids.length));
  expect(await admin.exists(`${root}/ephemeral`, { consistency: 'linearizable' })).not.toBeNull();
  expect(await lock.ask('held')).toMatchObject({ held: true });
  await lock.ask('release');
}

export const failoverScenarios: Scenarios = {
  'P8: a write whose response is lost takes effect once': async ({ admin, connect, network, root }) => {
    const proxies = await network();
    const client = await connect({ endpoints: proxies.endpoints });
    /** Sends a request, and resets the connection after the request has changed `root` or its children. */
    const withLostResponse = async <Result>(marker: string, send: () => Promise<Result>): Promise<Result> => {
      const state = async (): Promise<string> => JSON.stringify(await admin.exists(root, { consistency: 'linearizable' }));
      const before = await state();
      const sent = proxies.loseResponseTo(marker).then(() => 'sent');
      const request = send();
      expect(await Promise.race([sent, request])).toBe('sent');
      await eventually(async () => (await state()) !== before, true);
      proxies.cut();
      return request;
    };
    const sequential = { path: `${root}/n-`, data: 'first marker', sequential: true };
    const { path } = await withLostResponse(sequential.data, () => client.call('create', sequential));
    expect(await childCount(admin, root)).toBe(1);
    await withLostResponse(path, () => client.call('delete', { path }));
    const changed = await withLostResponse('7000001', () => client.call('setData', { path: root, data: '7000001', version: 0 }));
    expect(changed.stat.version).toBe(1);
    expect(await withLostResponse('7000002', () => client.call('increment', { path: root }))).toMatchObject({ value: 7_000_002 });
    await withLostResponse('7000003', () => client.call('multi', { parts: [{ op: 'setData', path: root, data: '7000003' }] }));
    expect(await client.call('getData', { path: root })).toMatchObject({ data: '7000003', stat: { version: 3 } });
    const lock = await withLostResponse(root, () => client.open('lock', { path: root }));
    expect(await childCount(admin, root)).toBe(1);
    await lock.ask('release');
  },

  'P13: a replica without a leader serves reads only with allowReadOnly': async (context) => {
    const { admin, clusters, connect, has, together, root: path } = context;
    const { main } = clusters;
    const [kept = 0, ...frozen] = main.ids;
    const endpoints = main.endpoints([kept]);
    await admin.setData(path, 'old');
    const client = await connect({ endpoints, states: true });
    await client.call('sync', { path });
    try {
      await together(async () => {
        for (const id of frozen) main.pause(id);
        await Promise.all([eventually(async () => (await main.status(kept)).ready, false), sleep(STALENESS_BOUND_MS)]);
      });
      if (has('sessionStream')) {
        const tolerant = await connect({ endpoints, allowReadOnly: true });
        expect(await tolerant.call('getData', { path })).toMatchObject({ data: 'old' });
      }
      await failure(client.call('getData', { path, timeoutMs: 3_000 }), 'TIMEOUT', 'OPERATIONTIMEOUT', 'CONNECTIONLOSS');
      expect(client.received('state').map(({ state }) => state)).not.toContain('CONNECTED_READ_ONLY');
    } finally {
      await together(async () => {
        for (const id of frozen) main.resume(id);
        await main.waitReady();
      });
    }
    expect(await client.call('getData', { path })).toMatchObject({ data: 'old' });
  },

  'P6: a read from a replica without a leader does not overtake the watch or the cache': needing('sessionStream', async (context) => {
    const { admin, clusters, connect, network, together, root: path } = context;
    const { main } = clusters;
    const [kept = 0, ...frozen] = main.ids;
    const proxies = await network(main.endpoints([kept]));
    const client = await connect({ endpoints: proxies.endpoints, allowReadOnly: true });
    await client.call('sync', { path });
    const [watch, cache] = [await client.open('polledWatch', { path }), await client.open('cache', { path })];
    proxies.partition();
    const { zxid } = await admin.setData(path, 'new');
    await eventually(async () => (await main.status(kept)).appliedIndex >= zxid, true);
    try {
      await together(async () => {
        for (const id of frozen) main.pause(id);
        await eventually(async () => (await main.status(kept)).ready, false);
      });
      proxies.heal();
      const read = { op: 'getData', path, timeoutMs: 10_000 } as const;
      const [outcome] = (await client.call('pipeline', { operations: [read], watch: watch.id, cache: cache.id })).outcomes;
      expect(outcome).toMatchObject({ result: { data: 'new' }, cached: { data: 'new' }, events: [{ data: 'new' }] });
    } finally {
      await together(async () => {
        for (const id of frozen) main.resume(id);
        await main.waitReady();
      });
    }
  }),

  'keeps its session, lock, watch and cache while each replica is killed in turn': (context) => {
    const { main } = context.clusters;
    return survivesEachReplica(
      context,
      (id) => main.kill(id),
      (id) => main.startReplica(id),
    );
  },

  'keeps its session, lock, watch and cache while each replica is frozen in turn': (context) => {
    const { main } = context.clusters;
    return survivesEachReplica(
      context,
      (id) => main.pause(id),
      (id) => main.resume(id),
    );
  },
};
