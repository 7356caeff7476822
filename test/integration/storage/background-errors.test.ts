import { closeSync, existsSync, openSync, readdirSync, readFileSync, readSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { missingWrites, WriteLoad } from '../../cluster/acknowledged-writes';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { buildShim, clearFault, setFault, shimEnvironment, shimFiles } from '../../cluster/power-loss';
import { repositoryRoot } from '../../cluster/repository';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const SMALL_TABLES = { GROVE_ROCKSDB_MODULE: join(repositoryRoot, 'test', 'cluster', 'small-tables.cjs') };
const FAILS_MS = 20_000;
/** Maximum time from RocksDB's first log line about the failure until the process exits. */
const EXIT_DEADLINE_MS = 5_000;

async function startLoad(cluster: GroveCluster): Promise<WriteLoad> {
  const client = new UnaryClient(cluster.endpoint(1));
  await client.create('/load');
  client.close();
  return new WriteLoad({ endpoints: cluster.endpoints(), closed: cluster.closed, root: '/load', workers: 8, dataBytes: 3_000 });
}

/**
 * Verifies that the failed replica exits in time and logs the cause, that the other replicas keep serving, and that the failed replica has
 * all writes after it restarts.
 */
async function expectExitAndRecovery(
  cluster: GroveCluster,
  id: number,
  load: WriteLoad,
  expectedReason: RegExp,
  repair: () => void,
): Promise<void> {
  const rocksDbLog = join(cluster.dataDirectory(id), 'log', 'LOG');
  await until('RocksDB fails', FAILS_MS, () => readFileSync(rocksDbLog, 'utf8').includes('Waiting after background'));
  await cluster.waitExit(id, EXIT_DEADLINE_MS);

  // If the small write buffers fill up before the replica notices the failure, a write blocks forever, and the watchdog ends the exit.
  expect([
    { code: 1, signal: null },
    { code: null, signal: 'SIGKILL' },
  ]).toContainEqual(await cluster.stopReplica(id));
  const lines = readFileSync(cluster.logFile(id), 'utf8').trimEnd().split('\n');
  const last = JSON.parse(lines[lines.length - 1] ?? '') as object;
  expect(last).toMatchObject({ message: 'fatal: disk failure', error: { message: expect.stringMatching(expectedReason) as string } });
  const before = load.acknowledged.size;
  await until('writes continue', 10_000, () => load.acknowledged.size > before + 100);
  repair();
  cluster.startReplica(id);
  await cluster.waitReady();
  await load.stop();
  for (const each of cluster.ids) expect(await missingWrites(cluster.endpoint(each), load.acknowledged)).toEqual([]);
  await cluster.waitSameDigest();
}

const library = buildShim();
const onThisMachine = library === null ? describe.skip : describe;

onThisMachine('RocksDB table write failures (needs Linux and a C compiler)', () => {
  test.each(['leader', 'follower'] as const)(
    'S63 if a RocksDB flush fails on the %s, that replica logs the cause and exits, the others keep serving, and no write is missing after its restart',
    async (role) => {
      const envOf = (dataDir: string): Record<string, string> => shimEnvironment(library ?? '', shimFiles(dataDir));
      await withCluster({ name: `failed-flush-${role}`, env: SMALL_TABLES, envOf }, async (cluster) => {
        const victim = await cluster[role]();
        const files = shimFiles(cluster.dataDirectory(victim));
        setFault(files, 'tables');
        const load = await startLoad(cluster);
        await expectExitAndRecovery(cluster, victim, load, /^IO error: .*\.sst: Input\/output error \(in a flush\)$/, () =>
          clearFault(files),
        );
      });
    },
    60_000,
  );
});

test('S63 if a compaction reads a corrupted byte, the replica logs the cause and exits, and is healthy after a restart', async () => {
  await withCluster({ name: 'flipped-table', env: SMALL_TABLES }, async (cluster) => {
    const victim = await cluster.follower();
    const log = join(cluster.dataDirectory(victim), 'log');
    const load = await startLoad(cluster);
    // Keep corrupting more table files until the replica fails. Corrupting one file is not enough, because a compaction may already have
    // read that file and be about to delete it.
    const flipped = new Set<string>();
    const flipping = setInterval(() => {
      const table = readdirSync(log).find((name) => name.endsWith('.sst') && !flipped.has(name));
      if (table === undefined) return;
      flipped.add(table);
      flip(join(log, table), 1_000);
    }, 500);
    try {
      await expectExitAndRecovery(cluster, victim, load, /^Corruption: .*\.sst.* \(in a compaction\)$/, () => clearInterval(flipping));
    } finally {
      clearInterval(flipping);
    }
  });
}, 60_000);

/** Corrupts a byte in place, because RocksDB has the file open. */
function flip(file: string, at: number): void {
  if (!existsSync(file)) return;
  const descriptor = openSync(file, 'r+');
  const byte = Buffer.alloc(1);
  readSync(descriptor, byte, 0, 1, at);
  writeSync(descriptor, Uint8Array.of((byte[0] ?? 0) ^ 0x10), 0, 1, at);
  closeSync(descriptor);
}
