import { copyFileSync, existsSync, linkSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { syncPath } from './sync-directory';

const MARKER = 'DIVERGED';
const STAGING = 'diverged.partial';
const NAME = /^diverged-(\d+)$/;
/** Older copies are deleted, so that a replica that keeps diverging does not fill its disk. */
const COPIES_KEPT = 2;
/** RocksDB never changes its tables, nor a write-ahead log of an earlier process. */
const IMMUTABLE = /\.(sst|log)$/;

/** Asks the next start to set the data aside. The stores cannot be copied while they are open. */
export function markDiverged(dataDir: string, reason: string): void {
  writeFileSync(join(dataDir, MARKER), `${reason}\n`, { flush: true });
  syncPath(dataDir);
}

/**
 * If the last process diverged, copies the stores to `diverged-N`, which `grove-replica recover --from` can read, and moves the history
 * there. Returns that directory, or null. Must be called before the stores are opened. After a crash, it starts again or continues.
 */
export function setDivergedDataAside(dataDir: string): string | null {
  const staging = join(dataDir, STAGING);
  const marker = join(dataDir, MARKER);
  if (existsSync(marker)) {
    for (const name of ['log', 'snapshots', 'journal', 'witness']) rmSync(join(staging, name), { recursive: true, force: true });
    copy(dataDir, staging, ['log', 'snapshots', 'journal', 'witness']);
    const history = join(dataDir, 'history');
    if (existsSync(history) && !existsSync(join(staging, 'history'))) renameSync(history, join(staging, 'history'));
    renameSync(marker, join(staging, 'REASON'));
    syncPath(staging);
  }
  if (!existsSync(staging)) return null;
  const numbers = readdirSync(dataDir).flatMap((name) => NAME.exec(name)?.slice(1).map(Number) ?? []);
  const number = Math.max(0, ...numbers) + 1;
  const directory = join(dataDir, `diverged-${number}`);
  renameSync(staging, directory);
  syncPath(dataDir);
  for (const old of numbers) if (old <= number - COPIES_KEPT) rmSync(join(dataDir, `diverged-${old}`), { recursive: true, force: true });
  return directory;
}

/** Copies the entries of a directory durably, with hard links where possible. */
function copy(from: string, to: string, only?: readonly string[]): void {
  mkdirSync(to, { recursive: true, mode: 0o700 });
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    if (only?.includes(entry.name) === false) continue;
    const [source, target] = [join(from, entry.name), join(to, entry.name)];
    if (entry.isDirectory()) {
      copy(source, target);
      continue;
    }
    if (!IMMUTABLE.test(entry.name) || !link(source, target)) copyFileSync(source, target);
    syncPath(target);
  }
  syncPath(to);
}

/** Returns false if the file system has no hard links. */
function link(source: string, target: string): boolean {
  try {
    linkSync(source, target);
    return true;
  } catch {
    return false;
  }
}
