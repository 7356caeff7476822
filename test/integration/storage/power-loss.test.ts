import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { JOURNAL_PAGE_BYTES } from '@grove/storage';
import { missingWrites, WriteLoad } from '../../cluster/acknowledged-writes';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { buildShim, clearFault, losePower, setFault, shimEnvironment, shimFiles } from '../../cluster/power-loss';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const ROUNDS = 3;
const WRITES_A_ROUND = 300;
/** Writes per round by a single sequential writer. */
const SEQUENTIAL_WRITES_PER_ROUND = 60;
const READY_MS = 30_000;
/** How long to wait before concluding that a cluster that lost its log will never start. */
const REFUSED_MS = 6_000;

const MANY = { workers: 24, writes: WRITES_A_ROUND };
const LONE = { workers: 1, writes: SEQUENTIAL_WRITES_PER_ROUND };

const SHORT_SEGMENTS = { 'snapshot-every-bytes': 256 * 1024 };

const library = buildShim();
const onThisMachine = library === null ? describe.skip : describe;

/**
 * Killing a process leaves the page cache intact, so it does not test fsync. These tests therefore also truncate each file to its length at
 * the last sync.
 */
onThisMachine('power loss of all replicas at once (needs Linux and a C compiler)', () => {
  test(`P5 every acknowledged write survives (${ROUNDS} rounds on the same data, and one in which the replicas are only killed)`, async () => {
    await withPreloadedCluster(
      'power-loss',
      async (cluster) => {
        const acknowledged = new Map<string, string>();
        for (let round = 1; round <= ROUNDS; round++) {
          await writeAndLosePower(cluster, `/round${round}`, acknowledged);
          await checkAfterRestart(cluster, acknowledged, READY_MS);
        }
        // Without a power loss, the replicas also find the writes that they had not synced.
        await writeAndKill(cluster, '/killed', acknowledged, MANY);
        await checkAfterRestart(cluster, acknowledged, READY_MS);
        expect(acknowledged.size).toBeGreaterThanOrEqual((ROUNDS + 1) * WRITES_A_ROUND);
        expect(readdirSync(join(cluster.dataDirectory(1), 'log')).filter((name) => name.startsWith('stretch-')).length).toBeGreaterThan(1);
      },
      SHORT_SEGMENTS,
    );
  }, 120_000);

  test(`every acknowledged sequential write survives even if it was only in the journal (${ROUNDS} rounds)`, async () => {
    await withPreloadedCluster('power-loss-lone', async (cluster) => {
      const acknowledged = new Map<string, string>();
      for (let round = 1; round <= ROUNDS; round++) {
        await writeAndLosePower(cluster, `/round${round}`, acknowledged, LONE);
        const newest = [...acknowledged.keys()].pop() ?? '';
        const holders = cluster.ids.map((id) => storesContaining(newest, cluster.dataDirectory(id)));
        // On a majority of replicas, the write must be in the journal (write-ahead file). RocksDB does not contain the write, because
        // RocksDB has not synced since it was made.
        expect(holders.filter((stores) => stores.includes('journal')).length).toBeGreaterThan(cluster.ids.length / 2);
        expect(holders.filter((stores) => stores.includes('log'))).toEqual([]);
        await checkAfterRestart(cluster, acknowledged, READY_MS);
      }
      expect(acknowledged.size).toBeGreaterThanOrEqual(ROUNDS * SEQUENTIAL_WRITES_PER_ROUND);
    });
  }, 120_000);

  test.each(['leader', 'follower'] as const)(
    'P5 every write survives that a %s has acknowledged far ahead of its disk',
    async (role) => {
      await withPreloadedCluster(
        'power-loss-ahead',
        async (cluster) => {
          const ahead = await cluster[role]();
          const files = shimFiles(cluster.dataDirectory(ahead));
          const client = new UnaryClient(cluster.endpoint(ahead));
          await client.create('/ahead');
          client.close();
          setFault(files, 'hang');
          const endpoints = cluster.endpoints([ahead]);
          const load = new WriteLoad({ endpoints, closed: cluster.closed, root: '/ahead', workers: 24, dataBytes: 10_000 });
          await until('5 MB are acknowledged', 20_000, () => load.acknowledged.size >= 500);
          await cluster.killAll();
          await load.stop();
          clearFault(files);
          for (const id of cluster.ids) losePower(cluster.dataDirectory(id), shimFiles(cluster.dataDirectory(id)));
          expect(storesContaining([...load.acknowledged.keys()].pop() ?? '', cluster.dataDirectory(ahead))).toEqual([]);
          await checkAfterRestart(cluster, load.acknowledged, READY_MS);
        },
        SHORT_SEGMENTS,
      );
    },
    90_000,
  );

  test.each([
    ['many writers', MANY],
    ['a lone writer', LONE],
  ] as const)(
    'the durability check fails if syncs are skipped: %s',
    async (_, amount) => {
      await withPreloadedCluster('power-loss-unsynced', async (cluster) => {
        const acknowledged = new Map<string, string>();
        for (const id of cluster.ids) setFault(shimFiles(cluster.dataDirectory(id)), 'skip');
        await writeAndLosePower(cluster, '/unsynced', acknowledged, amount);
        for (const id of cluster.ids) clearFault(shimFiles(cluster.dataDirectory(id)));
        await expect(checkAfterRestart(cluster, acknowledged, REFUSED_MS)).rejects.toThrow();
      });
    },
    60_000,
  );

  test('the durability check fails if only the journals are lost', async () => {
    await withPreloadedCluster('power-loss-no-journal', async (cluster) => {
      const acknowledged = new Map<string, string>();
      await writeAndLosePower(cluster, '/unsynced', acknowledged, LONE);
      for (const id of cluster.ids) emptyJournal(cluster.dataDirectory(id));
      await expect(checkAfterRestart(cluster, acknowledged, REFUSED_MS)).rejects.toThrow();
    });
  }, 60_000);
});

onThisMachine('disk failure (needs Linux and a C compiler)', () => {
  test('S54 a replica exits on the first failed sync, the others keep serving, and no write is missing after its restart', async () => {
    await withPreloadedCluster('failed-sync', async (cluster) => {
      const client = new UnaryClient(cluster.endpoint(1));
      await client.create('/load');
      client.close();
      const leader = await cluster.leader();
      const load = new WriteLoad({ endpoints: cluster.endpoints(), closed: cluster.closed, root: '/load', workers: 8, dataBytes: 100 });
      await until('writes are acknowledged', 10_000, () => load.acknowledged.size > 100);
      const files = shimFiles(cluster.dataDirectory(leader));
      setFault(files, 'eio');
      await cluster.waitExit(leader, 5_000);
      clearFault(files);
      const before = load.acknowledged.size;
      await until('writes continue', 10_000, () => load.acknowledged.size > before + 100);
      cluster.startReplica(leader);
      await cluster.waitReady();
      await load.stop();
      for (const id of cluster.ids) expect(await missingWrites(cluster.endpoint(id), load.acknowledged)).toEqual([]);
      await cluster.waitSameDigest();
    });
  }, 60_000);

  test('S54 a replica exits on the first failed journal write, and no write is missing after its restart', async () => {
    await withPreloadedCluster('failed-journal', async (cluster) => {
      const client = new UnaryClient(cluster.endpoint(1));
      await client.create('/load');
      client.close();
      const leader = await cluster.leader();
      const load = new WriteLoad({ endpoints: cluster.endpoints(), closed: cluster.closed, root: '/load', workers: 1, dataBytes: 100 });
      await until('writes are acknowledged', 10_000, () => load.acknowledged.size > 20);
      const files = shimFiles(cluster.dataDirectory(leader));
      setFault(files, 'eio');
      await cluster.waitExit(leader, 5_000);
      clearFault(files);
      // Check that the error comes from the journal. The journal is the only file written with O_DSYNC, so only the journal reports a
      // failed write. RocksDB and the tail marker (the file that records the end of the log) would report a failed sync instead.
      expect(readFileSync(cluster.logFile(leader), 'utf8')).toMatch(/EIO: i\/o error, write/);
      const before = load.acknowledged.size;
      await until('writes continue', 10_000, () => load.acknowledged.size > before + 20);
      // Simulate a power loss too. Any data that the failed write left in the page cache is not on disk, so recovery must not depend on it.
      losePower(cluster.dataDirectory(leader), files);
      cluster.startReplica(leader);
      await cluster.waitReady();
      await load.stop();
      for (const id of cluster.ids) expect(await missingWrites(cluster.endpoint(id), load.acknowledged)).toEqual([]);
      await cluster.waitSameDigest();
    });
  }, 60_000);

  test('S24 a leader whose disk hangs keeps accepting writes, and transfers leadership after 10 s', async () => {
    await withPreloadedCluster('hung-disk', async (cluster) => {
      const leader = await cluster.leader();
      const client = new UnaryClient(cluster.endpoint(leader));
      await client.create('/before');
      const files = shimFiles(cluster.dataDirectory(leader));
      setFault(files, 'hang');
      const startMs = performance.now();
      for (let count = 0; count < 10; count++) await client.create(`/during-${count}`);
      await until('another replica is the leader', 20_000, async () => (await cluster.status(await cluster.follower())).leader !== leader);
      expect(performance.now() - startMs).toBeGreaterThan(9_000);
      clearFault(files);
      await cluster.waitReady();
      await cluster.waitSameDigest();
      client.close();
    });
  }, 60_000);
});

function withPreloadedCluster(name: string, body: (cluster: GroveCluster) => Promise<void>, flags = {}): Promise<void> {
  if (library === null) throw new Error('no library to preload');
  return withCluster({ name, flags, envOf: (dataDir) => shimEnvironment(library, shimFiles(dataDir)) }, body);
}

async function writeAndLosePower(cluster: GroveCluster, root: string, acknowledged: Map<string, string>, amount = MANY): Promise<void> {
  await writeAndKill(cluster, root, acknowledged, amount);
  for (const id of cluster.ids) losePower(cluster.dataDirectory(id), shimFiles(cluster.dataDirectory(id)));
}

/** Kills the replicas under load, so that there are writes in flight at every stage between the client and the disk. */
async function writeAndKill(
  cluster: GroveCluster,
  root: string,
  acknowledged: Map<string, string>,
  { workers, writes }: typeof MANY,
): Promise<void> {
  const client = new UnaryClient(cluster.endpoint(1));
  await client.create(root);
  client.close();
  const load = new WriteLoad({ endpoints: cluster.endpoints(), closed: cluster.closed, root, workers, dataBytes: 300 });
  await until('writes are acknowledged', 20_000, () => load.acknowledged.size >= writes);
  await cluster.killAll();
  await load.stop();
  for (const [path, data] of load.acknowledged) acknowledged.set(path, data);
}

/** @throws If the cluster does not restart, or any replica is missing an acknowledged write. */
async function checkAfterRestart(cluster: GroveCluster, acknowledged: ReadonlyMap<string, string>, readyMs: number): Promise<void> {
  cluster.startAll();
  await cluster.waitReady(cluster.ids, readyMs);
  for (const id of cluster.ids) {
    const missing = await missingWrites(cluster.endpoint(id), acknowledged);
    if (missing.length > 0) throw new Error(`replica ${id} lost ${missing.length} acknowledged writes, ${missing[0]} among them`);
  }
  await cluster.waitSameDigest();
}

/** Returns the stores that currently contain the text: the journal (write-ahead file), the RocksDB log store, or both. */
function storesContaining(text: string, dataDir: string): readonly ('journal' | 'log')[] {
  const log = join(dataDir, 'log');
  const isIn = (file: string): boolean => readFileSync(file).includes(text);
  return [
    ...(isIn(join(dataDir, 'journal')) ? (['journal'] as const) : []),
    ...(readdirSync(log).some((name) => isIn(join(log, name))) ? (['log'] as const) : []),
  ];
}

/** Erases all records in the journal (write-ahead file) but keeps its header, as if no record had ever been written. */
function emptyJournal(dataDir: string): void {
  const file = join(dataDir, 'journal');
  const bytes = readFileSync(file);
  writeFileSync(file, bytes.fill(0, JOURNAL_PAGE_BYTES));
}
