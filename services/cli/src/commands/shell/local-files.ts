import { readdir } from 'node:fs/promises';
import type { Completer } from './completer';

/** Completes local files and directories. Hidden entries are offered only after a dot is typed. */
export const localFiles: Completer = async (beginning) => {
  const directory = beginning.slice(0, beginning.lastIndexOf('/') + 1);
  const name = beginning.slice(directory.length);
  const entries = await readdir(directory === '' ? '.' : directory, { withFileTypes: true }).catch(() => []);
  return entries
    .filter((entry) => entry.name.startsWith(name) && (name !== '' || !entry.name.startsWith('.')))
    .map((entry) => `${directory}${entry.name}${entry.isDirectory() ? '/' : ''}`);
};
