import { randomBytes } from 'node:crypto';
import { closeSync, existsSync, mkdtempSync, openSync, readdirSync, readFileSync, readSync, rmSync, statSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { KeyValueOp } from '@grove/storage';
import { BackgroundErrorMonitor } from './background-errors';
import { openRocksDb, type RocksDbStore } from './rocksdb-store';

const root = mkdtempSync(join(tmpdir(), 'grove-background-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const MIB = 1024 * 1024;
/** Number of values needed to overflow the snapshot store's write buffer, which makes RocksDB write a table file. */
const VALUES_FOR_A_TABLE = 10;

const run = (call: (done: (error: Error | null) => void) => void): Promise<void> =>
  new Promise((resolve, reject) => call((error) => (error === null ? resolve() : reject(error))));

const open = (directory: string, onFailure: (error: Error) => void): Promise<RocksDbStore> =>
  new Promise((resolve, reject) =>
    openRocksDb(directory, 'snapshots', onFailure, (error, store) =>
      store === null ? reject(error ?? new Error('no store')) : resolve(store),
    ),
  );

const tables = (directory: string): string[] => readdirSync(directory).filter((name) => name.endsWith('.sst'));

/** Corrupts one byte of a file. The file is modified in place, because RocksDB has it open. */
function flip(file: string, at: number): void {
  const descriptor = openSync(file, 'r+');
  const byte = Buffer.alloc(1);
  readSync(descriptor, byte, 0, 1, at);
  writeSync(descriptor, Uint8Array.of((byte[0] ?? 0) ^ 0x10), 0, 1, at);
  closeSync(descriptor);
}

test('S63 a compaction that reads a corrupted byte fails the store and any blocked writes', async () => {
  const directory = join(root, 'flipped');
  let failure: Error | null = null;
  const store = await open(directory, (error) => (failure = error));
  const put = (n: number): KeyValueOp => ({ type: 'put', key: Uint8Array.of(n), value: randomBytes(MIB) });
  // Corrupt every table file, because a compaction may already have read the first file and would not notice damage to it.
  const flipped = new Set<string>();
  for (let written = 0; failure === null; written++) {
    await run((done) => store.batch([put(written % VALUES_FOR_A_TABLE)], false, done)).catch(() => undefined);
    for (const table of tables(directory)) {
      const file = join(directory, table);
      if (flipped.has(table) || (statSync(file, { throwIfNoEntry: false })?.size ?? 0) < MIB) continue;
      flip(file, 100_000);
      flipped.add(table);
    }
  }
  expect(flipped.size).toBeGreaterThan(0);
  expect(String(failure)).toMatch(/^Error: Corruption: block checksum mismatch.*\.sst.* \(in a compaction\)$/);
  await expect(run((done) => store.batch([put(1)], true, done))).rejects.toBe(failure);
}, 30_000);

test('reports a background error once, even if the info log has no cause', async () => {
  const reportedErrors: Error[] = [];
  const watch = new BackgroundErrorMonitor({ getProperty: () => '2' }, join(root, 'nowhere'), (error) => reportedErrors.push(error));
  while (reportedErrors.length === 0) await new Promise((resolve) => setTimeout(resolve, 50));
  await new Promise((resolve) => setTimeout(resolve, 600));
  watch.stop();
  expect(reportedErrors.map(({ message }) => message)).toEqual([expect.stringContaining('does not show the cause')]);
});

test('reopening a database keeps only one info log', async () => {
  const directory = join(root, 'opened');
  for (let times = 0; times < 3; times++) {
    const store = await open(directory, () => undefined);
    await run((done) => store.close(done));
  }
  expect(readdirSync(directory).filter((name) => name.startsWith('LOG'))).toEqual(['LOG']);
  expect(existsSync(join(directory, 'LOG')) && readFileSync(join(directory, 'LOG'), 'utf8')).toContain('RocksDB version');
});
