import { renameSync, rmSync } from 'node:fs';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const WAIT_MS = 30_000;

async function expectExit(cluster: GroveCluster, id: number): Promise<void> {
  await until(`replica ${id} exits`, WAIT_MS, () => !cluster.isRunning(id));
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

test('a leader whose data directory is deleted exits, and rejoins with an empty one', async () => {
  await withCluster({ name: 'lost-directory' }, async (cluster) => {
    const leader = await cluster.leader();
    // A running replica could create files while the directory is being emptied.
    cluster.pause(leader);
    rmSync(cluster.dataDirectory(leader), { recursive: true, maxRetries: 3 });
    cluster.resume(leader);
    await expectExit(cluster, leader);
    cluster.startReplica(leader);
    await cluster.waitReady();
    await cluster.waitSameDigest();
  });
}, 90_000);
