import { chownSync, existsSync, lchownSync, mkdirSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { syncDirectory } from '../disk/sync-directory';

/**
 * The stores in a data directory. The tail marker (`witness`) is moved out last and moved in first. If the move is interrupted, its
 * presence prevents the replica from bootstrapping a new cluster.
 */
const STORE_NAMES = ['log', 'snapshots', 'journal', 'witness'] as const;

/** Lists the stores in a data directory, including those set aside as corrupted, with the tail marker last. */
export function listStores(folder: string): readonly string[] {
  if (!existsSync(folder)) return [];
  const names = readdirSync(folder).filter((name) => STORE_NAMES.some((part) => name === part || name.startsWith(`${part}.`)));
  return names.sort((a, b) => Number(a === 'witness') - Number(b === 'witness'));
}

/**
 * A staging directory for recovered data, whose content replaces the current stores once it is complete. It is inside the data directory,
 * because that may be a mount point whose parent is not writable.
 */
export class StagingDirectory {
  readonly folder: string;

  constructor(private readonly dataDir: string) {
    this.folder = join(dataDir, 'recovering');
    mkdirSync(dataDir, { recursive: true, mode: 0o700 });
    this.discard();
  }

  discard(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Moves the staged stores into place. Returns the directory that now holds the previous stores, or null if there were none. */
  async install(): Promise<string | null> {
    const { dataDir, folder } = this;
    const { uid, gid } = statSync(dataDir);
    // If running as root, give the files to the data directory's owner so that the replica can open them.
    if (process.getuid?.() === 0) chownAll(folder, uid, gid);
    const before = listStores(dataDir);
    const kept = join(dataDir, `before-recovery-${new Date().toISOString().replaceAll(/[:.]/g, '-')}`);
    if (before.length > 0) {
      mkdirSync(kept, { mode: 0o700 });
      if (process.getuid?.() === 0) chownSync(kept, uid, gid);
    }
    for (const name of before) renameSync(join(dataDir, name), join(kept, name));
    for (const name of [...listStores(folder)].reverse()) renameSync(join(folder, name), join(dataDir, name));
    this.discard();
    await new Promise<void>((done, fail) => {
      syncDirectory(dataDir, (error) => {
        if (error === null) done();
        else fail(error);
      });
    });
    return before.length > 0 ? kept : null;
  }
}

function chownAll(folder: string, uid: number, gid: number): void {
  lchownSync(folder, uid, gid);
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true }))
    lchownSync(join(entry.parentPath, entry.name), uid, gid);
}
