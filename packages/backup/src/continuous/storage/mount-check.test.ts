import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DirectoryStorage } from './directory-storage';
import { MountCheck } from './mount-check';

const DATA = Buffer.from('data');

let dataDir: string;
let mountPoint: string;
let fstab: string;
let warnings: string[];

beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'grove-mount-'));
  mountPoint = join(dataDir, 'my mount');
  fstab = join(dataDir, 'fstab');
  warnings = [];
  mkdirSync(mountPoint);
});

afterEach(() => rmSync(dataDir, { recursive: true }));

async function start(root: string, isRecording = false): Promise<DirectoryStorage> {
  const check = new MountCheck(root, { dataDir, warn: (message) => void warnings.push(message) }, fstab);
  if (isRecording) await check.recordInBackground();
  return new DirectoryStorage(root, () => check.verify());
}

test.each(['', 'a/b'])('nothing is written to %j in a mount point after it is unmounted, also after a restart', async (subdirectory) => {
  const root = join(mountPoint, subdirectory);
  const running = await start(root, true);
  renameSync(mountPoint, `${mountPoint}.away`);
  mkdirSync(mountPoint);
  for (const storage of [running, await start(root)]) {
    await expect(storage.put('t/a', DATA)).rejects.toThrow('is not mounted');
    await expect(Array.fromAsync(storage.list('t/'))).rejects.toThrow(`by creating ${join(root, '.grove-backup')}`);
  }
  expect(readdirSync(mountPoint)).toEqual([]);
  renameSync(`${mountPoint}.away`, mountPoint);
  await running.put('t/a', DATA);
  expect(readdirSync(join(root, 't'))).toEqual(['a']);
});

test('a directory that is used for the first time is created, with warnings', async () => {
  await start(mountPoint, true);
  warnings = [];
  await (await start(join(mountPoint, 'other'), true)).put('t/a', DATA);
  expect(warnings).toEqual([expect.stringContaining('created the backup directory'), expect.stringContaining('file system of the data')]);
});

test.each([
  ['server:/export POINT nfs defaults 0 0', false],
  ['#server:/export POINT nfs defaults 0 0', true],
  ['server:/export POINT2 nfs defaults 0 0', true],
  ['/srv/backup POINT none bind 0 0', true],
  ['/dev/sda1 / ext4 defaults 0 1\n/swapfile none swap sw 0 0', true],
])('with %j in fstab, an empty mount point is used: %s', async (line, isUsed) => {
  writeFileSync(fstab, line.replace('POINT', mountPoint.replaceAll(' ', '\\040')));
  const written = (await start(join(mountPoint, 'grove'))).put('t/a', DATA);
  expect(await written.catch(String)).toEqual(isUsed ? undefined : expect.stringContaining(`${mountPoint} is listed in ${fstab}`));
  expect(existsSync(join(mountPoint, 'grove'))).toBe(isUsed);
});
