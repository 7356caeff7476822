import { readdir, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { isVersionControl } from './scan-directory';

/**
 * Lists the entries of an existing directory that an export does not write, without their contents. Version control data is omitted,
 * because an import skips it. `folders` and `files` are relative paths such as `/a/b`.
 */
export async function surplusFiles(directory: string, folders: ReadonlySet<string>, files: ReadonlySet<string>): Promise<string[]> {
  const root = await realpath(directory);
  const surplus: string[] = [];
  const visit = async (folder: string): Promise<void> => {
    for (const name of await readdir(join(root, folder))) {
      const path = `${folder}/${name}`;
      if (folders.has(path)) await visit(path);
      else if (!files.has(path) && !(await isVersionControl(name, join(root, path), root))) surplus.push(join(directory, path));
    }
  };
  await visit('');
  return surplus.sort();
}
