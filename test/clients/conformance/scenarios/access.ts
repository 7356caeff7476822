import { connect as connectDirectly, serverInfo } from '@grove/typescript';
import { needing } from '../capabilities';
import type { ConnectArguments } from '../protocol';
import { childCount, failure, type ScenarioContext, type Scenarios } from '../scenario';
import { ANN, startClosedCluster } from '../test-clusters';

const READ = 1;
const ALL = 31;
/** The errors of a client that cannot connect or whose write times out. */
const UNREACHABLE = ['TIMEOUT', 'OPERATIONTIMEOUT', 'CONNECTIONLOSS', 'OUTCOMEUNKNOWN', 'OTHER'];

/** Connects and acquires a lock. A client may check its options in either step. */
async function connectAndLock({ connect, root }: ScenarioContext, options: Partial<ConnectArguments>, timeoutMs?: number): Promise<void> {
  const client = await connect(options);
  await client.open('lock', { path: root, ...(timeoutMs !== undefined && { timeoutMs }) });
}

export const accessScenarios: Scenarios = {
  'authenticates calls, watches and locks with a password': async ({ connect, client: anonymous, root }) => {
    const ann = await connect(ANN);
    expect((await ann.call('whoAmI', {})).identities).toContainEqual({ scheme: 'user', id: 'ann' });
    const path = `${root}/private`;
    await ann.call('create', { path, data: '', acl: [{ scheme: 'user', id: 'ann', permissions: ALL }] });
    const watch = await ann.open('watch', { path });
    await ann.call('setData', { path, data: 'secret' });
    expect(await watch.awaitEvents('change')).toMatchObject([{ data: 'secret' }]);
    await (await ann.open('lock', { path })).ask('release');
    await ann.call('create', { path: `${path}/ephemeral`, data: '', kind: 'ephemeral' });
    await failure(anonymous.call('getData', { path, linearizable: true }), 'NOAUTH');
    await failure(anonymous.open('lock', { path }), 'NOAUTH');
  },

  'whatever a recipe creates inherits the ACL of a private path': async ({ connect, client: anonymous, root }) => {
    const ann = await connect(ANN);
    const [path, acl] = [`${root}/private`, [{ scheme: 'user', id: 'ann', permissions: ALL }]];
    await ann.call('create', { path, data: '', acl });
    await ann.call('queuePut', { path: `${path}/queues/mail`, data: 'secret' });
    await ann.call('queuePut', { path: `${path}/queues/mail`, data: 'secret', delayMs: 600_000 });
    await ann.call('barrierCreate', { path: `${path}/barriers/start` });
    const held = [
      await ann.open('queueTake', { path: `${path}/queues/mail` }),
      await ann.open('register', { path: `${path}/services/api`, data: 'secret' }),
      await ann.open('lock', { path: `${path}/elections/job`, kind: 'leader', data: 'secret' }),
      await ann.open('doubleBarrier', { path: `${path}/groups/all`, count: 1 }),
    ];
    const paths = [path];
    for (const each of paths) {
      expect([each, (await ann.call('getAcl', { path: each })).acl]).toEqual([each, acl]);
      await failure(anonymous.call('getData', { path: each, linearizable: true }), 'NOAUTH');
      paths.push(...(await ann.call('getChildren', { path: each })).children.map((name) => `${each}/${name}`));
    }
    expect(paths.length).toBeGreaterThan(20);
    for (const each of held) await each.ask('release');
  },

  'a wrong password fails at once and leaves no lock node': async (context) => {
    await failure(connectAndLock(context, { user: ANN.user, password: 'guess' }), 'AUTHFAILED');
    expect(await childCount(context.admin, context.root)).toBe(0);
  },

  'fails at once without credentials if the cluster refuses anonymous clients': async (context) => {
    const cluster = await startClosedCluster();
    try {
      const connecting = context.connect({ endpoints: cluster.endpoints() });
      const listing = connecting.then((client) => client.call('getChildren', { path: '/' }));
      // The TypeScript client can still log in after it has connected, so only its requests fail.
      await failure(listing, context.driver.name === 'typescript' ? 'NOAUTH' : 'AUTHFAILED');
    } finally {
      await cluster.close();
    }
  },

  'authenticates with a bearer token, and reports an expired token at once': async (context) => {
    const { signer } = context.clusters;
    const client = await context.connect({ token: signer.token({ sub: 'bo' }) });
    expect((await client.call('whoAmI', {})).identities).toContainEqual({ scheme: 'oidc', id: 'bo' });
    const path = `${context.root}/private`;
    await client.call('create', { path, data: '', acl: [{ scheme: 'oidc', id: 'bo', permissions: ALL }] });
    await (await client.open('lock', { path: `${path}/lock` })).ask('release');
    await failure(connectAndLock(context, { token: signer.token({ sub: 'bo', exp: Date.now() / 1_000 - 600 }) }), 'AUTHFAILED');
  },

  'reads and replaces an ACL': async ({ client, root: path }) => {
    const world = { scheme: 'world', id: 'anyone' };
    expect(await client.call('getAcl', { path })).toMatchObject({ acl: [{ ...world, permissions: ALL }], stat: { aversion: 0 } });
    const acl = [{ ...world, permissions: READ }];
    await failure(client.call('setAcl', { path, acl, aversion: 5 }), 'BADVERSION');
    await failure(client.call('setAcl', { path, acl: [{ scheme: 'unknown', id: 'x', permissions: ALL }] }), 'INVALIDACL');
    expect(await client.call('setAcl', { path, acl, aversion: 0 })).toMatchObject({ stat: { aversion: 1 } });
    expect(await client.call('getAcl', { path })).toMatchObject({ acl });
    await failure(client.call('setData', { path, data: '' }), 'NOAUTH');
    await failure(client.call('increment', { path: `${path}/counter` }), 'NOAUTH');
  },

  'sets, lists and removes a quota': needing('quotas', async ({ client, root: path }) => {
    await client.call('setQuota', { path, countHard: 2, bytesHard: 10 });
    await client.call('create', { path: `${path}/locks`, data: 'abc' });
    expect(await client.call('listQuotas', { path })).toMatchObject({
      quotas: [{ path, countHard: 2, bytesHard: 10, count: 2, bytes: 3 }],
    });
    await failure(client.call('create', { path: `${path}/more`, data: '' }), 'QUOTAEXCEEDED');
    await client.call('removeQuota', { path });
    await client.call('create', { path: `${path}/more`, data: '' });
  }),

  'a full quota fails writes at once, but admits locks, registrations and takes from a queue': async ({ admin, client, root: path }) => {
    const queue = { path: `${path}/queue` };
    await client.call('queuePut', { ...queue, data: 'job' });
    await admin.setQuota(path, { countHard: 2, bytesHard: 10 });
    await failure(client.call('create', { path: `${path}/more`, data: '' }), 'QUOTAEXCEEDED');
    await failure(client.call('put', { path, data: 'more than ten bytes' }), 'QUOTAEXCEEDED');
    await failure(client.call('queuePut', { ...queue, data: '' }), 'QUOTAEXCEEDED');
    const held = [
      await client.open('register', { path: `${path}/service`, data: 'worker-1.example:8080' }),
      await client.open('lock', { path: `${path}/lock` }),
      await client.open('lock', { path: `${path}/permits`, kind: 'semaphore', permits: 2 }),
      await client.open('lock', { path: `${path}/election`, kind: 'leader', data: 'worker-1' }),
    ];
    await (await client.open('queueTake', queue)).ask('reject');
    for (const each of [await client.open('queueTake', queue), ...held]) await each.ask('release');
    expect(await childCount(admin, `${queue.path}/entries`)).toBe(0);
    await admin.removeQuota(path);
    await client.call('create', { path: `${path}/more`, data: '' });
  },

  'connects with TLS and with mutual TLS': async ({ clusters: { secure, file }, connect, root }) => {
    const endpoints = secure.endpoints();
    const certificate = { scheme: 'x509', id: 'CN=di' };
    const plain = await connect({ endpoints, tls: { caFile: file('ca') } });
    expect((await plain.call('whoAmI', {})).identities).not.toContainEqual(certificate);
    const tls = { caFile: file('ca'), certFile: file('client-cert'), keyFile: file('client-key'), serverName: 'localhost' };
    const mutual = await connect({ endpoints, tls });
    expect((await mutual.call('whoAmI', {})).identities).toContainEqual(certificate);
    await (await mutual.open('lock', { path: root })).ask('release');
  },

  'refuses a server certificate from another authority or for another name': async (context) => {
    const { secure, file } = context.clusters;
    const attempts = [{ caFile: file('other-ca') }, { caFile: file('ca'), serverName: 'other.example' }].map((tls) =>
      failure(connectAndLock(context, { endpoints: secure.endpoints(), tls, connectTimeoutMs: 1_500 }, 1_500), ...UNREACHABLE),
    );
    for (const { message } of await Promise.all(attempts)) expect(message).toMatch(/certificate|handshake|TLS|SSL|verif/i);
  },

  'reports the cluster ID, and refuses another cluster': async (context) => {
    const { clusterId = '' } = await serverInfo(context.clusters.main.endpoint(1));
    expect(context.client.result.clusterId).toBe(clusterId);
    expect((await context.connect({ clusterId })).result.clusterId).toBe(clusterId);
    await failure(connectAndLock(context, { endpoints: context.clusters.foreign.endpoints(), clusterId }), 'WRONGCLUSTER');
  },

  'never fails over to another cluster': async ({ clusters: { main, foreign }, connect, network, driver }) => {
    const proxies = await network(main.endpoints([1]));
    const client = await connect({ endpoints: proxies.endpoints });
    await client.call('sync', { path: '/' });
    proxies.targets[0] = foreign.endpoint(1);
    proxies.cut();
    const path = `/misplaced-${driver.name}`;
    await failure(client.call('create', { path, data: '', timeoutMs: 1_500 }), 'WRONGCLUSTER', ...UNREACHABLE);
    proxies.targets[0] = main.endpoint(1);
    proxies.cut();
    const other = await connectDirectly({ endpoints: foreign.endpoints() });
    expect(await other.exists(path).finally(() => other.close())).toBeNull();
  },
};
