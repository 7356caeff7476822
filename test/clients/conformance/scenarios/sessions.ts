import { listSessions, terminateSession } from '@grove/typescript';
import { superuser } from '../../../cluster/superuser';
import { needing } from '../capabilities';
import { childCount, eventually, failure, type Scenarios } from '../scenario';

const TIMED_OUT = ['TIMEOUT', 'OPERATIONTIMEOUT', 'CONNECTIONLOSS'];

export const sessionScenarios: Scenarios = {
  'close deletes ephemeral znodes, and later calls report that the client is closed': async ({ admin, connect, root }) => {
    const client = await connect();
    const paths = [`${root}/a`, `${root}/b`];
    await Promise.all(paths.map((path) => client.call('create', { path, data: '', kind: 'ephemeral' })));
    const { stat } = await client.call('getData', { path: `${root}/a` });
    expect(stat.kind).toBe('ephemeral');
    expect(stat.ownerSessionId).toBeGreaterThan(0);
    expect((await client.call('getEphemerals', { prefix: root })).paths.toSorted()).toEqual(paths);
    await failure(client.call('create', { path: `${root}/a/child`, data: '' }), 'NOCHILDRENFOREPHEMERALS');
    await client.call('close', {});
    expect(await childCount(admin, root)).toBe(0);
    expect((await failure(client.call('getData', { path: root }), 'CLOSED')).message).toMatch(/closed/i);
    await client.call('close', {});
  },

  'reports a session that an operator has closed': async ({ clusters, connect, root }) => {
    const client = await connect({ sessionTimeoutMs: 4_000 });
    const { path } = await client.call('create', { path: `${root}/a`, data: '', kind: 'ephemeral' });
    const { stat } = await client.call('getData', { path });
    await terminateSession(clusters.main.endpoint(1), stat.ownerSessionId, { auth: superuser.auth, force: true });
    await client.awaitEvents('sessionLost');
  },

  'a holder learns that an operator has closed its session': needing('sessionStream', async (context) => {
    const { admin, clusters, connect, driver, root: path } = context;
    const lock = await (await connect({ sessionTimeoutMs: 4_000 })).open('lock', { path });
    const [name] = (await admin.getChildren(path, { consistency: 'linearizable' })).children;
    const { stat } = await admin.getData(`${path}/${name}`);
    await terminateSession(clusters.main.endpoint(1), stat.ownerSessionId, { auth: superuser.auth });
    await lock.awaitEvents('lost');
    const { message } = await failure(lock.ask('release'), 'LOCKLOST');
    expect(message).not.toMatch(/unreachable|paused/);
    // The TypeScript recipes report only the state of the session.
    if (driver.name !== 'typescript') expect(message).toContain('an operator has closed the session');
  }),

  'calls, watches and caches continue after an operator has closed the session': needing('sessionStream', async (context) => {
    const { admin, clusters, connect, driver, network, root: path } = context;
    const [endpoint, operator] = [clusters.main.endpoint(1), { auth: superuser.auth }];
    const proxies = await network([endpoint]);
    const client = await connect({ endpoints: proxies.endpoints });
    await client.call('sync', { path });
    const [watch, cache] = [await client.open('watch', { path }), await client.open('cache', { path })];
    const sessions = (await listSessions(endpoint, {}, operator)).filter(({ address }) => proxies.isSourceOf(address));
    expect(sessions).toHaveLength(1);
    await terminateSession(endpoint, sessions[0]?.sessionId ?? 0, operator);
    await admin.setData(path, '1');
    // The TypeScript recipes replace `grove.client`, so a call fails until they have done so.
    if (driver.name === 'typescript') await cache.awaitEvents('cacheChange');
    expect(await client.call('getData', { path, linearizable: true })).toMatchObject({ data: '1' });
    const { outcomes } = await client.call('pipeline', { operations: [{ op: 'setData', path, data: '2' }], cache: cache.id });
    expect(outcomes).toMatchObject([{ result: { stat: { version: 2 } }, cached: { data: '2' } }]);
    expect(await watch.awaitEvents('change', 2)).toMatchObject([{ data: '1' }, { data: '2' }]);
    expect((await cache.awaitEvents('cacheChange', 2)).map(({ data }) => data)).toEqual(['1', '2']);
  }),

  'P12: a partitioned client loses its lock before the next holder starts, and then its session': async (context) => {
    const { admin, connect, network, root } = context;
    const proxies = await network();
    const connected = await connect({ sessionTimeoutMs: 4_000 });
    const isolated = await connect({ endpoints: proxies.endpoints, sessionTimeoutMs: 4_000 });
    await connected.call('create', { path: `${root}/owners/connected`, data: '', kind: 'ephemeral', parents: true });
    const kept = await connected.open('lock', { path: `${root}/kept` });
    await isolated.call('create', { path: `${root}/owners/isolated`, data: '', kind: 'ephemeral' });
    const lost = await isolated.open('lock', { path: `${root}/lock` });
    proxies.partition();
    const next = await connected.open('lock', { path: `${root}/lock` });
    expect(lost.received('lost')).toHaveLength(1);
    expect(next.result.token).toBeGreaterThan(lost.result.token);
    await eventually(async () => (await admin.getChildren(`${root}/owners`)).children, ['connected']);
    proxies.heal();
    await isolated.awaitEvents('sessionLost');
    await failure(lost.ask('release'), 'LOCKLOST');
    // The other client's session and lock are now older than their timeout, so they must have been renewed.
    expect(await kept.ask('held')).toMatchObject({ held: true });
    expect(connected.received('sessionLost')).toEqual([]);
  },

  'calls honour their timeout, cancellation and close while the cluster is unreachable': async ({
    connect,
    network,
    driver,
    root: path,
  }) => {
    const proxies = await network();
    const client = await connect({ endpoints: proxies.endpoints });
    await client.call('sync', { path });
    proxies.partition();
    const [cancelled, closed] = [client.call('getData', { path }), client.open('lock', { path })];
    await Promise.all([
      failure(client.call('getData', { path, timeoutMs: 300 }), ...TIMED_OUT),
      failure(client.call('setData', { path, data: '', timeoutMs: 300 }), ...TIMED_OUT, 'OUTCOMEUNKNOWN'),
      failure(client.open('lock', { path, timeoutMs: 300 }), ...TIMED_OUT),
      failure(client.open('cache', { path, timeoutMs: 300 }), ...TIMED_OUT),
      failure(connect({ endpoints: proxies.endpoints, connectTimeoutMs: 300 }), ...TIMED_OUT),
    ]);
    if (driver.name !== 'python') {
      await driver.request('cancel', { request: cancelled.id });
      await failure(cancelled, 'CANCELLED');
    }
    const closing = client.call('close', {});
    await failure(closed, 'CLOSED');
    proxies.heal();
    await closing;
  },
};
