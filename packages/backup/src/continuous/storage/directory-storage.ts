import { createReadStream } from 'node:fs';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { AtomicFile } from '../../index';
import { MissingObjectError, type ObjectBody, type ObjectStorage } from './object-storage';

const isMissing = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === 'ENOENT';

/** Stores each object as a file that only its owner can read. */
export class DirectoryStorage implements ObjectStorage {
  /** `verifyRoot` runs before each listing and around each write, and throws if the directory must not be used. */
  constructor(
    private readonly root: string,
    private readonly verifyRoot: () => Promise<void> = () => Promise.resolve(),
  ) {}

  urlOf(key: string): string {
    return join(this.root, key);
  }

  async *list(directory: string, after = ''): AsyncGenerator<string> {
    await this.verifyRoot();
    const names = await readdir(this.urlOf(directory)).catch((error: unknown) => {
      if (isMissing(error)) return [];
      throw error;
    });
    yield* names.filter((name) => name > after).sort();
  }

  async put(key: string, body: ObjectBody): Promise<void> {
    await this.verifyRoot();
    await mkdir(dirname(this.urlOf(key)), { recursive: true });
    const file = await AtomicFile.begin(this.urlOf(key), true);
    try {
      for await (const piece of body instanceof Uint8Array ? [body] : body) await file.write(piece);
      await file.finish();
    } catch (error) {
      await file.discard();
      throw error;
    }
    // If the directory was unmounted after the first check, the object went into the mount point.
    await this.verifyRoot();
  }

  async *get(key: string): AsyncGenerator<Uint8Array> {
    try {
      yield* createReadStream(this.urlOf(key)) as AsyncIterable<Uint8Array>;
    } catch (error) {
      throw isMissing(error) ? new MissingObjectError(this.urlOf(key)) : error;
    }
  }

  delete(key: string): Promise<void> {
    return rm(this.urlOf(key), { force: true });
  }

  close(): void {
    // No file stays open between requests.
  }
}
