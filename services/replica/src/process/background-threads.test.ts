import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { getPriority, tmpdir } from 'node:os';
import { join } from 'node:path';

const TASKS = '/proc/self/task';
const directory = mkdtempSync(join(tmpdir(), 'grove-threads-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const onLinux = existsSync(TASKS) ? test : test.skip;

/**
 * Prints the nice values of the main thread and of all threads by name. It runs in its own process, because RocksDB's threads are shared
 * by the whole process: at a low priority, they would starve in later test files on a busy machine.
 */
const script = `
  const { randomBytes } = require('node:crypto');
  const { readdirSync, readFileSync } = require('node:fs');
  const { getPriority } = require('node:os');
  const { promisify } = require('node:util');
  require('../../.config/register.cjs');
  const { openRocksDb } = require('./src/disk/rocksdb-store');
  const { BackgroundThreads } = require('./src/process/background-threads');

  promisify(openRocksDb)(process.argv[1], 'snapshots', require('node:assert').ifError).then(async (store) => {
    const threads = new BackgroundThreads();
    threads.poll();
    // Fill five write buffers with incompressible data, to trigger flushes and a compaction.
    const value = randomBytes(1024 * 1024);
    for (let n = 0; n < 100; n += 1) await promisify(store.batch).call(store, [{ type: 'put', key: Uint8Array.of(n), value }], false);
    await promisify(store.close).call(store);
    threads.poll();
    const nameOf = (task) => readFileSync('${TASKS}/' + task + '/comm', 'utf8').trim();
    console.log(JSON.stringify([getPriority(), readdirSync('${TASKS}').map((task) => [nameOf(task), getPriority(Number(task))])]));
  });`;

onLinux('RocksDB flushes behind the event loop, which stays as it was, and compacts behind both (needs Linux)', () => {
  const ownPriority = getPriority();
  const output = execFileSync(process.execPath, ['-e', script, join(directory, 'store')], {
    cwd: join(__dirname, '..', '..'),
    encoding: 'utf8',
    timeout: 120_000,
  });
  const [eventLoop, threads] = JSON.parse(output) as [number, [string, number][]];
  const nice = new Map(threads);
  expect([...nice.keys()].filter((name) => name.startsWith('rocksdb:')).sort()).toEqual(
    expect.arrayContaining([expect.stringMatching(/^rocksdb:high/), expect.stringMatching(/^rocksdb:low/)]),
  );
  // A thread inherits its nice value from the thread that created it, so the value may already be higher than the one that Grove would set.
  for (const [name, value] of nice) {
    if (name.startsWith('rocksdb:')) expect(value).toBeGreaterThanOrEqual(Math.max(ownPriority, name.startsWith('rocksdb:low') ? 10 : 5));
  }
  expect(eventLoop).toBe(ownPriority);
});
