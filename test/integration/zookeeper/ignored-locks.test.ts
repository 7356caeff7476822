/** Replays the requests of each library's recipe. test/clients/conformance/zookeeper-recipes.test.ts runs the libraries themselves. */
import { connect as connectTcp } from 'node:net';
import { connect, type GroveClient } from '@grove/typescript';
import { ErrorCode } from '@grove/wire';
import { CreateFlag } from '@grove/zookeeper-wire';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { GroveCluster } from '../../cluster/grove-cluster';

const UUID = '0123456789ab4def8123456789abcdef';
const KAZOO = `${UUID}__lock__`;
const OPEN = [{ rights: 31, scheme: 'world', id: 'anyone' }];

let cluster: GroveCluster;
let native: GroveClient;

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'ignored-locks', replicas: 1, zooKeeper: true });
  native = await connect({ endpoints: cluster.endpoints() });
}, 60_000);

afterAll(async () => {
  await native.close();
  await cluster.close();
});

function dial(): TestConnection {
  const socket = connectTcp(Number(cluster.zooKeeperEndpoints()[0]?.split(':')[1]), '127.0.0.1');
  cluster.closed.addEventListener('abort', () => socket.destroy());
  const client = new TestConnection((bytes) => socket.write(bytes));
  socket.on('data', (piece: Buffer) => client.take(piece));
  socket.on('error', () => undefined);
  return client;
}

async function open(): Promise<TestConnection> {
  const client = dial();
  await client.connect();
  return client;
}

const hold = (path: string): Promise<unknown> =>
  native.create(`${path}/_c_x-lock-`, '', { parents: true, ephemeral: true, sequential: true });
const count = async (path: string): Promise<number> => (await native.getChildren(path)).children.length;
const lockNode = (path: string) => ({ type: 'create', path, data: null, acl: OPEN, flags: CreateFlag.ephemeralSequential }) as const;
const join = async (client: TestConnection, path: string): Promise<number | undefined> => (await client.request(lockNode(path)))?.error;

test('P12 refuses only the offending creates among pipelined ones, and has undone them before it replies', async () => {
  const client = await open();
  await hold('/mixed');
  const names = [KAZOO, '_c_y-lock-', '_c_y-__WRIT__', 'other-'];
  const errors = await Promise.all(names.map((name) => join(client, `/mixed/${name}`)));
  expect([errors, await count('/mixed')]).toEqual([[ErrorCode.BADARGUMENTS, 0, ErrorCode.BADARGUMENTS, 0], 3]);
});

test("P12 finds a holder behind many waiters of ZooKeeper's libraries", async () => {
  const client = await open();
  await hold('/crowded');
  await Promise.all(Array.from({ length: 500 }, () => join(client, '/crowded/_c_y-lock-')));
  expect(await join(client, `/crowded/${KAZOO}`)).toBe(ErrorCode.BADARGUMENTS);
});

test("leaves a path alone that only ZooKeeper's libraries use", async () => {
  const [curator, kazoo] = [await open(), await open()];
  await native.create('/foreign', '');
  expect([await join(curator, '/foreign/_c_y-lock-'), await join(kazoo, `/foreign/${KAZOO}`)]).toEqual([0, 0]);
});

test("accepts an application's own UUID names beside a lock node", async () => {
  await hold('/own');
  const reply = await (await open()).request({ ...lockNode(`/own/${UUID}`), flags: CreateFlag.ephemeral });
  expect(reply?.error).toBe(0);
});

test('slows down a client that retries without a pause', async () => {
  const client = await open();
  await hold('/retried');
  const startMs = performance.now();
  for (let attempt = 0; attempt < 6; attempt += 1) expect(await join(client, `/retried/${KAZOO}`)).toBe(ErrorCode.BADARGUMENTS);
  expect(performance.now() - startMs).toBeGreaterThan(450);
});

test('P12 undoes a create that an earlier connection has left, before the session resumes', async () => {
  const first = dial();
  const session = await first.connect();
  await hold('/resumed');
  // A multi is not checked, so it leaves the same state as a crash between the create and its undo.
  await first.request({ type: 'multi', parts: [lockNode(`/resumed/${KAZOO}`), lockNode('/resumed/_c_y-lock-')] });
  expect(await count('/resumed')).toBe(3);
  await dial().connect({ sessionId: session?.sessionId ?? 0n, password: session?.password ?? new Uint8Array(0) });
  expect((await native.getChildren('/resumed')).children.toSorted()).toEqual(['_c_x-lock-0000000000', '_c_y-lock-0000000002']);
});
