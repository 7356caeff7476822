import { spawnSync } from 'node:child_process';

const PAGE_BYTES = 4_096;
const FUSE_TYPE = 0x65735546;
const known = new Map<string, number>();

/**
 * Returns the size in bytes of the blocks that statfs counts. On Linux this is `frsize` (the fragment size), whereas `bsize` is only the
 * preferred I/O size (1 MiB on virtiofs). Node.js 20 does not report `frsize`, so this function gets it by running stat(1), once per
 * directory.
 */
export function blockBytes(directory: string, stats: { readonly type: number; readonly bsize: number; readonly frsize?: number }): number {
  if (stats.frsize !== undefined && stats.frsize > 0) return stats.frsize;
  if (process.platform !== 'linux' || stats.bsize <= PAGE_BYTES) return stats.bsize;
  let bytes = known.get(directory);
  if (bytes === undefined) {
    const reported = Number(spawnSync('stat', ['-f', '-c', '%S', '--', directory], { encoding: 'utf8', timeout: 2_000 }).stdout);
    bytes = reported > 0 ? reported : stats.type === FUSE_TYPE ? PAGE_BYTES : stats.bsize;
    known.set(directory, bytes);
  }
  return bytes;
}
