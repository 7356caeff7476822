import { mkdtempSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { SnapshotLoader } from '@grove/tree';
import { TEST_LIMITS, TreeDriver } from '@grove/tree/testing/tree-driver';
import { BackupError, openBackup, writeBackup, type BackupHeader } from './index';

let directory: string;
let file: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'grove-backup-'));
  file = join(directory, 'a.backup');
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** Creates a small tree and backs it up. */
async function saveTree(): Promise<TreeDriver> {
  const driver = new TreeDriver();
  driver.create('/app', { data: Buffer.from('hello') });
  for (let n = 0; n < 30; n++) driver.create(`/app/${n}`, { data: Buffer.alloc(n, 'x') });
  const cursor = driver.tree.beginSnapshot();
  await writeBackup(file, headerOf(cursor), chunksOf(cursor));
  return driver;
}

function headerOf({ zxid, digest }: { readonly zxid: number; readonly digest: string }): Omit<BackupHeader, 'savedMs'> {
  return {
    cluster: 'grove',
    timeMs: 1_700_000_000_000,
    zxid,
    digest,
    znodes: 35,
    sessions: 0,
    featureLevel: 2,
    clusterId: '',
    earlierClusterIds: ['a'],
    members: [{ replica: 1, voter: true, peerAddress: 'h1:7420', clientAddress: 'h1:7410', incarnation: 'v1' }],
    version: '0.1.0',
  };
}

function* chunksOf(cursor: { next(maxBytes: number): Uint8Array | null }): Generator<Uint8Array> {
  for (let chunk = cursor.next(500); chunk !== null; chunk = cursor.next(500)) yield chunk;
}

/** Reads and concatenates all chunks of a backup. */
async function readAll(path: string): Promise<Uint8Array> {
  const pieces: Uint8Array[] = [];
  for await (const chunk of (await openBackup(path)).chunks()) pieces.push(chunk);
  return Buffer.concat(pieces);
}

test('a restored backup has the same digest', async () => {
  const { tree } = await saveTree();

  const backup = await openBackup(file);
  const loader = new SnapshotLoader(TEST_LIMITS);
  for await (const chunk of backup.chunks()) loader.add(chunk);
  const loaded = loader.finish(backup.header.zxid, backup.header.digest);

  expect(loaded.digest()).toBe(tree.digest());
  expect(backup.header).toEqual({ ...headerOf(loaded.beginSnapshot()), savedMs: expect.any(Number) as number });
  await backup.check();
});

test('the first and last lines are human-readable, and only the owner can read the file', async () => {
  await saveTree();
  const bytes = readFileSync(file);
  expect(bytes.toString('latin1', 0, 200)).toMatch(
    /^Grove backup, format 001: \d{8} bytes of header, crc32 [0-9a-f]{8}\n{"cluster":"grove","time":"2023-11-14T22:13:20.000Z","zxid":31,"znodes":35,/,
  );
  expect(bytes.toString('latin1', bytes.length - 85)).toMatch(/^\nEnd of this Grove backup: 0000000001 chunks, /);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(readdirSync(directory)).toEqual(['a.backup']);
});

/** Reads each file and returns the reason why each one was rejected. */
async function faultsOf(files: readonly Uint8Array[]): Promise<string[]> {
  const faults: string[] = [];
  for (let first = 0; first < files.length; first += 64) {
    const some = files.slice(first, first + 64).map(async (bytes, number) => {
      const path = `${file}-${number}`;
      writeFileSync(path, bytes);
      return readAll(path).then(
        () => 'nothing',
        (error: unknown) => (error instanceof BackupError ? error.fault : String(error)),
      );
    });
    faults.push(...(await Promise.all(some)));
  }
  return faults;
}

test('rejects a file with any one byte changed', async () => {
  await saveTree();
  const bytes = readFileSync(file);
  const damaged = Array.from(bytes, (byte, at) => {
    const copy = Buffer.from(bytes);
    copy[at] = byte ^ (1 << (at % 8));
    return copy;
  });
  for (const fault of await faultsOf(damaged)) expect(fault).toMatch(/^is corrupted: .*(first line|at byte \d+)/);
}, 60_000);

test('rejects a file truncated at any offset', async () => {
  await saveTree();
  const bytes = readFileSync(file);
  const cut = Array.from(bytes, (_, length) => bytes.subarray(0, length)).slice(1);
  (await faultsOf(cut)).forEach((fault, index) => expect(fault).toContain(`is truncated: it ends at byte ${index + 1},`));
}, 60_000);

test('rejects a file with trailing bytes', async () => {
  await saveTree();
  writeFileSync(file, 'x', { flag: 'a' });
  await expect(openBackup(file)).rejects.toThrow(BackupError);
});

test('the error for a newer format names the version that wrote it', async () => {
  await saveTree();
  const bytes = readFileSync(file);
  const line = Buffer.from(bytes.toString('latin1', 0, 58).replace('format 001', 'format 002'), 'latin1');
  const text = bytes.subarray(67, bytes.indexOf('\n', 67) + 1);
  const crc = crc32(text, crc32(line)).toString(16).padStart(8, '0');
  writeFileSync(file, Buffer.concat([line, Buffer.from(`${crc}\n`), bytes.subarray(67)]));
  await expect(openBackup(file)).rejects.toThrow('has format 2, written by Grove 0.1.0, but this version reads only format 1');
});

test.each([
  ['nothing', '', 'is empty'],
  ['something else', 'Grocery list: '.padEnd(300, 'x'), 'is not a Grove backup'],
])('rejects a file that contains %s', async (_description, text, fault) => {
  writeFileSync(file, text);
  await expect(openBackup(file)).rejects.toThrow(`${file} ${fault}`);
});

test('overwrites an existing file only on request, and leaves it unchanged on failure', async () => {
  await saveTree();
  const before = readFileSync(file);
  const header = headerOf({ zxid: 1, digest: '' });
  await expect(writeBackup(file, header, [])).rejects.toThrow(`${file} already exists`);
  const failing = (function* (): Generator<Uint8Array> {
    yield Buffer.alloc(1_000_000);
    throw new Error('the replica is lost');
  })();
  await expect(writeBackup(file, header, failing, { replaces: true })).rejects.toThrow('the replica is lost');
  expect(readFileSync(file)).toEqual(before);
  expect(readdirSync(directory)).toEqual(['a.backup']);
  await writeBackup(file, header, [], { replaces: true });
  expect((await openBackup(file)).header.zxid).toBe(1);
});

test('round-trips chunks of any size', async () => {
  const chunks = [
    Buffer.alloc(3),
    Buffer.alloc(700_000, 'ab'),
    Buffer.from(Array.from({ length: 300_000 }, (_, n) => (n * n * 31) >> 7)),
    Buffer.alloc(10),
  ];
  const written = await writeBackup(file, headerOf({ zxid: 1, digest: '' }), chunks);
  expect(written).toEqual({ chunks: 3, bytes: 1_000_013, fileBytes: statSync(file).size });
  expect(Buffer.compare(await readAll(file), Buffer.concat(chunks))).toBe(0);
});
