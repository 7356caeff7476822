import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { buildShim, clearFault, delaySyncs, losePower, setFault, shimEnvironment, shimFiles } from '../../cluster/power-loss';

const library = buildShim();
const onThisMachine = library === null ? describe.skip : describe;
const root = mkdtempSync(join(tmpdir(), 'grove-shim-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

interface WriterOutput {
  readonly put: number;
  readonly slot: number;
  readonly page: number;
  readonly error: string | null;
}

/** Runs the writer process until it has acknowledged `count` writes and then kills it. If it exits first, waits for the exit. */
async function run(directory: string, count: number, onDone?: (n: number) => void, only: 'put' | 'page' = 'put'): Promise<WriterOutput> {
  if (library === null) throw new Error('no library to preload');
  mkdirSync(directory, { recursive: true });
  const child = spawn(process.execPath, [join(__dirname, 'disk-process.cjs'), directory, ...(only === 'page' ? ['pages'] : [])], {
    env: { ...process.env, ...shimEnvironment(library, shimFiles(directory)) },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = once(child, 'close');
  const output = { put: 0, slot: 0, page: 0, error: null as string | null };
  for await (const line of createInterface({ input: child.stdout })) {
    const [operation = '', ...details] = line.split(' ');
    if (operation === 'put' || operation === 'slot' || operation === 'page') output[operation] = Number(details[0]);
    else output.error = details.join(' ');
    if (operation === only) onDone?.(output[only]);
    if (output[only] >= count && child.exitCode === null) child.kill('SIGKILL');
  }
  await ended;
  return output;
}

type Found = { readonly keys: number; readonly unsynced: number; readonly slot: number; readonly pages: readonly number[] };

/**
 * Returns the record numbers in the `pages` file, oldest first. Checks that each record is in the correct slot and has its number at both
 * its start and its end.
 */
function readPages(directory: string): number[] {
  const bytes = readFileSync(join(directory, 'pages'));
  const slots = [0, 1, 2, 3].map((slot) => bytes.subarray(slot * 16384, (slot + 1) * 16384));
  return slots
    .map((text, slot) => {
      const [first, last] = [text.subarray(0, 8), text.subarray(-8)].map((part) => (part[0] === 0 ? 0 : Number(part.toString())));
      if (first === undefined || first !== last) throw new Error(`slot ${slot} begins with ${first} and ends with ${last}`);
      if (first !== 0 && first % 4 !== slot) throw new Error(`record ${first} is in the wrong slot ${slot}`);
      return first;
    })
    .sort((a, b) => a - b);
}

async function read(directory: string): Promise<Found> {
  const rocksdb = createRequire(__filename)('rocksdb') as (path: string) => {
    open(options: object, done: (error?: Error | null) => void): void;
    getMany(keys: readonly string[], done: (error: Error | null, values: readonly (Buffer | undefined)[]) => void): void;
    close(done: (error?: Error | null) => void): void;
  };
  const db = rocksdb(join(directory, 'db'));
  const until = (call: (done: (error?: Error | null) => void) => void): Promise<void> =>
    new Promise((resolve, reject) =>
      call((error) => (error === null || error === undefined ? resolve() : reject(new Error(error.message)))),
    );
  await until((done) => db.open({}, done));
  const count = (prefix: string): Promise<number> =>
    new Promise((resolve, reject) => {
      const keys = Array.from({ length: 5000 }, (_, n) => `${prefix}-${n + 1}`);
      db.getMany(keys, (error, values) =>
        error === null || error === undefined ? resolve(values.filter((value) => value !== undefined).length) : reject(error),
      );
    });
  const keys = await count('key');
  const unsynced = await count('unsynced');
  await until((done) => db.close(done));
  return { keys, unsynced, slot: Number(readFileSync(join(directory, 'slots')).subarray(0, 8).toString()), pages: readPages(directory) };
}

onThisMachine('the fsync shim (needs Linux and a C compiler)', () => {
  test('acknowledged synced writes survive a kill and a power loss', async () => {
    const directory = join(root, 'synced');
    const output = await run(directory, 300);
    losePower(directory, shimFiles(directory));
    const found = await read(directory);
    expect(output.put).toBeGreaterThanOrEqual(300);
    expect(found.keys).toBeGreaterThanOrEqual(output.put);
    expect(found.slot).toBeGreaterThanOrEqual(output.slot);
    // The newest record in the file may be one ahead of the last record that the writer acknowledged.
    expect(found.pages[3]).toBeGreaterThanOrEqual(output.page);
    expect(found.pages[3]).toBeLessThanOrEqual(output.page + 1);
    expect(found.pages).toEqual([3, 2, 1, 0].map((n) => (found.pages[3] ?? 0) - n));
    // An unsynced write survives only if a later sync covered it.
    expect(found.unsynced).toBeLessThanOrEqual(found.keys);
  }, 60_000);

  test('if syncs are skipped, acknowledged appends and overwrites are lost', async () => {
    const directory = join(root, 'skipped');
    const output = await run(directory, 300, (n) => {
      if (n === 100) setFault(shimFiles(directory), 'skip');
    });
    clearFault(shimFiles(directory));
    losePower(directory, shimFiles(directory));
    const found = await read(directory);
    expect(output.put).toBeGreaterThanOrEqual(300);
    expect(found.keys).toBeGreaterThanOrEqual(100);
    expect(found.keys).toBeLessThan(output.put);
    expect(found.slot).toBeGreaterThanOrEqual(99);
    expect(found.slot).toBeLessThan(output.slot);
    expect(found.pages[3]).toBeGreaterThanOrEqual(99);
    expect(found.pages[3]).toBeLessThan(output.page);
    expect(found.pages).toEqual([3, 2, 1, 0].map((n) => (found.pages[3] ?? 0) - n));
  }, 60_000);

  test.each([
    ['eio', 'put', /I\/O error|EIO|Input\/output/],
    ['nospace', 'put', /No space left|ENOSPC/],
    ['eio', 'page', /EIO.*write/],
    ['nospace', 'page', /ENOSPC.*write/],
  ] as const)(
    'the injected disk fault %s causes an error when writing a %s',
    async (kind, only, expected) => {
      const directory = join(root, `${kind}-${only}`);
      const output = await run(
        directory,
        100_000,
        (n) => {
          if (n === 20) setFault(shimFiles(directory), kind);
        },
        only,
      );
      expect(output.error).toMatch(expected);
    },
    60_000,
  );

  test('a power loss discards only the data that a failed O_DSYNC write left in the page cache', async () => {
    const directory = join(root, 'failed-page');
    const output = await run(
      directory,
      100_000,
      (n) => {
        if (n === 20) setFault(shimFiles(directory), 'eio');
      },
      'page',
    );
    const failed = output.page + 1;
    expect(readPages(directory)).toEqual([failed - 3, failed - 2, failed - 1, failed]);
    losePower(directory, shimFiles(directory));
    expect(readPages(directory)).toEqual([failed - 4, failed - 3, failed - 2, failed - 1]);
  }, 60_000);

  test.each(['put', 'page'] as const)(
    'while the disk hangs, no %s write is acknowledged',
    async (only) => {
      const directory = join(root, `hanging-${only}`);
      let hungFrom = 0;
      let longest = 0;
      let last = 0;
      await run(
        directory,
        60,
        (n) => {
          const now = performance.now();
          if (hungFrom > 0) longest = Math.max(longest, now - last);
          last = now;
          if (n !== 20) return;
          hungFrom = now;
          setFault(shimFiles(directory), 'hang');
          setTimeout(() => clearFault(shimFiles(directory)), 300);
        },
        only,
      );
      expect(longest).toBeGreaterThan(200);
    },
    60_000,
  );

  test.each(['put', 'page'] as const)('on a slow disk, each %s write waits for the delay and then succeeds', async (only) => {
    const directory = join(root, `slow-${only}`);
    delaySyncs(shimFiles(directory), 40);
    const times: number[] = [];
    await run(directory, 6, () => void times.push(performance.now()), only);
    expect(times.length).toBeGreaterThanOrEqual(6);
    expect(Math.max(...times) - Math.min(...times)).toBeGreaterThan(100);
  });
});

test('a power loss keeps a synchronous write and undoes adjacent unsynced overwrites', () => {
  const directory = join(root, 'beside');
  mkdirSync(directory);
  const file = join(directory, 'pages');
  writeFileSync(file, 'ABCDEFGHIJ');
  const { dev, ino } = statSync(file);
  const hex = (text: string): string => Buffer.from(text).toString('hex');
  const lines = ['10', `0 ${hex('abcdefgh')}`, '2 +3', `3 ${hex('xyz')}`, '4 +1'];
  const files = shimFiles(directory);
  writeFileSync(files.record, lines.map((line) => `${dev} ${ino} ${line}\n`).join(''));
  // The shim's record says that bytes 2 to 4 of "abcdefgh" were overwritten synchronously, as was the middle byte of the later "xyz". Only
  // those writes survive the power loss.
  losePower(directory, files);
  expect(readFileSync(file, 'utf8')).toBe('abCxEfghIJ');
});

test('after a power loss, a file that was never synced keeps the length that its O_DSYNC writes gave it', () => {
  const directory = join(root, 'grown');
  mkdirSync(directory);
  const file = join(directory, 'pages');
  writeFileSync(file, 'ABCDEFGHIJ');
  const { dev, ino } = statSync(file);
  const files = shimFiles(directory);
  writeFileSync(files.record, `${dev} ${ino} 4 +3\n${dev} ${ino} 0 +2\n`);
  expect(losePower(directory, files)).toBe(3);
  expect(readFileSync(file, 'utf8')).toBe('ABCDEFG');
});
