import { readFileSync, readdirSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { connect, saveSnapshot } from '@grove/typescript';
import { JOURNAL_PAGE_BYTES } from '@grove/storage';
import { missingWrites } from '../../cluster/acknowledged-writes';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { buildShim, losePower, removeFile, shimEnvironment, shimFiles } from '../../cluster/power-loss';
import { superuser } from '../../cluster/superuser';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const READY_MS = 30_000;
/** The number of writes, which is large enough to trigger a snapshot. */
const WRITES = 55;
const STARTS_MAX = 3;

/** Returns the newest file with the given extension in a RocksDB directory. */
function fileOf(directory: string, ending: string): string {
  const [newest] = readdirSync(directory)
    .filter((name) => name.endsWith(ending))
    .sort()
    .reverse();
  if (newest === undefined) throw new Error(`no ${ending} in ${directory}`);
  return join(directory, newest);
}

/** Corrupts the bytes at the given offsets. Negative offsets count from the end of the file. */
function flip(file: string, ...offsets: readonly number[]): void {
  const bytes = readFileSync(file);
  for (const offset of offsets) {
    const at = offset < 0 ? bytes.length + offset : offset;
    bytes.writeUInt8(bytes.readUInt8(at) ^ 0x10, at);
  }
  writeFileSync(file, bytes);
}

/** Corrupts `text` in every table of an uncompressed RocksDB directory that contains it. */
function flipText(directory: string, text: string): void {
  const tables = readdirSync(directory)
    .filter((name) => name.endsWith('.sst'))
    .map((name) => join(directory, name))
    .filter((file) => readFileSync(file).includes(text));
  if (tables.length === 0) throw new Error(`no table in ${directory} contains ${text}`);
  for (const file of tables) flip(file, readFileSync(file).indexOf(text));
}

const LOG_REPAIRED = /log repair complete/;
const SNAPSHOTS_REPLACED = /"store":"snapshots".*moved a corrupted store aside/;

/** Each case has a name, a function that corrupts a file, and the message that the replica logs once it has handled the corruption. */
const DAMAGES: readonly (readonly [string, (dataDir: string) => void, RegExp])[] = [
  ['a block in a table of the log', (dataDir) => flipText(join(dataDir, 'log'), `/before-${WRITES - 1}`), LOG_REPAIRED],
  ['the end of a table of the log', (dataDir) => flip(fileOf(join(dataDir, 'log'), '.sst'), -3), LOG_REPAIRED],
  ['both slots of the tail marker', (dataDir) => flip(join(dataDir, 'witness'), 20, 4096 + 20), LOG_REPAIRED],
  // The newest snapshot is the last one in its table. It is over 5,000 bytes long, and fewer than 2,000 bytes follow it.
  ['the newest snapshot', (dataDir) => flip(fileOf(join(dataDir, 'snapshots'), '.sst'), -3_500), SNAPSHOTS_REPLACED],
];

/**
 * Restarts the replica, as a supervisor would, until it is ready and caught up. A replica exits when it detects corruption, possibly after
 * becoming ready, and repairs the corruption on its next start.
 */
async function startUntilCaughtUp(cluster: GroveCluster, id: number, other: number): Promise<void> {
  const { commitIndex } = await cluster.status(other);
  for (let start = 1; ; start++) {
    cluster.startReplica(id);
    cluster.allowExit(id);
    const outcome = await until(`replica ${id} is ready or has exited`, READY_MS, async () => {
      if (!cluster.isRunning(id)) return 'ended';
      const ready = (await fetch(cluster.httpUrl(id, '/readyz'))).ok;
      return ready && (await cluster.status(id)).appliedIndex >= commitIndex ? 'serves' : null;
    });
    if (outcome === 'serves') return;
    if (start === STARTS_MAX) throw new Error(`replica ${id} failed to start; log: ${cluster.logFile(id)}`);
  }
}

/**
 * Moves the snapshot that the replica will load at its next start into the newest table file. Corruption of an older snapshot would be
 * detected at an unpredictable time, or never.
 */
async function flushNewestSnapshot(cluster: GroveCluster, id: number, other: number): Promise<void> {
  // Downloading a snapshot makes the replica store an up-to-date one, so it takes no other snapshot after the restart.
  const { chunks } = await saveSnapshot(cluster.endpoint(id), { auth: superuser.auth });
  await buffer(chunks);
  await cluster.kill(id);
  await startUntilCaughtUp(cluster, id, other);
}

test('S23 a replica recovers from its peers after each kind of file corruption, without data loss', async () => {
  await withCluster({ name: 'damaged-files', flags: { 'snapshot-every-entries': 50, ...superuser.flags } }, async (cluster) => {
    const victim = await cluster.follower();
    const others = cluster.ids.filter((id) => id !== victim);
    const client = await connect({ endpoints: cluster.endpoints(others) });
    cluster.closed.addEventListener('abort', () => void client.close());
    const acknowledged = new Map<string, string>();
    const write = async (prefix: string): Promise<void> => {
      await Promise.all(
        Array.from({ length: WRITES }, async (_, n) => {
          const path = `/${prefix}-${n}`;
          await client.create(path, Buffer.from(path));
          acknowledged.set(path, path);
        }),
      );
    };
    const start = (): Promise<void> => startUntilCaughtUp(cluster, victim, others[0] ?? 0);
    await write('before');
    expect(await missingWrites(cluster.endpoint(victim), acknowledged)).toEqual([]);
    // Restart twice, so that the writes are in table files. The first start copies the journal into RocksDB's write-ahead log, and the
    // second flushes that log to a table.
    for (let restart = 0; restart < 2; restart++) {
      await cluster.kill(victim);
      await start();
    }
    for (const [at, [description, damage, handled]] of DAMAGES.entries()) {
      if (handled === SNAPSHOTS_REPLACED) await flushNewestSnapshot(cluster, victim, others[0] ?? 0);
      await cluster.kill(victim);
      damage(cluster.dataDirectory(victim));
      await write(`damage${at}`);
      const from = readFileSync(cluster.logFile(victim), 'utf8').length;
      await start();
      await until(`${description}: the corruption is detected and repaired`, READY_MS, async () => {
        if (!cluster.isRunning(victim)) await start();
        return handled.test(readFileSync(cluster.logFile(victim), 'utf8').slice(from));
      });
      expect({ description, missing: await missingWrites(cluster.endpoint(victim), acknowledged) }).toEqual({ description, missing: [] });
    }
    await client.close();
    // Check that the repaired replica votes again: kill another replica, so that the quorum depends on the repaired replica.
    await cluster.kill(others[1] ?? 0);
    const last = await connect({ endpoints: cluster.endpoints([others[0] ?? 0, victim]) });
    await last.create('/counted', Buffer.from('x'));
    await last.close();
    cluster.startReplica(others[1] ?? 0);
    await cluster.waitReady();
    await cluster.waitSameDigest();
  });
}, 180_000);

const library = buildShim();
const onThisMachine = library === null ? describe.skip : describe;

/**
 * The number of sequential writes. Each write becomes one record in the journal, the file that makes log entries durable before RocksDB
 * syncs them.
 */
const SEQUENTIAL_WRITES = 20;
/** How long to wait before concluding that the cluster will never form a quorum. */
const REFUSED_MS = 6_000;
const RECORD_MAGIC = 'GRVR';

/**
 * Returns the offsets of the records that were written to the journal (write-ahead file) since the RocksDB log store was last synced,
 * oldest first.
 */
function recordsOf(file: string): number[] {
  const bytes = readFileSync(file);
  const offsets: number[] = [];
  let previous: bigint | null = null;
  for (let at = JOURNAL_PAGE_BYTES; at < bytes.length; at += JOURNAL_PAGE_BYTES) {
    if (bytes.toString('latin1', at, at + 4) !== RECORD_MAGIC) continue;
    const sequence = bytes.readBigUInt64LE(at + 16);
    if (previous !== null && sequence !== previous + 1n) break;
    offsets.push(at);
    previous = sequence;
  }
  if (offsets.length < SEQUENTIAL_WRITES) throw new Error(`${offsets.length} records in ${file}`);
  return offsets;
}

const nth = (offsets: readonly number[], n: number): number => offsets.at(n) ?? 0;

/**
 * Each case has a name, a function that corrupts the journal (write-ahead file), and the message expected at startup. The message is null
 * if the replica cannot distinguish the corruption from an unacknowledged write.
 */
const JOURNAL_DAMAGES: readonly (readonly [string, (file: string, otherJournal: string) => void, RegExp | null])[] = [
  ['the newest record', (file) => flip(file, nth(recordsOf(file), -1) + 100), null],
  ['an older record', (file) => flip(file, nth(recordsOf(file), -10) + 100), /a journal record is corrupted/],
  ['the oldest record', (file) => flip(file, nth(recordsOf(file), 0) + 8), /a journal record is corrupted/],
  ['the header', (file) => flip(file, 9), /the journal is missing or corrupted/],
  ['the journal, deleted', (file) => removeFile(shimFiles(dirname(file)), file), /the journal is missing or corrupted/],
  ['the journal, zeroed', (file) => writeFileSync(file, Buffer.alloc(readFileSync(file).length)), /the journal is missing or corrupted/],
  ['the journal, cut short', (file) => truncateSync(file, nth(recordsOf(file), -10)), /the journal is missing or corrupted/],
  [
    'the journal, of another replica',
    (file, otherJournal) => writeFileSync(file, readFileSync(otherJournal)),
    /the journal does not belong to this log/,
  ],
];

/** Reported instead of a case's own message if the tail marker, which is updated in the background, already covers a lost entry. */
const SHORT_LOG = /the log ends at index \d+, but the tail marker file shows that index \d+ was synced/;

onThisMachine('journal corruption while the newest writes are only in the journal (needs Linux and a C compiler)', () => {
  const journalOf = (cluster: GroveCluster, id: number): string => join(cluster.dataDirectory(id), 'journal');

  const withPreloadedCluster = (name: string, body: (cluster: GroveCluster) => Promise<void>): Promise<void> =>
    withCluster({ name, envOf: (dataDir) => shimEnvironment(library ?? '', shimFiles(dataDir)) }, body);

  /** Writes sequentially, waiting for each acknowledgement. */
  async function writeSequentially(endpoint: string, prefix: string, acknowledged: Map<string, string>): Promise<void> {
    const client = new UnaryClient(endpoint);
    for (let n = 0; n < SEQUENTIAL_WRITES; n++) {
      const path = `/${prefix}-${n}`;
      await client.create(path, Buffer.from(path));
      acknowledged.set(path, path);
    }
    client.close();
  }

  /** Kills the replica and simulates a power loss, which reverts RocksDB to its last sync. */
  async function killAndLosePower(cluster: GroveCluster, id: number): Promise<void> {
    await cluster.kill(id);
    losePower(cluster.dataDirectory(id), shimFiles(cluster.dataDirectory(id)));
  }

  const reportedDamage = (cluster: GroveCluster, id: number, fromByte: number): string | null =>
    /the log is damaged \(([^)]*)\)/.exec(readFileSync(cluster.logFile(id), 'utf8').slice(fromByte))?.[1] ?? null;

  test('S23 each kind of corruption is reported and repaired from the other replicas', async () => {
    await withPreloadedCluster('damaged-journal', async (cluster) => {
      const victim = await cluster.follower();
      const others = cluster.ids.filter((id) => id !== victim);
      const [other = 0] = others;
      const acknowledged = new Map<string, string>();
      for (const [at, [description, damage, expectedCode]] of [
        ['nothing', (): void => undefined, null] as const,
        ...JOURNAL_DAMAGES,
      ].entries()) {
        await writeSequentially(cluster.endpoint(victim), `lone${at}`, acknowledged);
        await killAndLosePower(cluster, victim);
        damage(journalOf(cluster, victim), journalOf(cluster, other));
        await writeSequentially(cluster.endpoint(other), `meanwhile${at}`, acknowledged);
        const from = readFileSync(cluster.logFile(victim), 'utf8').length;
        await startUntilCaughtUp(cluster, victim, other);
        const reported = reportedDamage(cluster, victim, from);
        const expected = description !== 'nothing' && SHORT_LOG.test(reported ?? '') ? SHORT_LOG : expectedCode;
        expect({ description, reported }).toEqual({
          description,
          reported: expected === null ? null : (expect.stringMatching(expected) as string),
        });
        expect({ description, missing: await missingWrites(cluster.endpoint(victim), acknowledged) }).toEqual({ description, missing: [] });
      }
      // Check that the repaired replica votes again and writes to its journal (write-ahead file) again.
      await cluster.kill(others[1] ?? 0);
      await writeSequentially(cluster.endpoint(victim), 'counted', acknowledged);
      await killAndLosePower(cluster, victim);
      await startUntilCaughtUp(cluster, victim, other);
      cluster.startReplica(others[1] ?? 0);
      await cluster.waitReady();
      for (const id of cluster.ids) expect(await missingWrites(cluster.endpoint(id), acknowledged)).toEqual([]);
      await cluster.waitSameDigest();
    });
  }, 180_000);

  test('S23 a replica that lost its journal does not form a quorum with a replica that never received the writes', async () => {
    await withPreloadedCluster('journal-lost', async (cluster) => {
      const leader = await cluster.leader();
      const [victim = 0, behind = 0] = cluster.ids.filter((id) => id !== leader);
      const acknowledged = new Map<string, string>();
      await cluster.kill(behind);
      await writeSequentially(cluster.endpoint(leader), 'lone', acknowledged);
      await cluster.killAll();
      for (const id of [leader, victim]) losePower(cluster.dataDirectory(id), shimFiles(cluster.dataDirectory(id)));
      removeFile(shimFiles(cluster.dataDirectory(victim)), journalOf(cluster, victim));
      cluster.startReplica(victim);
      cluster.startReplica(behind);
      await expect(cluster.waitReady([victim, behind], REFUSED_MS)).rejects.toThrow('timed out after');
      cluster.startReplica(leader);
      await cluster.waitReady();
      for (const id of cluster.ids) expect(await missingWrites(cluster.endpoint(id), acknowledged)).toEqual([]);
      await cluster.waitSameDigest();
    });
  }, 60_000);
});
