import { connect as connectTcp, type Socket } from 'node:net';
import { connect } from '@grove/typescript';
import type { ConnectRequest, ConnectResponse } from '@grove/zookeeper-wire';
import { TestConnection, type Reply } from '@grove/zookeeper-wire/testing/test-connection';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { freePorts } from '../../cluster/ports';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const OPEN = [{ rights: 31, scheme: 'world', id: 'anyone' }];
const REPLICAS = 3;
const SEQUENTIAL = 2;
const EPHEMERAL = 1;
const IN_FLIGHT = 200;

interface Session {
  readonly client: TestConnection;
  readonly socket: Socket;
  readonly response: ConnectResponse;
}

const sockets: Socket[] = [];

afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
});

/** Opens a minimal ZooKeeper wire protocol client with one connection and one session. */
async function session(port: number, request: Partial<ConnectRequest> = {}): Promise<Session> {
  const socket = connectTcp(port, '127.0.0.1');
  sockets.push(socket);
  const client = new TestConnection((bytes) => socket.write(bytes));
  socket.on('data', (piece: Buffer) => client.take(piece));
  socket.on('error', () => undefined);
  socket.on('close', () => client.closed());
  return { client, socket, response: await client.connect({ timeoutMs: 4_000, ...request }) };
}

function resumeRequest({ sessionId, password }: ConnectResponse, lastZxidSeen = 0): Partial<ConnectRequest> {
  return { sessionId, password: Uint8Array.from(password), lastZxidSeen };
}

async function create(client: TestConnection, path: string, flags = 0): Promise<Reply> {
  const reply = await client.request({ type: 'create', path, data: Buffer.from('x'), acl: OPEN, flags });
  if (reply === null) throw new Error(`the connection ended before ${path} was created`);
  return reply;
}

function eventsOf(client: TestConnection): string[] {
  return client.received.flatMap((message) => (message.kind === 'event' ? [`${message.type} ${message.path}`] : []));
}

/** Runs `body` against a cluster that also serves the ZooKeeper protocol. `ports` has each replica's ZooKeeper port. */
async function withBothProtocols(name: string, body: (cluster: GroveCluster, ports: readonly number[]) => Promise<void>): Promise<void> {
  const ports = await freePorts(REPLICAS);
  await withCluster(
    {
      name,
      flags: { 'session-timeout-min-ms': 500 },
      env: { GROVE_ZOOKEEPER: 'true' },
      envOf: (_dataDir, id) => ({ GROVE_ZOOKEEPER_PORT: String(ports[id - 1]) }),
    },
    (cluster) => body(cluster, ports),
  );
}

describe("ZooKeeper's wire protocol", () => {
  test('shares state with gRPC clients: writes, watch events and session ends are visible across protocols', async () => {
    await withBothProtocols('zookeeper-faces', async (cluster, [first = 0, second = 0, third = 0]) => {
      const grove = await connect({ endpoints: [cluster.endpoint(2)] });
      const { client, response, socket } = await session(first);
      expect((await create(client, '/mine', EPHEMERAL)).error).toBe(0);
      expect((await grove.exists('/mine', { consistency: 'linearizable' }))?.ownerSessionId).toBe(Number(response.sessionId));

      // A gRPC write triggers the ZooKeeper client's watch, and the event arrives before any response that reflects the write.
      expect(await client.request({ type: 'exists', path: '/theirs', watch: true })).toMatchObject({ error: -101 });
      await client.request({ type: 'addWatch', path: '/', mode: 1 });
      const { zxid } = await grove.create('/theirs', Buffer.from('data'), { ephemeral: true });
      await client.request({ type: 'sync', path: '/' });
      const read = await client.request({ type: 'getData', path: '/theirs', watch: false });
      expect(read?.result).toMatchObject({ type: 'getData', stat: { czxid: zxid, ephemeralOwner: grove.sessionId } });
      expect(client.received.at(-3)).toEqual({ kind: 'event', type: 1, path: '/theirs', zxid });

      // Moving the session to another replica requires its password, closes the first connection, and delivers the missed events.
      expect((await session(second, { ...resumeRequest(response), password: new Uint8Array(16).fill(9) })).response.timeoutMs).toBe(0);
      const moved = await session(second, resumeRequest(response, zxid));
      expect(moved.response.sessionId).toBe(response.sessionId);
      await client.until(({ kind }) => kind === 'closed');
      expect(socket.destroyed || socket.readableEnded).toBe(true);
      await grove.setData('/theirs', Buffer.from('more'));
      await moved.client.request({ type: 'sync', path: '/' });
      const lists = {
        data: ['/theirs', '/gone'],
        exists: ['/theirs', '/mine', '/absent'],
        child: ['/mine'],
        persistent: [],
        persistentRecursive: ['/'],
      };
      expect(await moved.client.request({ type: 'setWatches2', relativeZxid: zxid, ...lists })).toMatchObject({ error: 0, xid: -8 });
      // The recursive watch reports the missed change, which also triggers the other watches on the same znode. As in ZooKeeper, a restored
      // exists watch fires for any existing znode, even if the znode existed before the disconnect.
      expect(eventsOf(moved.client).sort()).toEqual(['1 /mine', '2 /gone', '3 /theirs']);

      // The replica rejects a client that has seen a zxid that the cluster has not reached, because such a zxid must come from another
      // cluster.
      await expect(session(third, resumeRequest(response, 2 ** 50))).rejects.toThrow('closed');

      expect(await moved.client.request({ type: 'closeSession' })).toMatchObject({ error: 0 });
      await moved.client.until(({ kind }) => kind === 'closed');
      expect(await grove.exists('/mine', { consistency: 'linearizable' })).toBeNull();
      expect((await session(third, resumeRequest(response))).response.timeoutMs).toBe(0);
      await grove.close();

      // A session that sends nothing expires, whichever protocol it uses.
      const silent = await session(third, { timeoutMs: 500 });
      expect((await create(silent.client, '/silent', EPHEMERAL)).error).toBe(0);
      await silent.client.until(({ kind }) => kind === 'closed');
      const late = await session(first, resumeRequest(silent.response));
      expect([late.response.timeoutMs, late.response.sessionId]).toEqual([0, 0n]);
      const observer = await session(first);
      await observer.client.request({ type: 'sync', path: '/' });
      expect(await observer.client.request({ type: 'exists', path: '/silent', watch: false })).toMatchObject({ error: -101 });
      observer.socket.destroy();
      await cluster.waitSameDigest();
    });
  }, 60_000);

  test('requests in flight when the leader dies are applied once and answered in order on their original connection', async () => {
    await withBothProtocols('zookeeper-failover', async (cluster, ports) => {
      const leader = await cluster.leader();
      const [follower = 0] = cluster.ids.filter((id) => id !== leader);
      const { client, socket } = await session(ports[follower - 1] ?? 0);
      await create(client, '/queue');
      const paths: string[] = [];
      let stopped = false;
      const lanes = Array.from({ length: IN_FLIGHT }, async () => {
        while (!stopped) {
          const { result, error } = await create(client, '/queue/n-', SEQUENTIAL);
          if (result?.type !== 'create') throw new Error(`error ${error}`);
          paths.push(result.path);
        }
      });
      const all = Promise.all(lanes);
      all.catch(() => undefined);
      await until('writes continue', 15_000, () => paths.length > IN_FLIGHT);
      await cluster.kill(leader);
      const atKill = paths.length;
      await until('writes continue without the killed replica', 15_000, () => paths.length > atKill + IN_FLIGHT);
      stopped = true;
      await all;
      // Check that the created paths are numbered consecutively. A lost or duplicated request would leave a gap, and reordered responses
      // would break the order.
      expect(paths).toEqual(paths.map((_, n) => `/queue/n-${String(n).padStart(10, '0')}`));
      const count = await client.request({ type: 'getAllChildrenNumber', path: '/queue' });
      expect(count?.result).toEqual({ type: 'getAllChildrenNumber', count: paths.length });

      // Without a quorum, the replica serves reads only to clients that request read-only mode.
      const [other = 0] = cluster.ids.filter((id) => id !== leader && id !== follower);
      await cluster.kill(other);
      const readOnly = await session(ports[follower - 1] ?? 0, { readOnly: true, timeoutMs: 30_000 });
      expect([readOnly.response.readOnly, readOnly.response.sessionId]).toEqual([true, 0n]);
      const credential = Buffer.from('ann:secret');
      expect(await readOnly.client.request({ type: 'auth', scheme: 'digest', proof: credential })).toMatchObject({ error: 0 });
      const read = await readOnly.client.request({ type: 'exists', path: '/queue', watch: false });
      expect(read?.result).toMatchObject({ type: 'exists', stat: { numChildren: paths.length } });
      expect(await readOnly.client.request({ type: 'delete', path: '/queue', version: -1 })).toMatchObject({ error: -119 });
      for (const open of [socket, readOnly.socket]) open.destroy();
    });
  }, 90_000);
});
