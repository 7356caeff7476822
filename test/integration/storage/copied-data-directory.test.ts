import { cpSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { GroveCluster } from '../../cluster/grove-cluster';
import { UnaryClient } from '../../cluster/unary-client';
import { pause, until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

/** The maximum time to wait for a process to start. */
const WAIT_MS = 30_000;

/** Simulates an operator testing a file-level backup: copies the data directories of running replicas into a cluster on other ports. */
async function copyOf(cluster: GroveCluster, ids: readonly number[]): Promise<GroveCluster> {
  const directory = join(cluster.directory, `copy-${ids.join('')}`);
  mkdirSync(directory);
  for (const id of ids) cpSync(cluster.dataDirectory(id), join(directory, `replica-${id}`), { recursive: true });
  return GroveCluster.make({ name: 'copy', directory });
}

test('S61: replicas started from copies of live data directories log the cause and exit, and the cluster keeps serving, even with one replica down', async () => {
  await withCluster({ name: 'copied-folder' }, async (cluster) => {
    const writes = async (path: string): Promise<void> => {
      for (const id of cluster.ids.filter((each) => cluster.isRunning(each))) {
        const client = new UnaryClient(cluster.endpoint(id));
        await until(`replica ${id} accepts a write`, WAIT_MS, () => client.create(`${path}-${id}`).then(() => true));
        client.close();
      }
    };
    await writes('/before');
    const copies: GroveCluster[] = [];
    const copied = async (ids: readonly number[]): Promise<GroveCluster> => {
      const copy = await copyOf(cluster, ids);
      copies.push(copy);
      return copy;
    };
    try {
      const copy = await copied([1, 2]);
      for (const id of [1, 2]) copy.startReplica(id);
      await writes('/during');
      for (const id of [1, 2]) {
        await copy.waitExit(id, WAIT_MS);
        expect(readFileSync(copy.logFile(id), 'utf8')).toContain(`this data directory is a copy: replica ${id} is already running`);
      }
      await writes('/after');

      // A replica that is started from a copied data directory must not take the place of the stopped original. The other two replicas
      // still form a quorum.
      const stopped = await cluster.follower();
      await cluster.stopReplica(stopped);
      const other = await copied([stopped]);
      other.startReplica(stopped);
      await writes('/without-one');
      await until('the copy logs why it is waiting', WAIT_MS, () =>
        readFileSync(other.logFile(stopped), 'utf8').includes('grove member move'),
      );
      cluster.startReplica(stopped);
      await other.waitExit(stopped, WAIT_MS);
      await cluster.waitReady();
      await writes('/again');
    } finally {
      for (const copy of copies) await copy.close();
    }
    await cluster.waitSameDigest();
  });
}, 180_000);

test('S61: a voter restored from an older copy of its data directory detects the rollback and exits, then rejoins with an empty directory', async () => {
  await withCluster({ name: 'older-folder' }, async (cluster) => {
    const leader = await cluster.leader();
    const voter = await cluster.follower();
    const backup = join(cluster.directory, 'backup');
    const client = new UnaryClient(cluster.endpoint(leader));
    await client.create('/first');
    cpSync(cluster.dataDirectory(voter), backup, { recursive: true });
    // Keep writing for a few seconds, because the leader checks the other replicas' progress only once per second.
    for (let n = 0; n < 10; n++) {
      await client.create(`/later-${n}`);
      await pause(500);
    }
    await cluster.stopReplica(voter);
    rmSync(cluster.dataDirectory(voter), { recursive: true });
    cpSync(backup, cluster.dataDirectory(voter), { recursive: true });
    cluster.startReplica(voter);
    await cluster.waitExit(voter, WAIT_MS);
    expect(readFileSync(cluster.logFile(voter), 'utf8')).toContain(
      `this data directory is older than the state that replica ${voter} acknowledged to replica`,
    );
    rmSync(cluster.dataDirectory(voter), { recursive: true });
    cluster.startReplica(voter);
    await cluster.waitReady();
    await until('the replica is a voter again', WAIT_MS, async () =>
      (await cluster.status(leader)).members.every((member) => member.voter),
    );
    await client.create('/last');
    client.close();
    await cluster.waitSameDigest();
  });
}, 180_000);
