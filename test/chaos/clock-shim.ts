import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';

const SOURCE = join(repositoryRoot, 'test', 'chaos', 'clock-shim.c');
const LIBRARY = join(repositoryRoot, '.grove', 'test', 'clock-shim.so');

/** Compiles the library that shifts a replica's wall clock. Returns its path, or null if it cannot be built on this machine. */
export function buildClockShim(): string | null {
  if (process.platform !== 'linux') return null;
  mkdirSync(dirname(LIBRARY), { recursive: true });
  // Build under a temporary name, so that a concurrent run never loads a partly written file.
  const temporaryFile = `${LIBRARY}.${process.pid}`;
  if (spawnSync('cc', ['-shared', '-fPIC', '-O2', '-Wall', '-Werror', '-o', temporaryFile, SOURCE]).status !== 0) return null;
  renameSync(temporaryFile, LIBRARY);
  return LIBRARY;
}

export function clockFile(dataDir: string): string {
  return `${dataDir}.clock`;
}

/**
 * Sets the offset of a replica's wall clock. The file is overwritten in place: the replica has it memory-mapped and would get SIGBUS if it
 * read the time while the file was truncated.
 */
export function moveClock(dataDir: string, offsetMs: number): void {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64LE(BigInt(Math.round(offsetMs)) * 1_000_000n);
  const file = clockFile(dataDir);
  writeFileSync(file, bytes, { flag: existsSync(file) ? 'r+' : 'w' });
}
