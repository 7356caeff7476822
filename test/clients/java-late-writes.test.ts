/** Tests the Java client's writes that arrive late: after their request ID is evicted (P8), or after their lock has ended (P12). */
import { join } from 'node:path';
import { connect, writeOnce, type GroveClient } from '@grove/typescript';
import { GroveCluster } from '../cluster/grove-cluster';
import { REPLICA_MODULES } from '../cluster/replica-program';
import { repositoryRoot } from '../cluster/repository';
import { pause } from '../cluster/until';
import { ClientNetwork } from './conformance/client-network';
import { Driver, type Client } from './conformance/driver';
import { QUICK_JVM } from './jvm';
import { childCount, eventually, upTo } from './conformance/scenario';
import { javaLibrary } from './java-library';

jest.setTimeout(120_000);

const PRELOAD = join(repositoryRoot, 'test', 'clients', 'small-request-id-limits.cjs');
const FEW_IDS = { REQUEST_IDS_MAX: 20, REQUEST_ID_KEPT_MS_MIN: 0 };
const SHORT_RETENTION = { REQUEST_ID_KEPT_MS: 2_000 };
/** The time for which the client uses a zxid that it has received. */
const RECENT_ZXID_MS = 10_000;

const library = javaLibrary();
const testWithJava = 'missing' in library ? test.skip : test;
if ('missing' in library) test.skip(`the Java client (${library.missing})`, () => undefined);

interface Stage {
  readonly endpoints: readonly string[];
  readonly admin: GroveClient;
  readonly network: ClientNetwork;
  readonly client: Client;
}

let driver: Driver;
let cleanups: (() => unknown)[] = [];

beforeAll(() => {
  if ('classPath' in library)
    driver = new Driver({ name: 'java', file: 'java', args: [...QUICK_JVM, '-cp', library.classPath, 'conformance.Main'] }, [], 60_000);
});

afterAll(() => ('classPath' in library ? driver.end() : undefined));

afterEach(async () => {
  for (const cleanup of cleanups.reverse()) await cleanup();
  cleanups = [];
});

async function start(limits: object, sessionTimeoutMs = 30_000): Promise<Stage> {
  const cluster = await GroveCluster.start({
    name: 'java-late-writes',
    replicas: 1,
    program: REPLICA_MODULES,
    nodeArgsOf: () => ['--require', PRELOAD],
    env: { GROVE_TEST_REQUEST_ID_LIMITS: JSON.stringify(limits) },
  });
  const endpoints = cluster.endpoints();
  const [admin, network] = await Promise.all([connect({ endpoints }), ClientNetwork.start(endpoints)]);
  cleanups.push(
    () => cluster.close(),
    () => admin.close(),
    () => network.close(),
  );
  const client = await driver.connect({ endpoints: network.endpoints, sessionTimeoutMs });
  cleanups.push(() => client.call('close', {}));
  await Promise.all(['/items', '/other'].map((path) => admin.create(path, '')));
  return { endpoints, admin, network, client };
}

/** Resolves once the client has sent the marker. Resets the current connections, because only new ones are tapped. */
function markerIsSent(network: ClientNetwork): Promise<void> {
  return new Promise((resolve) => {
    network.tap = () => (bytes) => {
      if (bytes.includes('marker')) resolve();
    };
    network.cut();
  });
}

async function smallWrites({ endpoints }: Stage, count = 2 * FEW_IDS.REQUEST_IDS_MAX): Promise<void> {
  for (const _ of upTo(count)) await writeOnce(endpoints, { type: 'setData', path: '/other', data: '', version: null });
}

async function largeMultis({ admin, endpoints }: Stage): Promise<void> {
  await admin.setData('/other', new Uint8Array(1_000_000));
  for (const _ of upTo(70)) await writeOnce(endpoints, { type: 'multi', parts: [{ type: 'getData', path: '/other' }] });
}

async function longPause(stage: Stage): Promise<void> {
  await pause(SHORT_RETENTION.REQUEST_ID_KEPT_MS + 500);
  await smallWrites(stage, 1);
}

testWithJava.each<[string, object, (stage: Stage) => Promise<void>, string]>([
  ['70 multis that read 1 MB each', {}, largeMultis, '/items/0000000000'],
  ['enough small writes to evict its ID', FEW_IDS, smallWrites, 'OUTCOMEUNKNOWN'],
  ['a pause beyond the retention', SHORT_RETENTION, longPause, 'OUTCOMEUNKNOWN'],
])('P8: a sequential create that is retried after %s creates one znode', async (_, limits, meanwhile, expected) => {
  const stage = await start(limits);
  const { admin, client, network } = stage;
  const sent = network.loseResponseTo('marker');
  const creating = client.call('create', { path: '/items/', data: 'marker', sequential: true, timeoutMs: 50_000 });
  await sent;
  await eventually(() => childCount(admin, '/items'), 1);
  network.partition();
  await meanwhile(stage);
  network.heal();
  expect(await creating.then(({ path }) => path, String)).toContain(expected);
  expect(await childCount(admin, '/items')).toBe(1);
});

testWithJava('P8: an abandoned write that arrives after its settlement was evicted has no effect', async () => {
  const stage = await start(FEW_IDS);
  const { admin, client, network } = stage;
  const deliver = network.delayRequest('marker');
  await expect(client.call('create', { path: '/items/a', data: 'marker', timeoutMs: 1_000 })).rejects.toThrow('OUTCOMEUNKNOWN');
  expect(await client.call('exists', { path: '/items/a' })).toEqual({ stat: null });
  await smallWrites(stage);
  expect(await deliver()).toBe(true);
  expect(await childCount(admin, '/items')).toBe(0);
});

testWithJava('the first write after an idle time succeeds, although IDs were evicted meanwhile', async () => {
  const stage = await start(FEW_IDS);
  await Promise.all([smallWrites(stage), pause(RECENT_ZXID_MS)]);
  expect(await stage.client.call('create', { path: '/items/a', data: '' })).toEqual({ path: '/items/a' });
});

testWithJava('P12: a write that outlasts its lock fails with LOCKEXPIRED, and writes succeed after the release', async () => {
  const { admin, client, network } = await start({}, 4_000);
  const lock = await client.open('lock', { path: '/items' });
  const deliver = network.delayRequest('marker');
  const arrived = markerIsSent(network);
  const writing = client.call('put', { path: '/other', data: 'marker' });
  await arrived;
  network.partition();
  await eventually(() => childCount(admin, '/items'), 0);
  await deliver();
  network.heal();
  await expect(writing).rejects.toThrow('failed with LOCKEXPIRED');
  await expect(lock.ask('release')).rejects.toThrow('failed with LOCKLOST');
  expect(await client.call('put', { path: '/other', data: '' })).toMatchObject({ stat: { version: 1 } });
});

testWithJava('P12: a release waits for a write that another thread began under the lock', async () => {
  const { admin, client, network } = await start({});
  const lock = await client.open('lock', { path: '/items' });
  network.delayRequest('marker');
  const arrived = markerIsSent(network);
  const writing = client.call('put', { path: '/other', data: 'marker' });
  await arrived;
  await lock.ask('release');
  const { stat } = await writing;
  await eventually(() => childCount(admin, '/items'), 0);
  expect((await admin.exists('/items'))?.pzxid).toBeGreaterThan(stat.mzxid);
});
