import { spawnSync } from 'node:child_process';
import {
  appendFileSync,
  closeSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { repositoryRoot } from './repository';

const SOURCE = join(repositoryRoot, 'test', 'integration', 'fsync-shim', 'fsync-shim.c');
const LIBRARY = join(repositoryRoot, '.grove', 'test', 'fsync-shim.so');

/** The files used by the preloaded library (fsync-shim.c). Their paths are passed in the replica's environment. */
export interface ShimFiles {
  readonly record: string;
  readonly fault: string;
}

/**
 * Compiles the fsync shim library and returns its path. If it cannot be compiled on this machine, prints the reason to stderr and returns
 * null.
 */
export function buildShim(): string | null {
  if (process.platform !== 'linux') return reportSkipped('Linux is required');
  mkdirSync(dirname(LIBRARY), { recursive: true });
  // Build under a temporary name and then rename. Otherwise a replica in a concurrent test run could find a partially written library,
  // which the loader would silently ignore.
  const temporary = `${LIBRARY}.${process.pid}`;
  const built = spawnSync('cc', ['-shared', '-fPIC', '-O2', '-Wall', '-Werror', '-o', temporary, SOURCE], { encoding: 'utf8' });
  if (built.status !== 0) return reportSkipped(`the C compiler is missing or failed: ${built.error?.message ?? built.stderr}`);
  renameSync(temporary, LIBRARY);
  return LIBRARY;
}

function reportSkipped(reason: string): null {
  process.stderr.write(`skipping the power loss and disk failure tests: ${reason}\n`);
  return null;
}

/** Returns the paths of a replica's two shim files: the record of its syncs, and the file that selects the fault to inject. */
export function shimFiles(dataDir: string): ShimFiles {
  return { record: `${dataDir}.synced`, fault: `${dataDir}.fault` };
}

/** Returns the environment variables that preload the fsync shim library into a replica. */
export function shimEnvironment(library: string, { record, fault }: ShimFiles): Record<string, string> {
  return { LD_PRELOAD: library, GROVE_SHIM_RECORD: record, GROVE_SHIM_FAULT: fault };
}

/**
 * Injects a disk fault until `clearFault` is called.
 * - `eio`: every sync fails with EIO.
 * - `hang`: every sync hangs.
 * - `skip`: every sync reports success without syncing.
 * - `nospace`: every write fails with ENOSPC.
 * - `tables`: writes to RocksDB table files fail with EIO.
 *
 * An O_DSYNC write counts as a sync.
 */
export function setFault({ fault }: ShimFiles, kind: 'eio' | 'hang' | 'skip' | 'nospace' | 'tables'): void {
  writeFileSync(fault, kind[0] ?? '');
}

/** Makes every sync take `ms` longer, until `clearFault` is called. With `Infinity`, syncs hang. */
export function delaySyncs(files: ShimFiles, ms: number): void {
  if (ms === Infinity) setFault(files, 'hang');
  else writeFileSync(files.fault, `d${ms}`);
}

export function clearFault({ fault }: ShimFiles): void {
  rmSync(fault, { force: true });
}

/**
 * Clears the shim's record of synced files. Call this after deleting all files of a stopped replica, because the record identifies files by
 * inode and the inodes will be reused.
 */
export function forgetSynced({ record }: ShimFiles): void {
  writeFileSync(record, '');
}

/**
 * Removes a file of a stopped replica and notes the removal in the shim's record of synced files. The record identifies files by inode, and
 * the inode will be reused.
 */
export function removeFile({ record }: ShimFiles, file: string): void {
  const { dev, ino } = statSync(file);
  appendFileSync(record, `${dev} ${ino} -1\n`);
  rmSync(file);
}

/** A file's length at its last sync, and the ranges overwritten since then, oldest first. */
interface SyncedState {
  length: number;
  overwritten: { readonly offset: number; readonly bytes: Buffer }[];
}

/**
 * Simulates a power loss in the data directory of a killed replica: truncates every file to its length at the last sync and undoes later
 * overwrites. Returns the number of bytes lost.
 */
export function losePower(dataDir: string, { record }: ShimFiles): number {
  const safe = readSyncedStates(record);
  let lost = 0;
  for (const file of filesIn(dataDir)) {
    const { dev, ino, size } = statSync(file);
    const { length, overwritten } = safe.get(`${dev} ${ino}`) ?? { length: 0, overwritten: [] };
    lost += undoOverwrites(file, overwritten);
    if (length >= size) continue;
    truncateSync(file, length);
    lost += size - length;
  }
  return lost;
}

/**
 * Restores the bytes that unsynced writes overwrote, and returns the number of bytes restored. The writes are undone newest first, so that
 * the oldest saved bytes, which are the synced contents, end up in the file.
 */
function undoOverwrites(file: string, overwritten: SyncedState['overwritten']): number {
  if (overwritten.length === 0) return 0;
  const descriptor = openSync(file, 'r+');
  let count = 0;
  for (const { offset, bytes } of overwritten.toReversed()) count += writeSync(descriptor, bytes, 0, bytes.length, offset);
  closeSync(descriptor);
  return count;
}

function readSyncedStates(record: string): Map<string, SyncedState> {
  const safe = new Map<string, SyncedState>();
  for (const line of readFileSync(record, 'utf8').split('\n')) {
    const [device, inode, number, bytes] = line.split(' ');
    if (device === undefined || inode === undefined || number === undefined) continue;
    const file = `${device} ${inode}`;
    if (bytes !== undefined) {
      const part = safe.get(file) ?? { length: 0, overwritten: [] };
      if (bytes.startsWith('+')) noteSynced(part, Number(number), Number(number) + Number(bytes));
      else part.overwritten.push({ offset: Number(number), bytes: Buffer.from(bytes, 'hex') });
      safe.set(file, part);
    } else if (Number(number) < 0) safe.delete(file);
    else safe.set(file, { length: Number(number), overwritten: [] });
  }
  return safe;
}

/**
 * Records a synchronous write. The byte range that it wrote is now durable, so a simulated power loss must not undo earlier overwrites
 * within that range.
 */
function noteSynced(part: SyncedState, from: number, to: number): void {
  part.length = Math.max(part.length, to);
  part.overwritten = part.overwritten
    .flatMap(({ offset, bytes }) => [
      { offset, bytes: bytes.subarray(0, Math.max(0, from - offset)) },
      { offset: Math.max(offset, to), bytes: bytes.subarray(Math.max(0, to - offset)) },
    ])
    .filter(({ bytes }) => bytes.length > 0);
}

function filesIn(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    return entry.isDirectory() ? filesIn(path) : entry.isFile() ? [path] : [];
  });
}
