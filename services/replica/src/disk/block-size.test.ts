import { spawnSync } from 'node:child_process';
import { statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { blockBytes } from './block-size';

const FUSE = 0x65735546;
const NFS = 0x6969;
const MIB = 2 ** 20;
const withStat = process.platform === 'linux' && spawnSync('stat', ['-f', '.']).status === 0 ? test : test.skip;

withStat('asks stat(1) if Node reports only a large I/O size (needs Linux and stat)', () => {
  // `blockBytes` must ignore the fake `bsize` and return the fragment size that stat(1) reports. On a local file system, the fragment size
  // equals the real `bsize`, so that is the expected value.
  expect(blockBytes(tmpdir(), { type: NFS, bsize: 4 * MIB })).toBe(statfsSync(tmpdir()).bsize);
});

withStat.each([
  ['4 KiB on FUSE', FUSE, 4_096],
  ['the I/O size elsewhere', NFS, MIB],
])('assumes %s if stat(1) fails', (_name, type, expected) => {
  expect(blockBytes(join(tmpdir(), `grove-missing-${type}`), { type, bsize: MIB })).toBe(expected);
});
