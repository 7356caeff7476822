import { renameSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { JuteWriter, PASSWORD_BYTES, writeConnectRequest } from '@grove/zookeeper-wire';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const WAIT_MS = 30_000;

async function expectExit(cluster: GroveCluster, id: number): Promise<void> {
  await cluster.waitExit(id, WAIT_MS);
  expect(cluster.readLog(id)).toMatch(/was deleted or moved while the replica was running.*put them back.*restore a backup/);
}

test('a single replica exits if its data directory is renamed, and loses no write if the directory is put back', async () => {
  await withCluster({ name: 'lost-directory', replicas: 1 }, async (cluster) => {
    const directory = cluster.dataDirectory(1);
    const client = new UnaryClient(cluster.endpoint(1));
    try {
      await client.create('/kept', Buffer.from('value'));
      renameSync(directory, `${directory}.moved`);
      await expectExit(cluster, 1);
      rmSync(directory, { recursive: true, force: true });
      renameSync(`${directory}.moved`, directory);
      cluster.startReplica(1);
      await cluster.waitReady();
      await client.connected();
      expect(String((await client.getData('/kept')).data)).toBe('value');
    } finally {
      client.close();
    }
  });
}, 90_000);

/** Connects as a ZooKeeper client that remembers a zxid from before the wipe, until the replica logs the refusal. */
async function expectRefusalLogged(cluster: GroveCluster, id: number, sessionId: bigint): Promise<void> {
  const [host = '', port] = cluster.zooKeeperEndpoints()[id - 1]?.split(':') ?? [];
  await until(`replica ${id} logs the refused client`, WAIT_MS, async () => {
    const writer = new JuteWriter();
    const password = new Uint8Array(PASSWORD_BYTES);
    writeConnectRequest(writer, { protocolVersion: 0, lastZxidSeen: 987_654, timeoutMs: 10_000, sessionId, password, readOnly: false });
    const socket = connect(Number(port), host).on('error', () => undefined);
    socket.resume().write(writer.take());
    await new Promise((resolve) => socket.once('close', resolve));
    return /restart the client.*"lastZxidSeen":987654.*refused a ZooKeeper client/.test(cluster.readLog(id));
  });
}

test('a leader whose data directory is deleted exits and rejoins, and clients that remember lost data are logged', async () => {
  await withCluster({ name: 'lost-directory', zooKeeper: true }, async (cluster) => {
    const leader = await cluster.leader();
    // A running replica could create files while the directory is being emptied.
    cluster.pause(leader);
    rmSync(cluster.dataDirectory(leader), { recursive: true, maxRetries: 3 });
    cluster.resume(leader);
    await expectExit(cluster, leader);
    cluster.startReplica(leader);
    await cluster.waitReady();
    await cluster.waitSameDigest();
    await expectRefusalLogged(cluster, 1, 0n);
    await expectRefusalLogged(cluster, 2, 7n);
  });
}, 90_000);
