import { rmSync } from 'node:fs';
import { openBackup } from '@grove/backup';
import {
  ClusterMismatchError,
  connect,
  examine,
  listMembers,
  saveSnapshot,
  serverInfo,
  status,
  terminateSession,
  watchStream,
  writeOnce,
} from '@grove/typescript';
import { connectRecipes } from '@grove/typescript/recipes';
import { FaultProxy } from '../../cluster/fault-proxy';
import { GroveCluster } from '../../cluster/grove-cluster';
import { grove } from '../../cluster/grove-command';
import { recover } from '../../cluster/recover-command';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';

jest.setTimeout(60_000);

interface Side {
  readonly cluster: GroveCluster;
  readonly endpoint: string;
  readonly clusterId: string;
}

async function startSide(name: string, flags: Record<string, number> = {}): Promise<Side> {
  const cluster = await GroveCluster.start({ name, replicas: 1, flags: { ...superuser.flags, ...flags } });
  const endpoint = cluster.endpoint(1);
  return { cluster, endpoint, clusterId: (await serverInfo(endpoint)).clusterId ?? '' };
}

const create = (path: string) => ({ type: 'create', path, data: '', kind: 'persistent', sequential: false }) as const;
const errorOf = (work: Promise<unknown>): Promise<unknown> =>
  work.then(
    () => null,
    (error: unknown) => error,
  );

let own: Side;
let foreign: Side;
/** One address that routes each new connection to the next of `targets`, like a Kubernetes Service. Without targets, it never responds. */
let service: FaultProxy;
let targets: string[];

function reroute(...next: string[]): void {
  targets = next;
  service.accepted = 0;
  service.disconnect('close');
}

beforeAll(async () => {
  [own, foreign] = await Promise.all([startSide('cluster-id-own'), startSide('cluster-id-foreign', { 'client-workers': 1 })]);
});
afterAll(() => Promise.all([own.cluster.close(), foreign.cluster.close()]));
beforeEach(async () => {
  targets = [];
  service = await FaultProxy.start((accepted) => targets[accepted % targets.length]);
});
afterEach(() => service.close());

test('each cluster reports its own ID without credentials', async () => {
  expect(own.clusterId).not.toBe(foreign.clusterId);
  const client = await connect({ endpoints: own.endpoint });
  expect(client.clusterId).toBe(own.clusterId);
  await client.close();
  expect(await status(own.endpoint)).toMatchObject({ clusterId: own.clusterId });
  expect(await own.cluster.status(1)).toMatchObject({ clusterId: own.clusterId });
});

test.each<[string, (endpoints: string[]) => Promise<unknown>]>([
  ['connect', (endpoints) => connect({ endpoints })],
  ['listMembers', (endpoints) => listMembers(endpoints)],
  ['writeOnce', (endpoints) => writeOnce(endpoints, create('/mixed'))],
  ['watchStream', (endpoints) => watchStream('/', { endpoints }).live()],
])('%s refuses endpoints of two clusters, and names both', async (_name, use) => {
  const error = await errorOf(use([own.endpoint, foreign.endpoint]));
  expect(error).toBeInstanceOf(ClusterMismatchError);
  for (const { endpoint, clusterId, cluster } of [own, foreign]) {
    expect((error as Error).message).toContain(`${endpoint} belongs to cluster ${clusterId}`);
    expect(await cluster.status(1)).toMatchObject({ sessions: 0, znodes: 4 });
  }
});

test.each<[string, (endpoint: string, clusterId: string) => Promise<unknown>]>([
  ['connect', (endpoints, clusterId) => connect({ endpoints, clusterId })],
  ['connect through grpc-js', (endpoint, clusterId) => connect({ endpoints: `ipv4:${endpoint}`, clusterId })],
  ['status', (endpoint, clusterId) => status(endpoint, { clusterId })],
  ['examine', (endpoint, clusterId) => examine(endpoint, { clusterId, auth: superuser.auth })],
  ['saveSnapshot', (endpoint, clusterId) => saveSnapshot(endpoint, { clusterId, auth: superuser.auth })],
  ['listMembers', (endpoint, clusterId) => listMembers(endpoint, { clusterId })],
  ['writeOnce', (endpoint, clusterId) => writeOnce(endpoint, create('/pinned'), { clusterId })],
  ['watchStream', (endpoints, clusterId) => watchStream('/', { endpoints, clusterId, silenceMsMax: 1_000 }).live()],
])('%s with a pinned ID has no effect on another cluster', async (_name, use) => {
  const { commitIndex } = await foreign.cluster.status(1);
  const error = await errorOf(use(foreign.endpoint, own.clusterId));
  expect(error).toBeInstanceOf(ClusterMismatchError);
  expect(error).toMatchObject({ name: 'WRONGCLUSTER', expected: { clusterId: own.clusterId }, actual: { clusterId: foreign.clusterId } });
  expect(await foreign.cluster.status(1)).toMatchObject({ commitIndex });
  await expect(async () => await use(foreign.endpoint, 'production')).rejects.toThrow('clusterId must be a UUID');
});

test('pinned calls skip a foreign endpoint', async () => {
  const endpoints = [foreign.endpoint, own.endpoint];
  await writeOnce(endpoints, create('/skipped'), { clusterId: own.clusterId });
  expect((await listMembers(endpoints, { clusterId: own.clusterId })).members).toMatchObject([{ clientAddress: own.endpoint }]);
  expect([(await own.cluster.status(1)).znodes, (await foreign.cluster.status(1)).znodes]).toEqual([5, 4]);
});

test('a JSON call is checked against its grove-cluster-id header', async () => {
  const exists = async (clusterId: string): Promise<string> => {
    const headers = { 'content-type': 'application/json', 'grove-cluster-id': clusterId };
    const response = await fetch(`http://${own.endpoint}/grove.v1.CoordinationService/Exists`, {
      method: 'POST',
      headers,
      body: '{"path":"/"}',
    });
    return `${response.status} ${await response.text()}`;
  };
  expect(await exists(own.clusterId.toUpperCase())).toMatch(/^200 /);
  expect(await exists(foreign.clusterId)).toMatch(/^400 .*WRONGCLUSTER/);
  expect(await exists('production')).toMatch(/^400 .*must be a UUID/);
});

test('an unresponsive endpoint does not prevent connecting, and many clients ask it only once', async () => {
  const options = { endpoints: [own.endpoint, service.endpoint], shuffleEndpoints: false };
  const clients = await Promise.all(Array.from({ length: 20 }, () => connect(options)));
  clients.push(await connect(options));
  expect(service.accepted).toBe(1);
  await Promise.all(clients.map((client) => client.close()));
});

test('a session and its watch streams survive an address that also leads to another cluster', async () => {
  reroute(own.endpoint);
  const client = await connect({ endpoints: service.endpoint });
  const streams = [client.watchStream('/held'), watchStream('/held', { endpoints: service.endpoint })];
  await Promise.all(streams.map((stream) => stream.live()));
  reroute(foreign.endpoint);
  await until('the client and both streams have reached the other cluster', 5_000, () => service.accepted >= 6);
  reroute(own.endpoint, foreign.endpoint);
  const { stat } = await client.create('/held', '', { ephemeral: true });
  for (const stream of streams) expect((await stream.next()).value).toMatchObject({ path: '/held', zxid: stat.czxid });
  expect(await foreign.cluster.status(1)).toMatchObject({ sessions: 0, znodes: 4 });
  await Promise.all([client.close(), ...streams.map((stream) => stream.return())]);
});

test('the recipes replace an expired session in the same cluster', async () => {
  reroute(own.endpoint);
  const recipes = await connectRecipes({ endpoints: service.endpoint });
  const first = recipes.client;
  targets = [foreign.endpoint, foreign.endpoint, own.endpoint];
  await terminateSession(own.endpoint, first.sessionId, { auth: superuser.auth });
  await until('the session has expired', 5_000, () => first.state === 'EXPIRED');
  await recipes.lock('/lock');
  expect([recipes.client.state, recipes.client.clusterId]).toEqual(['CONNECTED', own.clusterId]);
  expect(await foreign.cluster.status(1)).toMatchObject({ sessions: 0, znodes: 4 });
  await recipes.close();
});

test('a recovery keeps the ID, and --new-cluster-id replaces it', async () => {
  const { cluster, endpoint, clusterId } = own;
  const file = `${cluster.dataDirectory(1)}.backup`;
  expect(await grove([endpoint], 'backup', 'save', file, ...superuser.args)).toMatchObject({ code: 0 });
  expect((await openBackup(file)).header.clusterUuid).toBe(clusterId);
  const recovered = async (...args: readonly string[]): Promise<string> => {
    await cluster.stopReplica(1);
    if (args.includes('--from')) rmSync(cluster.dataDirectory(1), { recursive: true });
    const { code, out } = await recover(cluster, 1, ...args);
    expect(code).toBe(0);
    cluster.startReplica(1);
    await cluster.waitReady();
    return out;
  };

  for (const args of [[], ['--from', file]]) {
    const running = await connect({ endpoints: endpoint, clusterId });
    expect(await recovered(...args)).toContain(`keeps the cluster ID ${clusterId}`);
    await until('the recovered cluster reports that the session is gone', 10_000, () => running.state === 'EXPIRED');
  }

  const original = await connect({ endpoints: endpoint, clusterId, sessionTimeoutMs: 2_000 });
  const out = await recovered('--from', file, '--new-cluster-id');
  expect(out).toContain(`new cluster ID ${(await serverInfo(endpoint)).clusterId ?? 'is missing'}`);
  await expect(original.exists('/')).rejects.toMatchObject({ name: 'WRONGCLUSTER' });
  expect(original.state).toBe('CLOSED');
});
