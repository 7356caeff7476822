import { cpSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ExpectedFiles } from './expected-files';
import { openStores, type Stores } from './stores';

const root = mkdtempSync(join(tmpdir(), 'grove-expected-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const RECURSIVE = { recursive: true };

function removeAll(directory: string, pattern: RegExp): void {
  for (const name of readdirSync(directory)) if (pattern.test(name)) rmSync(join(directory, name));
}

/** Writes a record and compacts it into a table, which replaces the previous table and the write-ahead log. */
async function writeTable({ snapshots }: Stores): Promise<void> {
  await promisify(snapshots.batch.bind(snapshots))([{ type: 'put', key: Buffer.from('key'), value: Buffer.from('value') }], true);
  await new Promise((resolve) => snapshots.reclaim?.(resolve));
}

function replaceWithCopy(path: string): void {
  renameSync(path, `${path}.old`);
  cpSync(`${path}.old`, path, RECURSIVE);
}

test.each<[string, (dataDir: string) => void, RegExp]>([
  ['a deleted directory', (dataDir) => rmSync(dataDir, RECURSIVE), /was deleted or moved$/],
  ['a renamed directory', (dataDir) => renameSync(dataDir, `${dataDir}.old`), /was deleted or moved$/],
  ['a directory that was replaced with a copy', replaceWithCopy, /was replaced$/],
  ['a log that was replaced with a copy', (dataDir) => replaceWithCopy(join(dataDir, 'log')), /log.LOCK was replaced$/],
  ['a deleted tail marker', (dataDir) => rmSync(join(dataDir, 'witness')), /witness was deleted/],
  ['a deleted write-ahead log', (dataDir) => removeAll(join(dataDir, 'log'), /\.log$/), /log.\*\.log was deleted/],
  ['a deleted table', (dataDir) => removeAll(join(dataDir, 'snapshots'), /\.sst$/), /snapshots.\d+\.sst was deleted/],
])('%s is found, unlike the files that RocksDB deletes', async (_name, damage, expected) => {
  const dataDir = mkdtempSync(join(root, 'data-'));
  const stores = await openStores(dataDir, () => undefined);
  try {
    for (let round = 0; round < 2; round += 1) {
      await writeTable(stores);
      expect(await stores.files?.findLoss()).toBeNull();
    }
    damage(dataDir);
    expect(await stores.files?.findLoss()).toMatch(expected);
  } finally {
    const { log, snapshots, tailMarker, journal } = stores;
    for (const store of [log, snapshots, tailMarker, journal])
      if (store !== undefined) await new Promise((resolve) => store.close(resolve));
  }
});

test('a log segment is lost if it disappears, unless it was removed on purpose or was incomplete from the start', async () => {
  const files = new ExpectedFiles();
  const [removed = '', lost = ''] = ['stretch-1', 'stretch-2'].map((name) => join(root, name));
  for (const directory of [removed, lost]) {
    mkdirSync(directory);
    writeFileSync(join(directory, '000003.log'), '');
    files.addDatabase(directory);
  }
  const duringRemoval = files.findLoss();
  files.removeDatabase(removed);
  rmSync(removed, RECURSIVE);
  expect(await duringRemoval).toBeNull();
  rmSync(lost, RECURSIVE);
  expect(await files.findLoss()).toBe(`${lost} was deleted or moved`);
});
