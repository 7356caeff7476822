import { mkdir, open, readFile, stat, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { WriterOptions } from './writer-options';

/** An empty file in the backup directory. */
const MARKER = '.grove-backup';
/** A file in the data directory, with the path of the backup directory in which this replica has seen the marker. */
const RECORD = 'backup-directory';
const RECORD_RETRY_MS = 2_000;

/** Returns null if the path does not exist. */
async function deviceOf(path: string): Promise<number | null> {
  try {
    return (await stat(path)).dev;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}

/**
 * Keeps a replica from writing its backup into an empty mount point. A directory that has had the marker must still have it. Before that,
 * only fstab can tell that a file system is missing.
 */
export class MountCheck {
  private hasSeenMarker = false;
  private isRecorded = false;

  constructor(
    private readonly root: string,
    private readonly writer: Pick<WriterOptions, 'dataDir' | 'warn'>,
    private readonly fstab = '/etc/fstab',
  ) {}

  /** Throws if the directory is not mounted. Creates the directory on its first use. */
  async verify(): Promise<void> {
    const marker = join(this.root, MARKER);
    if ((await deviceOf(marker)) === null) {
      if (this.hasSeenMarker || (await this.recordedRoot()) === this.root)
        throw new Error(`the backup directory is not mounted, or was replaced; mount it, or confirm a new directory by creating ${marker}`);
      await this.assertMountedAsInFstab();
      if ((await mkdir(this.root, { recursive: true })) !== undefined)
        this.writer.warn('created the backup directory, which did not exist; check that its file system is mounted', { url: this.root });
      await (await open(marker, 'a', 0o600)).close();
    }
    this.hasSeenMarker = true;
  }

  /** Records the directory as soon as it and the data directory exist, so that a follower knows it before it becomes the leader. */
  async recordInBackground(): Promise<void> {
    // The leader reports failures when it writes.
    while (!this.isRecorded) await this.record().catch(() => pause(RECORD_RETRY_MS, undefined, { ref: false }));
  }

  private async record(): Promise<void> {
    const { root, writer } = this;
    await this.verify();
    if ((await this.recordedRoot()) !== root) await writeFile(join(writer.dataDir, RECORD), root, { flush: true });
    if ((await deviceOf(root)) === (await deviceOf(writer.dataDir)))
      writer.warn('the backup directory is on the file system of the data directory; mount another one there', { url: root });
    this.isRecorded = true;
  }

  private recordedRoot(): Promise<string | null> {
    return readFile(join(this.writer.dataDir, RECORD), 'utf8').catch(() => null);
  }

  private async assertMountedAsInFstab(): Promise<void> {
    for (const line of (await readFile(this.fstab, 'utf8').catch(() => '')).split('\n')) {
      const [source = '', target = '', , options = ''] = line.trim().split(/\s+/);
      const point = resolve(target.replaceAll('\\040', ' '));
      // A bind mount can have the device of its parent directory.
      if (source.startsWith('#') || !target.startsWith('/') || /\br?bind\b/.test(options) || !`${this.root}/`.startsWith(`${point}/`))
        continue;
      const device = await deviceOf(point);
      if (device === null || device === (await deviceOf(dirname(point))))
        throw new Error(`${point} is listed in ${this.fstab}, but is not mounted; mount it`);
    }
  }
}
