import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { missingWrites } from '../../cluster/acknowledged-writes';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { REPLICA_PROGRAM } from '../../cluster/replica-program';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const WAIT_MS = 30_000;

/** Flips one bit in a property name of every RocksDB table file, so that RocksDB fails an assertion when it opens the database. */
function corruptTables(directory: string): void {
  const tables = readdirSync(directory).filter((name) => name.endsWith('.sst'));
  expect(tables).not.toEqual([]);
  for (const name of tables) {
    const bytes = readFileSync(join(directory, name));
    const at = bytes.lastIndexOf('raw.key.size') + 1;
    bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
    writeFileSync(join(directory, name), bytes);
  }
}

async function write(cluster: GroveCluster, id: number): Promise<Map<string, string>> {
  const client = new UnaryClient(cluster.endpoint(id));
  const acknowledged = new Map(Array.from({ length: 15 }, (_, n) => [`/n${n}`, `/n${n}`]));
  for (const [path, data] of acknowledged) await client.create(path, Buffer.from(data));
  client.close();
  return acknowledged;
}

/** Restarts the replica, so that RocksDB flushes its write-ahead logs to table files, and then kills the replica. */
async function flushAndKill(cluster: GroveCluster, id: number): Promise<void> {
  await cluster.kill(id);
  cluster.startReplica(id);
  await cluster.waitReady();
  await cluster.kill(id);
}

async function startAndWaitForExit(cluster: GroveCluster, id: number): Promise<void> {
  cluster.startReplica(id);
  await cluster.waitExit(id, WAIT_MS);
}

const setAside = (cluster: GroveCluster, id: number): string[] =>
  readdirSync(cluster.dataDirectory(id)).filter((name) => name.includes('.corrupt-'));

test('a corrupted store that crashes RocksDB is moved aside and rebuilt from the other replicas, but being killed during startup does not trigger a rebuild', async () => {
  await withCluster({ name: 'aborting-store', flags: { 'snapshot-every-entries': 10 } }, async (cluster) => {
    const victim = await cluster.follower();
    const others = cluster.ids.filter((id) => id !== victim);
    const dataDir = cluster.dataDirectory(victim);
    const acknowledged = await write(cluster, victim);
    await cluster.kill(victim);

    const marker = join(dataDir, 'log', 'OPENING');
    expect(existsSync(marker)).toBe(false);
    cluster.startReplica(victim);
    // Poll for the OPENING marker file without yielding to the event loop, because the file exists only briefly.
    for (const endMs = Date.now() + WAIT_MS; !existsSync(marker) && Date.now() < endMs;);
    await cluster.kill(victim);
    expect(existsSync(marker)).toBe(true);
    cluster.startReplica(victim);
    await cluster.waitReady();
    expect(setAside(cluster, victim)).toEqual([]);

    const { term } = await cluster.status(victim);
    await cluster.killAll();
    corruptTables(join(dataDir, 'log'));
    corruptTables(join(dataDir, 'snapshots'));
    await startAndWaitForExit(cluster, victim);
    expect(setAside(cluster, victim)).toEqual([]);
    cluster.startReplica(victim);
    const alone = await until('the replica reports its status', WAIT_MS, () => cluster.status(victim));
    expect(alone).toMatchObject({ term, ready: false });
    expect(setAside(cluster, victim)).toEqual(['log.corrupt-1', 'snapshots.corrupt-1']);

    for (const id of others) cluster.startReplica(id);
    await cluster.waitReady();
    expect(await missingWrites(cluster.endpoint(victim), acknowledged)).toEqual([]);
    await until('the replica votes again', WAIT_MS, () => cluster.readLog(victim).includes('this replica can vote again'));
    await cluster.waitSameDigest();
  });
}, 120_000);

test('if a corrupted store crashes RocksDB on the only voter, the replica exits with recovery instructions, and `recover` does not crash', async () => {
  await withCluster({ name: 'aborting-sole', replicas: 1, flags: { 'snapshot-every-entries': 10 } }, async (cluster) => {
    const acknowledged = await write(cluster, 1);
    await flushAndKill(cluster, 1);
    corruptTables(join(cluster.dataDirectory(1), 'snapshots'));
    const recovery = spawnSync(process.execPath, [REPLICA_PROGRAM, 'recover', ...cluster.settings(1)], { encoding: 'utf8' });
    expect(recovery).toMatchObject({ status: 0, stderr: expect.stringContaining('snapshots.corrupt-1') as string });
    cluster.startReplica(1);
    await cluster.waitReady();
    expect(await missingWrites(cluster.endpoint(1), acknowledged)).toEqual([]);

    await cluster.kill(1);
    corruptTables(join(cluster.dataDirectory(1), 'log'));
    await startAndWaitForExit(cluster, 1);
    await startAndWaitForExit(cluster, 1);
    expect(cluster.readLog(1)).toContain('To restore a backup, run `grove-replica recover --from');
    expect(setAside(cluster, 1)).toEqual(['log.corrupt-1']);
  });
}, 120_000);
