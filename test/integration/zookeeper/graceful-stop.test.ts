import { connect } from 'node:net';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { buildShim, clearFault, setFault, shimEnvironment, shimFiles } from '../../cluster/power-loss';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const OPEN = [{ rights: 31, scheme: 'world', id: 'anyone' }];
const SEQUENTIAL = 2;
/** The number of requests that each connection keeps in flight. */
const PIPELINE_DEPTHS = [1, 4, 16, 64];

/** Creates sequential znodes until the connection closes, and counts the successful replies. */
async function createUntilClosed(endpoint: string, parent: string, depth: number, onCreated: () => void): Promise<void> {
  const [host = '', port] = endpoint.split(':');
  const socket = connect({ host, port: Number(port), noDelay: true });
  const client = new TestConnection((bytes) => socket.write(bytes));
  let isClosed = false;
  socket.on('data', (piece: Buffer) => client.take(piece));
  socket.on('error', () => undefined);
  socket.on('close', () => {
    isClosed = true;
    client.closed();
  });
  await client.connect();
  const create = async (): Promise<void> => {
    while (!isClosed) {
      const reply = await client.request({ type: 'create', path: `${parent}/n-`, data: Buffer.alloc(0), acl: OPEN, flags: SEQUENTIAL });
      if (reply?.error === 0) onCreated();
    }
  };
  await Promise.all(Array.from({ length: depth }, create));
}

test('a graceful shutdown answers every write of a ZooKeeper client that it applies, so a retry creates no duplicate', async () => {
  const shim = buildShim();
  const envOf = (dataDir: string): Record<string, string> => (shim === null ? {} : shimEnvironment(shim, shimFiles(dataDir)));
  await withCluster({ name: 'zookeeper-stop', zooKeeper: true, stableLeader: true, envOf }, async (cluster) => {
    const unanswered = { follower: 0, leader: 0 };
    for (const role of ['follower', 'leader'] as const) {
      const stopped = await cluster[role]();
      const observer = new UnaryClient(cluster.endpoint(cluster.ids.find((id) => id !== stopped) ?? 0));
      await observer.create(`/${role}`);
      let created = 0;
      const endpoint = cluster.zooKeeperEndpoints()[stopped - 1] ?? '';
      const load = Promise.all(PIPELINE_DEPTHS.map((depth) => createUntilClosed(endpoint, `/${role}`, depth, () => (created += 1))));
      await until('writes are acknowledged', 20_000, () => created > 500);

      // If there is a C compiler, the replica's disk also hangs until its clients have left.
      const disk = shimFiles(cluster.dataDirectory(stopped));
      setFault(disk, 'hang');
      const exit = cluster.stopReplica(stopped);
      await load;
      clearFault(disk);
      expect(await exit).toEqual({ code: 0, signal: null });
      cluster.startReplica(stopped);
      await cluster.waitReady();
      const { stat } = await observer.exists(`/${role}`, { consistency: 'CONSISTENCY_LINEARIZABLE' });
      observer.close();
      unanswered[role] = stat.num_children - created;
    }
    expect(unanswered).toEqual({ follower: 0, leader: 0 });
  });
}, 90_000);
