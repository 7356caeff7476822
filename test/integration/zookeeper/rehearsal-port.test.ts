import { createHash } from 'node:crypto';
import { connect as connectTcp, type Socket } from 'node:net';
import { examine, listSessions } from '@grove/typescript';
import { StateImporter } from '@grove/typescript/state-importer';
import { ErrorCode, type ImportChange, type ImportedZnode } from '@grove/wire';
import { derivedPassword } from '@grove/zookeeper-wire';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { GroveCluster } from '../../cluster/grove-cluster';
import { freePorts } from '../../cluster/ports';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';
import { sendFourLetterWord } from '../../cluster/zookeeper-server';

const WAIT_MS = 20_000;
const ZXID = 7 * 2 ** 32;
const OWNERS = [0x0100_0250_7c1a_0001n, 0x0200_0250_7c1a_0002n] as const;
const ALICE = { scheme: 'digest', id: `alice:${createHash('sha1').update('alice:secret').digest('base64')}` };

let cluster: GroveCluster;
let importer: StateImporter;
let port: number;
let sequence = 0;
const sockets: Socket[] = [];

function znode(path: string, fields: Partial<ImportedZnode>): ImportChange {
  const stat = { czxid: ZXID, mzxid: ZXID, pzxid: ZXID, ctimeMs: 1, mtimeMs: 1, version: 0, creations: 0, aversion: 0 };
  return { znode: { path, data: null, acl: [], kind: 'persistent', owner: 0n, ttlMs: 0, ...stat, ...fields } };
}

function lockOf(owner: bigint): ImportChange[] {
  return [{ session: { id: owner, timeoutMs: 120_000 } }, znode(`/lock-${owner}`, { kind: 'ephemeral', owner })];
}

const send = (changes: ImportChange[], finish = false): Promise<unknown> =>
  importer.send({ runId: 1, sequence: ++sequence, sourceZxid: ZXID, changes, finish });

const isOpen = (): Promise<boolean> =>
  sendFourLetterWord(`127.0.0.1:${port}`, 'srvr').then(
    () => true,
    () => false,
  );

function dial(): TestConnection {
  const socket = connectTcp(port, '127.0.0.1');
  sockets.push(socket);
  const client = new TestConnection((bytes) => socket.write(bytes));
  socket.on('data', (piece: Buffer) => client.take(piece));
  socket.on('error', () => undefined);
  socket.on('close', () => client.closed());
  return client;
}

beforeAll(async () => {
  [port = 0] = await freePorts(1);
  const env = { GROVE_ZOOKEEPER_AWAIT_MIGRATION: 'true', GROVE_ZOOKEEPER_REHEARSAL_PORT: String(port), GROVE_ZOOKEEPER_RECONFIG: 'true' };
  cluster = await GroveCluster.start({ name: 'rehearsal-port', replicas: 1, zooKeeper: true, flags: superuser.flags, env });
  importer = new StateImporter(cluster.endpoints(), { auth: superuser.auth });
}, 60_000);

afterAll(async () => {
  for (const socket of sockets) socket.destroy();
  importer.close();
  await cluster.close();
});

// The tests follow one import, and depend on their order.
test('the rehearsal port opens with the import', async () => {
  expect((await examine(cluster.endpoint(1), { auth: superuser.auth })).figures['zookeeper-rehearsal-port-number']).toBe(port);
  expect(await isOpen()).toBe(false);
  await send([...lockOf(OWNERS[0]), znode('/private', { acl: [{ rights: 31, identity: ALICE }] })]);
  await until('the port is open', WAIT_MS, isOpen);
});

test('a new session logs in, reads under the imported ACLs, cannot write, and can reconnect', async () => {
  const client = dial();
  const { sessionId, password, readOnly } = await client.connect();
  expect(readOnly).toBe(false);
  const read = { type: 'getData', path: '/private', watch: false } as const;
  expect((await client.request(read))?.error).toBe(ErrorCode.NOAUTH);
  await client.request({ type: 'auth', scheme: 'digest', proof: Buffer.from('alice:secret') });
  expect((await client.request(read))?.error).toBe(0);
  const writes = client.requests([
    { type: 'setData', path: '/private', data: Buffer.from('x'), version: -1 },
    { type: 'delete', path: `/lock-${OWNERS[0]}`, version: -1 },
    { type: 'reconfig', joining: null, leaving: '1', members: null, configId: -1n },
  ]);
  expect((await Promise.all(writes)).map((reply) => reply?.error)).toEqual(Array(3).fill(ErrorCode.NOTREADONLY));
  expect(await dial().connect({ sessionId, password: Uint8Array.from(password) })).toMatchObject({ sessionId });
});

test("ephemeral znodes show ZooKeeper's session IDs, also of sessions that are imported later", async () => {
  const client = dial();
  await client.connect();
  for (const owner of OWNERS) {
    await send(lockOf(owner));
    const reply = await client.request({ type: 'exists', path: `/lock-${owner}`, watch: false });
    expect(reply?.result).toMatchObject({ stat: { ephemeralOwner: owner } });
  }
});

test.each([
  ['an imported session', OWNERS[0], derivedPassword(OWNERS[0])],
  ['a session that has not been imported yet', 5n, derivedPassword(5n)],
  ['a session with an unknown password', OWNERS[0], new Uint8Array(16)],
])('a client that resumes %s is disconnected without an answer', async (_name, sessionId, password) => {
  await expect(dial().connect({ sessionId, password })).rejects.toThrow('closed before the handshake');
});

test('the port and its sessions end at the switch', async () => {
  const client = dial();
  await client.connect();
  await send([], true);
  await client.until(({ kind }) => kind === 'closed');
  await until('the port is closed', WAIT_MS, async () => !(await isOpen()));
  const sessions = await listSessions(cluster.endpoint(1), {}, { auth: superuser.auth });
  expect(sessions.map(({ paths, address }) => [...paths, address])).toEqual(OWNERS.map((owner) => [`/lock-${owner}`, '']));
});
