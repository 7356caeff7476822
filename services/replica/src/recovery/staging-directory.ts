import { chownSync, existsSync, lchownSync, mkdirSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { syncDirectory } from '../disk/sync-directory';

/**
 * Names of the stores in a data directory. When the stores are replaced, the old tail marker (the `witness` file, which records the end of
 * the log) is moved out last and the new one is moved in first. If the replacement is interrupted, the tail marker's presence prevents the
 * replica from bootstrapping a new cluster.
 */
const STORE_NAMES = ['log', 'snapshots', 'journal', 'witness'] as const;
const STAGING_NAME = 'recovering';
const KEPT_PREFIX = 'before-recovery-';

/** Lists the stores in a data directory, including those set aside as corrupted. The tail marker file (`witness`) is listed last. */
export function listStores(directory: string): readonly string[] {
  if (!existsSync(directory)) return [];
  const names = readdirSync(directory).filter((name) => STORE_NAMES.some((part) => name === part || name.startsWith(`${part}.`)));
  return names.sort((a, b) => Number(a === 'witness') - Number(b === 'witness'));
}

/** Lists the data directory and the directories that earlier recoveries have set aside in it, if they have a log. */
export function listStates(dataDir: string): readonly string[] {
  if (!existsSync(dataDir)) return [];
  const kept = readdirSync(dataDir).filter((name) => name.startsWith(KEPT_PREFIX));
  return [dataDir, ...kept.map((name) => join(dataDir, name))].filter((directory) => existsSync(join(directory, 'log')));
}

export function discardStagedData(dataDir: string): void {
  // RocksDB's threads may still be creating files.
  rmSync(join(dataDir, STAGING_NAME), { recursive: true, force: true, maxRetries: 3 });
}

/**
 * A staging directory for recovered data. Once the recovered data is complete, it replaces the current stores. The staging directory is
 * inside the data directory, because the data directory may be a mount point whose parent is not writable.
 */
export class StagingDirectory {
  readonly directory: string;

  constructor(private readonly dataDir: string) {
    this.directory = join(dataDir, STAGING_NAME);
    mkdirSync(dataDir, { recursive: true, mode: 0o700 });
    this.discard();
  }

  discard(): void {
    discardStagedData(this.dataDir);
  }

  /** Moves the staged stores into place. Returns the directory that now holds the previous stores, or null if there were none. */
  async install(): Promise<string | null> {
    const { dataDir, directory } = this;
    const { uid, gid } = statSync(dataDir);
    // If running as root, give the files to the data directory's owner so that the replica can open them.
    if (process.getuid?.() === 0) chownAll(directory, uid, gid);
    const before = listStores(dataDir);
    const kept = join(dataDir, `${KEPT_PREFIX}${new Date().toISOString().replaceAll(/[:.]/g, '-')}`);
    if (before.length > 0) {
      mkdirSync(kept, { mode: 0o700 });
      if (process.getuid?.() === 0) chownSync(kept, uid, gid);
    }
    for (const name of before) renameSync(join(dataDir, name), join(kept, name));
    for (const name of listStores(directory).toReversed()) renameSync(join(directory, name), join(dataDir, name));
    this.discard();
    await promisify(syncDirectory)(dataDir);
    return before.length > 0 ? kept : null;
  }
}

function chownAll(directory: string, uid: number, gid: number): void {
  lchownSync(directory, uid, gid);
  for (const entry of readdirSync(directory, { recursive: true, withFileTypes: true }))
    lchownSync(join(entry.parentPath, entry.name), uid, gid);
}
