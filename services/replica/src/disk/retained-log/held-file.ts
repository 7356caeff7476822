import { closeSync, createReadStream, createWriteStream, fstatSync, linkSync, openSync, statSync } from 'node:fs';
import { open, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { BlockFile } from './block-file';
import { retainedName, unlessMissing, type IndexRange } from './log-files';

const COPY_BUFFER_BYTES = 1024 * 1024;

/**
 * A file of the live log whose content survives its deletion. It is held by a hard link or, if the file system has none, by a descriptor
 * from which it is copied once it is complete.
 */
export class HeldFile {
  constructor(
    private readonly directory: string,
    readonly id: string,
    private fd: number | null = null,
  ) {}

  /** Holds `source` for the retained log in `directory`. Returns null if `source` no longer exists. */
  static hold(source: string, directory: string, id: string): HeldFile | null {
    const fd = unlessMissing(() => openSync(source, 'r'));
    if (fd === null) return null;
    if (!link(source, fd, join(directory, id))) return new HeldFile(directory, id, fd);
    closeSync(fd);
    return new HeldFile(directory, id);
  }

  get isLinked(): boolean {
    return this.fd === null;
  }

  /** Makes the complete file durable under its final name, and returns its index range. Deletes it and returns null if it has no blocks. */
  async finish(): Promise<IndexRange | null> {
    const path = join(this.directory, this.id);
    await this.copyTo(path);
    const range = rangeOf(path);
    if (range === null) {
      await rm(path, { force: true });
      return null;
    }
    await sync(path);
    await rename(path, join(this.directory, retainedName({ id: this.id, range })));
    await sync(this.directory);
    return range;
  }

  release(): void {
    if (this.fd !== null) closeSync(this.fd);
    this.fd = null;
  }

  private async copyTo(path: string): Promise<void> {
    const { fd } = this;
    if (fd === null) return;
    // Never write through an existing name, which could be a link to a live file.
    await rm(path, { force: true });
    this.fd = null;
    const source = createReadStream('', { fd, start: 0, highWaterMark: COPY_BUFFER_BYTES });
    await pipeline(source, createWriteStream(path, { flags: 'wx', mode: 0o600 }));
  }
}

/** Returns true if `target` is now a hard link to the open file. */
function link(source: string, fd: number, target: string): boolean {
  try {
    linkSync(source, target);
    return true;
  } catch {
    const existing = unlessMissing(() => statSync(target, { bigint: true }));
    const expected = fstatSync(fd, { bigint: true });
    return existing?.ino === expected.ino && existing.dev === expected.dev;
  }
}

function rangeOf(path: string): IndexRange | null {
  const file = BlockFile.open(path);
  try {
    return file.range();
  } finally {
    file.close();
  }
}

export async function sync(path: string): Promise<void> {
  await using file = await open(path, 'r');
  await file.sync();
}
