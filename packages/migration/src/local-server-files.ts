import { open, readdir, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { isLogName, isServerFileName } from './files/file-names';
import { MigrationError } from './migration-error';
import type { ServerFile, ServerFiles } from './server-files';

export const VERSION_DIRECTORY = 'version-2';

export interface LocalDirectories {
  /** ZooKeeper's `dataDir`, or its `version-2` directory. */
  readonly dataDir: string;
  /** ZooKeeper's `dataLogDir`, or its `version-2` directory. Default: `dataDir`. */
  readonly dataLogDir?: string | undefined;
  /** Names the server in messages. Default: `dataDir`. */
  readonly label?: string | undefined;
}

/** Returns read-only access to a server's directories on this host. */
export async function localServerFiles({ dataDir, dataLogDir, label = dataDir }: LocalDirectories): Promise<ServerFiles> {
  const snapshots = await versionDirectoryOf(dataDir);
  const logs = dataLogDir === undefined ? snapshots : await versionDirectoryOf(dataLogDir);
  const home = basename(snapshots) === VERSION_DIRECTORY ? dirname(snapshots) : snapshots;
  const locate = (name: string): string => join(name === 'myid' ? home : isLogName(name) ? logs : snapshots, name);
  return {
    label,
    locate,
    async list(): Promise<ServerFile[]> {
      const names = new Set(['myid', ...(await readdir(snapshots)), ...(logs === snapshots ? [] : await readdir(logs))]);
      const files = [...names].filter(isServerFileName).map(async (name) => {
        const found = await nullIfMissing(stat(locate(name)));
        return found?.isFile() === true ? [{ name, bytes: found.size }] : [];
      });
      return (await Promise.all(files)).flat();
    },
    read: (name, offset, length) => readFilePart(locate(name), offset, length),
  };
}

async function versionDirectoryOf(directory: string): Promise<string> {
  for (const candidate of [resolve(directory, VERSION_DIRECTORY), resolve(directory)]) {
    if ((await nullIfMissing(stat(candidate)))?.isDirectory() === true) return candidate;
  }
  throw new MigrationError('no-data', `${directory} is not a directory. Give the dataDir or dataLogDir that zoo.cfg names.`);
}

async function readFilePart(path: string, offset: number, length: number): Promise<Uint8Array | null> {
  const file = await nullIfMissing(open(path, 'r'));
  if (file === null) return null;
  try {
    const bytes = Buffer.allocUnsafe(length);
    let filled = 0;
    while (filled < length) {
      const { bytesRead } = await file.read(bytes, filled, length - filled, offset + filled);
      if (bytesRead === 0) break;
      filled += bytesRead;
    }
    return bytes.subarray(0, filled);
  } finally {
    await file.close();
  }
}

export async function nullIfMissing<T>(operation: Promise<T>): Promise<T | null> {
  try {
    return await operation;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR') return null;
    throw error;
  }
}
