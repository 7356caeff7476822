import { listSessions, terminateSession, type SessionDetails } from '@grove/typescript';
import { superuser } from '../../../cluster/superuser';
import { needing } from '../capabilities';
import { EVENTUALLY_MS } from '../driver';
import { SHORT_SESSION_MS, childCount, eventually, failure, type Scenarios } from '../scenario';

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

  'a lock has the session timeout, which the cluster limits without an error': async ({ admin, clusters, connect, root }) => {
    for (const [sessionTimeoutMs, timeoutMs] of [
      [7_000, 7_000],
      [600_000, 40_000],
    ] as const) {
      const path = `${root}/${sessionTimeoutMs}`;
      await (await connect({ sessionTimeoutMs })).open('lock', { path });
      await admin.sync();
      const owners = () => listSessions(clusters.main.endpoint(1), { owningBelow: path }, { auth: superuser.auth });
      await eventually(owners, [expect.objectContaining({ timeoutMs })]);
    }
  },

  'reports a session that an operator has closed': async ({ clusters, connect, root }) => {
    const client = await connect({ sessionTimeoutMs: 4_000 });
    const { path } = await client.call('create', { path: `${root}/a`, data: '', kind: 'ephemeral' });
    const { stat } = await client.call('getData', { path });
    await terminateSession(clusters.main.endpoint(1), stat.ownerSessionId, { auth: superuser.auth, force: true });
    await client.awaitEvents('sessionLost');
  },

  'a holder learns that an operator has closed its session': async ({ admin, clusters, connect, root: path }) => {
    const lock = await (await connect({ sessionTimeoutMs: 4_000 })).open('lock', { path });
    const [name] = (await admin.getChildren(path, { consistency: 'linearizable' })).children;
    const { stat } = await admin.getData(`${path}/${name}`);
    await terminateSession(clusters.main.endpoint(1), stat.ownerSessionId, { auth: superuser.auth });
    await lock.awaitEvents('lost');
    const { message } = await failure(lock.ask('release'), 'LOCKLOST');
    expect(message).toContain('was closed');
    expect(message).not.toMatch(/unreachable|paused|stalled|confirm/);
  },

  'after a freeze that outlasts its sessions, a client continues, and blames the stall for its lost lock': async (context) => {
    const { admin, clusters, has, startDriver, root } = context;
    const [driver, endpoint] = [startDriver(), clusters.main.endpoint(1)];
    // The session of a stream may last for the retry timeout.
    const timeouts = {
      sessionTimeoutMs: SHORT_SESSION_MS,
      connectTimeoutMs: EVENTUALLY_MS,
      ...(has('sessionStream') && { retryTimeoutMs: SHORT_SESSION_MS }),
    };
    const options = { endpoints: [endpoint], clientName: root, ...timeouts };
    const [holder, client] = [await driver.connect(options), await driver.connect(options)];
    const [path, guarded, unguarded] = [`${root}/config`, `${root}/guarded`, `${root}/unguarded`];
    await client.call('create', { path, data: 'old' });
    const cache = await client.open('cache', { path });
    const lock = await holder.open('lock', { path: `${root}/lock` });
    const sessions = (): Promise<readonly SessionDetails[]> => listSessions(endpoint, {}, { auth: superuser.auth });
    const ids = (await sessions()).flatMap(({ clientName, sessionId }) => (clientName === root ? [sessionId] : []));
    expect(ids).not.toEqual([]);
    driver.signal('SIGSTOP');
    await eventually(async () => (await sessions()).filter(({ sessionId }) => ids.includes(sessionId)), []);
    await admin.setData(path, 'new');
    // These requests are the first thing that the driver reads after it wakes.
    const [status, held] = [cache.ask('inspect', { path }), lock.ask('held')];
    const read = client.call('getData', { path, linearizable: true });
    const write = client.call('create', { path: unguarded, data: '' });
    const lateWrite = holder.call('create', { path: guarded, data: '' });
    driver.signal('SIGCONT');
    expect(await status).not.toMatchObject({ live: true, data: 'old' });
    expect(await held).toMatchObject({ held: false });
    expect([await read, await write]).toMatchObject([{ data: 'new' }, { path: unguarded }]);
    await failure(lateWrite, 'LOCKEXPIRED', ...(driver.name === 'typescript' ? ['SESSIONEXPIRED', 'OUTCOMEUNKNOWN'] : []));
    expect(await admin.exists(guarded, { consistency: 'linearizable' })).toBeNull();
    await eventually(async () => ({ live: true, ...(await cache.ask('inspect', { path })) }), { live: true, error: null, data: 'new' });
    const { message } = await failure(lock.ask('release'), 'LOCKLOST');
    expect(message).toContain('stalled');
    expect(message).toMatch(/\d ?(m?s|seconds)\b/);
  },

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
