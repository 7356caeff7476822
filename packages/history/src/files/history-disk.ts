import { mkdir, open, readdir, rename, rm, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';

export interface ReadableFile {
  size(): Promise<number>;
  /** Fills the start of `bytes`, and returns the number of bytes read, which is 0 only at the end of the file. */
  read(bytes: Uint8Array, position: number): Promise<number>;
  /** Makes the content durable, but not the name. */
  sync(): Promise<void>;
  close(): Promise<void>;
}

export interface WritableFile extends Pick<ReadableFile, 'sync' | 'close'> {
  append(bytes: Uint8Array): Promise<void>;
}

/** The history directory. All file access goes through this interface, so that the simulator can replace it. */
export interface HistoryDisk {
  /** A missing directory counts as empty. */
  list(): Promise<string[]>;
  /** Returns null if the file does not exist. */
  open(name: string): Promise<ReadableFile | null>;
  /** Creates an empty file, and the directory if it is missing. An existing file is truncated. */
  create(name: string): Promise<WritableFile>;
  rename(name: string, newName: string): Promise<void>;
  /** Succeeds if the file does not exist. */
  remove(name: string): Promise<void>;
  /** Makes earlier creations, renames and removals durable. */
  syncNames(): Promise<void>;
}

/** Accepts the path of a directory in the local file system in place of a disk. */
export function diskOf(directory: string | HistoryDisk): HistoryDisk {
  if (typeof directory !== 'string') return directory;
  const openForReading = (path: string): Promise<FileHandle | null> => open(path, 'r').catch(nullIfMissing);
  return {
    list: async () => (await readdir(directory).catch(nullIfMissing)) ?? [],
    async open(name) {
      const handle = await openForReading(join(directory, name));
      return handle === null ? null : fileOf(handle);
    },
    async create(name) {
      // Restrict access, because znodes may contain secrets.
      await mkdir(directory, { recursive: true, mode: 0o700 });
      return fileOf(await open(join(directory, name), 'w', 0o600));
    },
    rename: (name, newName) => rename(join(directory, name), join(directory, newName)),
    remove: (name) => rm(join(directory, name), { force: true }),
    async syncNames() {
      // Windows cannot sync a directory.
      const handle = process.platform === 'win32' ? null : await openForReading(directory);
      try {
        await handle?.sync();
      } finally {
        await handle?.close();
      }
    },
  };
}

function fileOf(handle: FileHandle): ReadableFile & WritableFile {
  return {
    size: async () => (await handle.stat()).size,
    read: async (bytes, position) => (await handle.read(bytes, 0, bytes.length, position)).bytesRead,
    async append(bytes) {
      for (let written = 0; written < bytes.length;) written += (await handle.write(bytes, written)).bytesWritten;
    },
    sync: () => handle.datasync(),
    close: () => handle.close(),
  };
}

function nullIfMissing(error: unknown): null {
  if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
  throw error;
}
