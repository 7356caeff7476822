import { randomBytes } from 'node:crypto';
import { lstat, open, readlink, realpath, rename, rm, stat, type FileHandle } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { BackupError } from './backup-error';

/** Suffix of a file that is still being written. */
export const PART_SUFFIX = '.part';
const OWNER_ONLY_MODE = 0o600;

/** A file that is written under a temporary name, and renamed once it is complete and synced. */
export class AtomicFile {
  private constructor(
    private readonly path: string,
    private readonly partPath: string,
    private readonly handle: FileHandle,
    private readonly replaces: boolean,
  ) {}

  /**
   * Starts writing a file. Throws a BackupError if the file already exists, unless `replaces` is true. If `name` is a symbolic link, the
   * link is kept and its target is written.
   */
  static async begin(name: string, replaces: boolean): Promise<AtomicFile> {
    if (!replaces) await refuseExisting(name);
    const path = await resolveRegularFile(name);
    const partPath = `${path}.${randomBytes(4).toString('hex')}${PART_SUFFIX}`;
    return new AtomicFile(path, partPath, await open(partPath, 'wx', OWNER_ONLY_MODE), replaces);
  }

  async write(piece: Uint8Array): Promise<void> {
    await this.handle.writeFile(piece);
  }

  async finish(): Promise<void> {
    await this.handle.sync();
    await this.handle.close();
    if (!this.replaces) await refuseExisting(this.path);
    await rename(this.partPath, this.path);
    await syncDirectory(dirname(this.path));
  }

  async discard(): Promise<void> {
    await this.handle.close().catch(() => undefined);
    await rm(this.partPath, { force: true });
  }
}

/** Follows symbolic links, including one whose target does not exist yet. Throws if the target exists but is not a regular file. */
async function resolveRegularFile(path: string): Promise<string> {
  // If the symbolic links form a cycle, `stat` fails with ELOOP, so the recursion below always ends.
  const found = await stat(path).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  });
  if (found?.isFile() === false) throw new BackupError(path, 'is not a regular file');
  const target = await readlink(path).catch(() => null);
  return target === null ? path : resolveRegularFile(resolve(await realpath(dirname(path)), target));
}

async function refuseExisting(path: string): Promise<void> {
  const exists = await lstat(path).then(
    () => true,
    () => false,
  );
  if (exists) throw new BackupError(path, 'already exists');
}

/** Syncs a directory so that a rename inside it is durable. Throws only storage errors, because some platforms cannot sync a directory. */
async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path, 'r').catch(() => null);
  try {
    await directory?.sync();
  } catch (error) {
    if (['EIO', 'ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  } finally {
    await directory?.close();
  }
}
