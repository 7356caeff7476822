import { readFileSync, readdirSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** Returns the number of open file descriptors and their limit, or null if /proc does not provide them. */
export function fileDescriptors(): { readonly open: number; readonly max: number } | null {
  try {
    const max = /^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'latin1'))?.[1];
    // Exclude the descriptor used to read the directory.
    return max === undefined ? null : { open: readdirSync('/proc/self/fd').length - 1, max: Number(max) };
  } catch {
    return null;
  }
}

/** Returns the total size of the files in a directory tree. Files deleted during the scan count as 0. */
export async function directoryBytes(directory: string): Promise<number> {
  const entries = await readdir(directory, { withFileTypes: true }).catch(() => []);
  const sizes = entries.map(async (entry) => {
    const path = join(directory, entry.name);
    return entry.isDirectory()
      ? directoryBytes(path)
      : stat(path).then(
          ({ size }) => size,
          () => 0,
        );
  });
  return (await Promise.all(sizes)).reduce((sum, size) => sum + size, 0);
}
