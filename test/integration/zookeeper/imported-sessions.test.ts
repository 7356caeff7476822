import { rmSync } from 'node:fs';
import { connect as connectTcp, createServer, type Server, type Socket } from 'node:net';
import { examine } from '@grove/typescript';
import { StateImporter } from '@grove/typescript/state-importer';
import type { ImportChange, ImportedZnode } from '@grove/wire';
import { derivedPassword, type ConnectRequest, type ConnectResponse, type ZooKeeperRequest } from '@grove/zookeeper-wire';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { GroveCluster } from '../../cluster/grove-cluster';
import { freePorts } from '../../cluster/ports';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';
import { sendFourLetterWord } from '../../cluster/zookeeper-server';

const WAIT_MS = 20_000;
const EPOCH = 7 * 2 ** 32;
/** The last zxid that the clients saw on ZooKeeper, and the zxid of the changes that they missed. */
const SEEN = EPOCH + 100;
const MISSED = EPOCH + 101;
/** Session IDs as issued by the servers 1 and 200, and one that is within the range of Grove's own IDs. */
const ID = { ordinary: 0x0100_0250_7c1a_0001n, negative: BigInt.asIntN(64, 0xc800_0250_7c1a_0007n), small: 0x250_7c1a_0002n };
const CLOSING = 0x0200_0250_7c1a_0003n;
const EventType = { created: 1, deleted: 2, dataChanged: 3, childrenChanged: 4 };

let cluster: GroveCluster;
let adminPorts: number[];
/** Stands in for a ZooKeeper server that still holds the port of replica 1. */
let occupant: Server;
const sockets: Socket[] = [];

function znode(path: string, fields: Partial<ImportedZnode> = {}): ImportChange {
  const zxids = { czxid: EPOCH + 1, mzxid: EPOCH + 1, pzxid: EPOCH + 1, ctimeMs: 1, mtimeMs: 1 };
  const counters = { version: 0, creations: 0, aversion: 0 };
  return { znode: { path, data: null, acl: [], kind: 'persistent', owner: 0n, ttlMs: 0, ...zxids, ...counters, ...fields } };
}

function portOf(replica: number): number {
  return Number(cluster.zooKeeperEndpoints()[replica - 1]?.split(':')[1]);
}

async function dial(replica: number, request: Partial<ConnectRequest>): Promise<{ client: TestConnection; response: ConnectResponse }> {
  return until(`replica ${replica} answers a connect request`, WAIT_MS, async () => {
    const socket = connectTcp(portOf(replica), '127.0.0.1');
    sockets.push(socket);
    const client = new TestConnection((bytes) => socket.write(bytes));
    socket.on('data', (piece: Buffer) => client.take(piece));
    socket.on('error', () => undefined);
    socket.on('close', () => client.closed());
    return { client, response: await client.connect(request) };
  });
}

function resume(replica: number, sessionId: bigint): ReturnType<typeof dial> {
  return dial(replica, { sessionId, password: derivedPassword(sessionId), lastZxidSeen: SEEN });
}

/** Returns every `ephemeralOwner` in the result of a request. */
async function owners(client: TestConnection, request: ZooKeeperRequest): Promise<bigint[]> {
  const found: bigint[] = [];
  JSON.stringify((await client.request(request))?.result, (name, value: unknown) => {
    if (name === 'ephemeralOwner') found.push(BigInt(value as bigint | number));
    return typeof value === 'bigint' ? 0 : value;
  });
  return found;
}

function eventsOf(client: TestConnection): string[] {
  return client.received.flatMap((received) => (received.kind === 'event' ? [`${received.type} ${received.path}`] : [])).sort();
}

async function adminCommand(replica: number, name: string): Promise<string> {
  return (await fetch(`http://127.0.0.1:${adminPorts[replica - 1]}/commands/${name}`)).text();
}

beforeAll(async () => {
  adminPorts = await freePorts(3);
  cluster = await GroveCluster.make({
    name: 'imported-sessions',
    zooKeeper: true,
    flags: { ...superuser.flags, 'four-letter-words': '*' },
    env: { GROVE_ZOOKEEPER_RECONFIG: 'true' },
    // Replica 3 does not wait, so it serves ZooKeeper clients until the import begins.
    envOf: (_directory, id) => ({
      GROVE_ZOOKEEPER_AWAIT_MIGRATION: String(id !== 3),
      GROVE_ZOOKEEPER_ADMIN_PORT: String(adminPorts[id - 1]),
    }),
  });
  occupant = createServer((socket) => socket.destroy());
  await new Promise<void>((resolve) => occupant.listen(portOf(1), '127.0.0.1', resolve));
  cluster.startAll();
  await cluster.waitReady();
}, 60_000);

afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
});

afterAll(async () => {
  occupant.close();
  await cluster.close();
});

test('the ZooKeeper ports are closed during the import, and are bound after it once ZooKeeper has released them', async () => {
  const [, waiting = '', serving = ''] = cluster.zooKeeperEndpoints();
  await expect(sendFourLetterWord(waiting, 'ruok')).rejects.toThrow('ECONNREFUSED');
  await expect(adminCommand(2, 'ruok')).rejects.toThrow();
  expect(await (await fetch(cluster.httpUrl(2, '/commands/ruok'))).text()).toContain('not currently serving requests');
  expect(cluster.readLog(2)).toContain('not serving ZooKeeper clients until');
  const early = await dial(3, {});

  const importer = new StateImporter(cluster.endpoints(), { auth: superuser.auth });
  const sessions = Object.entries({ ...ID, closing: CLOSING });
  const changes: ImportChange[] = [
    ...sessions.map(([, id]): ImportChange => ({ session: { id, timeoutMs: 120_000 } })),
    ...sessions.map(([name, owner]) => znode(`/${name}`, { kind: 'ephemeral', owner })),
    znode('/same', { mzxid: SEEN, pzxid: SEEN }),
    znode('/changed', { mzxid: MISSED, version: 1 }),
    znode('/parent', { pzxid: MISSED, creations: 1 }),
    znode('/parent/new', { czxid: MISSED, mzxid: MISSED, pzxid: MISSED }),
  ];
  try {
    await importer.send({ runId: 1, sequence: 1, sourceZxid: MISSED, changes, finish: false });
    await early.client.until(({ kind }) => kind === 'closed');
    await until('replica 3 releases its port', WAIT_MS, () =>
      sendFourLetterWord(serving, 'ruok').then(
        () => false,
        () => true,
      ),
    );
    await importer.send({ runId: 1, sequence: 2, sourceZxid: MISSED, changes: [], finish: true });
  } finally {
    importer.close();
  }

  await until('replica 1 reports the port', WAIT_MS, () => Promise.resolve(cluster.readLog(1).includes(`port ${portOf(1)} is in use`)));
  expect((await examine(cluster.endpoint(1), { auth: superuser.auth })).findings).toContainEqual(
    expect.objectContaining({ name: 'zookeeper-port-unbound' }),
  );
  occupant.close();
  for (const replica of cluster.ids) {
    expect((await resume(replica, ID.ordinary)).response.sessionId).toBe(ID.ordinary);
    expect(await adminCommand(replica, 'ruok')).toContain('"error" : null');
  }
}, 60_000);

test.each(Object.entries(ID))('the session with the %s ID resumes, and every Stat and command shows that ID', async (name, id) => {
  const path = `/${name}`;
  const { client, response } = await resume(2, id);
  expect([response.sessionId, response.timeoutMs, [...response.password]]).toEqual([id, 120_000, [...derivedPassword(id)]]);
  const setData = { type: 'setData', path, data: null, version: -1 } as const;
  const create = {
    type: 'create2',
    path: `${path}-2`,
    data: null,
    acl: [{ rights: 31, scheme: 'world', id: 'anyone' }],
    flags: 1,
  } as const;
  const requests: ZooKeeperRequest[] = [
    { type: 'exists', path, watch: true },
    { type: 'getAcl', path },
    { type: 'getChildren2', path, watch: false },
    setData,
    create,
    { type: 'multi', parts: [setData] },
    { type: 'multiRead', parts: [{ type: 'getData', path, watch: false }] },
    { type: 'getData', path, watch: true },
  ];
  for (const request of requests) expect([request.type, await owners(client, request)]).toEqual([request.type, [id]]);
  for (const word of ['cons', 'dump', 'wchc', 'wchp']) {
    expect(await sendFourLetterWord(`127.0.0.1:${portOf(2)}`, word)).toContain(`0x${BigInt.asUintN(64, id).toString(16)}`);
    expect(await adminCommand(2, word)).toContain(String(id));
  }
});

test("a reply shows ZooKeeper's ID even if the session ends in the same batch", async () => {
  const { client } = await resume(2, CLOSING);
  const [set] = client.requests([{ type: 'setData', path: '/closing', data: null, version: -1 }, { type: 'closeSession' }]);
  expect((await set)?.result).toMatchObject({ stat: { ephemeralOwner: CLOSING } });
  await client.until(({ kind }) => kind === 'closed');
  expect((await resume(1, CLOSING)).response.timeoutMs).toBe(0);
});

test('the AdminServer commands agree on the leader, which reports both followers', async () => {
  const id = await cluster.leader();
  for (const replica of cluster.ids) {
    const leader: unknown = JSON.parse(await adminCommand(replica, 'leader'));
    expect(leader).toMatchObject({ is_leader: replica === id, leader_id: id, leader_ip: '127.0.0.1' });
  }
  expect(JSON.parse(await adminCommand(id, 'monitor'))).toMatchObject({ server_state: 'leader', synced_followers: 2 });
  expect((await fetch(`http://127.0.0.1:${adminPorts[0]}/status`)).status).toBe(404);
});

test('a derived password resumes only the imported session that it belongs to', async () => {
  const own = (await dial(1, {})).response.sessionId;
  expect((await dial(1, { sessionId: ID.small, password: derivedPassword(ID.ordinary) })).response.timeoutMs).toBe(0);
  // Grove's internal IDs of imported sessions start at 1.
  for (const id of [own, 1n, 2n, ID.ordinary + 1n]) expect((await resume(1, id)).response.timeoutMs).toBe(0);
});

test('a connection to an imported session has only the identities that it has authenticated itself', async () => {
  const reconfig = { type: 'reconfig', joining: null, leaving: '9', members: null, configId: -1n } as const;
  const [BADARGUMENTS, NOAUTH] = [-8, -102];
  const first = (await resume(1, ID.ordinary)).client;
  await first.request({ type: 'auth', scheme: 'digest', proof: Buffer.from('super:secret') });
  expect((await first.request(reconfig))?.error).toBe(BADARGUMENTS);
  const second = (await resume(2, ID.ordinary)).client;
  expect((await second.request(reconfig))?.error).toBe(NOAUTH);
  expect(JSON.stringify((await second.request({ type: 'whoAmI' }))?.result)).not.toContain('super');
});

test('watches that were set on ZooKeeper fire if their znodes changed after the last zxid that the client saw, and are set otherwise', async () => {
  const { client } = await resume(3, ID.negative);
  const reply = await client.request({
    type: 'setWatches2',
    relativeZxid: SEEN,
    data: ['/same', '/changed', '/parent', '/gone'],
    exists: ['/parent/new', '/later'],
    child: ['/same', '/changed', '/parent', '/gone-parent'],
    persistent: ['/parent/new'],
    persistentRecursive: ['/parent'],
  });
  expect(reply?.error).toBe(0);
  const { created, deleted, dataChanged, childrenChanged } = EventType;
  expect(eventsOf(client)).toEqual([
    `${created} /parent/new`,
    `${deleted} /gone`,
    `${deleted} /gone-parent`,
    `${dataChanged} /changed`,
    `${childrenChanged} /parent`,
  ]);

  client.received.length = 0;
  const acl = [{ rights: 31, scheme: 'world', id: 'anyone' }];
  for (const path of ['/later', '/same/child', '/parent/new/child'])
    await client.request({ type: 'create', path, data: null, acl, flags: 0 });
  for (const path of ['/same', '/changed']) await client.request({ type: 'setData', path, data: null, version: -1 });
  expect(eventsOf(client)).toEqual([
    `${created} /later`,
    `${created} /parent/new/child`,
    `${dataChanged} /same`,
    `${childrenChanged} /parent/new`,
    `${childrenChanged} /same`,
  ]);
});

test.each([
  ['waits for the migration', 2],
  ['does not wait', 3],
])(
  'a replica that %s and rejoins with an empty directory never reports an imported session as expired',
  async (_, replica) => {
    await cluster.kill(replica);
    rmSync(cluster.dataDirectory(replica), { recursive: true });
    cluster.startReplica(replica);
    // A client that accepts read-only mode is not turned away while the replica catches up.
    const { response } = await dial(replica, { sessionId: ID.negative, password: derivedPassword(ID.negative), readOnly: true });
    expect([response.sessionId, response.timeoutMs]).toEqual([ID.negative, 120_000]);
    await cluster.waitReady();
    expect(await owners((await resume(replica, ID.negative)).client, { type: 'exists', path: '/small', watch: false })).toEqual([ID.small]);
  },
  60_000,
);
