import fs, { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openTailMarkerFile, TAIL_MARKER_CONTENT_BYTES_MAX, type FileTailMarker } from './tail-marker-file';

const directory = mkdtempSync(join(tmpdir(), 'grove-witness-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

let number = 0;
const newPath = (): string => join(directory, `witness-${(number += 1)}`);

const open = (path: string): Promise<FileTailMarker> =>
  new Promise((resolve, reject) =>
    openTailMarkerFile(path, (error, file) => (file === null ? reject(error ?? new Error('no file')) : resolve(file))),
  );
const read = (file: FileTailMarker): Promise<string | null> =>
  new Promise((resolve, reject) =>
    file.read((error, content) => (error === null ? resolve(content === null ? null : Buffer.from(content).toString()) : reject(error))),
  );
const write = (file: FileTailMarker, content: string, sync: boolean): Promise<void> =>
  new Promise((resolve, reject) => file.write(Buffer.from(content), sync, (error) => (error === null ? resolve() : reject(error))));
const close = (file: FileTailMarker): Promise<void> =>
  new Promise((resolve, reject) => file.close((error) => (error === null ? resolve() : reject(error))));

test('returns the newest content, whether or not it was synced', async () => {
  const path = newPath();
  let file = await open(path);
  expect(await read(file)).toBeNull();
  const writes = [
    write(file, 'one', true),
    write(file, 'two', false),
    write(file, 'three', false),
    write(file, 'four', true),
    write(file, 'five', false),
  ];
  await Promise.all([...writes, close(file)]);
  file = await open(path);
  expect(await read(file)).toBe('five');
  expect(readFileSync(path).length).toBe(8192);
  await close(file);
  await expect(write(file, 'late', true)).rejects.toThrow('closed');
});

test('S12 a write torn at any byte leaves the last synced content or a later one', async () => {
  const path = newPath();
  const file = await open(path);
  const contents: string[] = [];
  let synced = -1;
  let onDisk = readFileSync(path);
  for (let n = 0; n < 8; n++) {
    const before = readFileSync(path);
    const sync = n % 3 === 0;
    contents.push(`content ${n}`);
    await write(file, `content ${n}`, sync);
    const after = readFileSync(path);
    const first = after.findIndex((byte, at) => byte !== before[at]);
    for (let torn = first; torn < after.length; torn++) {
      if (after[torn] === before[torn]) continue;
      // Simulate a torn write, in which only the first bytes reach the disk. Test two cases: the earlier unsynced writes reached the disk,
      // and they did not.
      for (const base of [before, onDisk]) {
        const half = Buffer.from(base);
        after.copy(half, first, first, torn);
        const copy = newPath();
        writeFileSync(copy, half);
        const reopened = await open(copy);
        const found = contents.indexOf((await read(reopened)) ?? '');
        expect(found).toBeGreaterThanOrEqual(synced);
        await close(reopened);
        rmSync(copy);
      }
    }
    if (sync) [synced, onDisk] = [n, after];
  }
  await close(file);
});

test('S12 content written after a restart supersedes all earlier content', async () => {
  const path = newPath();
  for (let start = 0; start < 5; start++) {
    const file = await open(path);
    expect(await read(file)).toBe(start === 0 ? null : `content ${start - 1}`);
    // Write more often in the earlier runs. If a restart wrongly reset the write counter, the old content would then have the higher
    // counter and the test would fail.
    for (let n = start; n < 3; n++) await write(file, 'overwritten', true);
    await write(file, `content ${start}`, true);
    await close(file);
  }
});

test('S12 only synced writes wait for the disk', async () => {
  const file = await open(newPath());
  const waiting: (() => void)[] = [];
  const sync = jest.spyOn(fs, 'fdatasync').mockImplementation((_fd: number, done: (error: null) => void) => {
    waiting.push(() => done(null));
  });
  try {
    await write(file, 'unsynced', false);
    expect(waiting).toHaveLength(0);
    let isCompleted = false;
    const written = write(file, 'synced', true).then(() => (isCompleted = true));
    while (waiting.length === 0) await new Promise((resolve) => setImmediate(resolve));
    expect(isCompleted).toBe(false);
    waiting[0]?.();
    await written;
  } finally {
    sync.mockRestore();
  }
  await close(file);
});

test('accepts content up to the maximum size and rejects anything larger', async () => {
  const path = newPath();
  const file = await open(path);
  await write(file, 'x'.repeat(TAIL_MARKER_CONTENT_BYTES_MAX), true);
  expect(() => file.write(new Uint8Array(TAIL_MARKER_CONTENT_BYTES_MAX + 1), true, () => undefined)).toThrow('tail marker is too large');
  await close(file);
  const again = await open(path);
  expect((await read(again))?.length).toBe(TAIL_MARKER_CONTENT_BYTES_MAX);
  await close(again);
});

test('a file in another format has no content', async () => {
  const path = newPath();
  writeFileSync(path, 'x'.repeat(9000));
  const file = await open(path);
  expect(await read(file)).toBeNull();
  await close(file);
});

test('a missing directory is an error', async () => {
  await expect(open(join(directory, 'missing', 'witness'))).rejects.toThrow('ENOENT');
});
