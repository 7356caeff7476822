import { mkdtempSync, readFileSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { backupName, keepNewest, writeBackup } from './index';

let directory: string;
beforeEach(() => (directory = mkdtempSync(join(tmpdir(), 'grove-backup-'))));
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const first = Date.UTC(2026, 11, 22, 4, 30);

/** Saves a backup whose file name and header are dated `hour` hours after the test's fixed start time. */
async function save(hour: number, cluster = 'grove', clusterId = '', zxid = 100 + hour, clusterUuid?: string): Promise<string> {
  const savedMs = first + hour * 3_600_000;
  const header = { cluster, clusterId, zxid, timeMs: savedMs, digest: '', znodes: 5, sessions: 0 };
  const name = backupName(header, savedMs);
  jest.spyOn(Date, 'now').mockReturnValue(savedMs);
  const more = { featureLevel: 2, earlierClusterIds: [], members: [], version: '0.1.0', ...(clusterUuid !== undefined && { clusterUuid }) };
  await writeBackup(join(directory, name), { ...header, ...more }, [Buffer.alloc(100, hour)]);
  jest.restoreAllMocks();
  return name;
}

function damage(name: string): void {
  const bytes = readFileSync(join(directory, name));
  const at = bytes.length - 90;
  bytes[at] = (bytes[at] ?? 0) ^ 1;
  writeFileSync(join(directory, name), bytes);
}

const grove = { cluster: 'grove', clusterId: '' };

test('a backup name is a portable file name with the cluster, time and zxid', () => {
  expect(backupName({ cluster: 'grove', zxid: 4711 }, first)).toBe('grove-20261222T043000Z-4711.backup');
  expect(backupName({ cluster: '../a b', zxid: 1 }, first)).toBe('_._a_b-20261222T043000Z-1.backup');
});

test("keeps the newest backups, unrelated files, other clusters' backups and backups from across a recovery", async () => {
  const [oldest, second, third, newest] = [await save(0), await save(1), await save(2), await save(3)];
  const others = [await save(0, 'other'), await save(5, 'grove', 'recovered')];
  const foreign = ['notes.txt', 'mine-20261222T043000Z-1.backup', 'grove.backup'];
  for (const name of foreign) writeFileSync(join(directory, name), 'mine');
  const { deleted, damaged } = await keepNewest(directory, 2, grove);
  expect(deleted).toEqual([second, oldest]);
  expect(damaged).toEqual([expect.stringContaining('mine-20261222T043000Z-1.backup is not a Grove backup')]);
  expect(readdirSync(directory).sort()).toEqual([third, newest, ...others, ...foreign].sort());
});

test('leaves the backups of a same-named cluster with another ID alone, but counts backups that predate the ID', async () => {
  const beforeId = await save(0);
  await save(1, 'grove', '', 101, 'other');
  await save(2, 'grove', '', 102, 'own');
  expect((await keepNewest(directory, 1, { ...grove, clusterUuid: 'own' })).deleted).toEqual([beforeId]);
});

test('does not count corrupted backups, so the last valid one is never deleted', async () => {
  const good = await save(0);
  const bad = [await save(1), await save(2)];
  bad.forEach(damage);
  expect(await keepNewest(directory, 1, grove)).toEqual({
    deleted: [],
    damaged: bad.reverse().map((name) => expect.stringContaining(name) as string),
  });
  expect(readdirSync(directory)).toContain(good);
});

test('deletes abandoned partial files after a day', async () => {
  const parts = ['grove-20261222T043000Z-1.backup.0123abcd.part', 'grove-20261222T053000Z-2.backup.0123abcd.part', 'movie.part'];
  for (const name of parts) writeFileSync(join(directory, name), 'x');
  for (const name of [parts[0], parts[2]]) utimesSync(join(directory, name ?? ''), 0, 0);
  expect((await keepNewest(directory, 1, grove)).deleted).toEqual([parts[0]]);
  expect(readdirSync(directory).sort()).toEqual(parts.slice(1).sort());
});

test.each<[string, number, [hour: number, zxid: number][], number[]]>([
  [
    'a clock that ran ahead was corrected',
    1,
    [
      [9, 1],
      [0, 2],
    ],
    [0],
  ],
  [
    'the clock was corrected and the cluster is idle',
    1,
    [
      [9, 1],
      [0, 1],
    ],
    [0],
  ],
  [
    'several backups are dated in the future',
    2,
    [
      [8, 1],
      [9, 2],
      [0, 3],
      [1, 4],
    ],
    [1, 0],
  ],
  [
    'the clock has caught up with a wrong date',
    2,
    [
      [2, 1],
      [1, 2],
      [3, 3],
    ],
    [0],
  ],
  [
    'the cluster was bootstrapped again',
    2,
    [
      [0, 900],
      [1, 1],
      [2, 2],
    ],
    [0],
  ],
  [
    'a concurrent run saved a newer backup',
    1,
    [
      [0, 1],
      [2, 3],
      [1, 2],
    ],
    [0],
  ],
])('only the oldest backups are deleted if %s', async (_, keep, saves, deleted) => {
  const names: string[] = [];
  for (const [hour, zxid] of saves) names.push(await save(hour, 'grove', '', zxid));
  expect((await keepNewest(directory, keep, grove, names.at(-1))).deleted).toEqual(deleted.map((index) => names[index]));
});
