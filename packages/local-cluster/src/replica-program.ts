import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { StartError } from './start-error';

/**
 * Directories in which to look for the replica program, relative to this file. The first three paths apply to the installed package, and
 * the last path applies to a checkout of the repository.
 */
const candidates = ['replica', '../replica', '../../replica', '../../../services/replica'];

/** Returns the path of the bundled replica program. */
export function replicaProgram(): string {
  const files = candidates.map((candidate) => join(__dirname, candidate, 'dist', 'replica.js'));
  const found = files.find((file) => existsSync(file));
  if (found !== undefined) return found;
  throw new StartError(
    `replica program not found at ${files.at(-1)}: reinstall Grove, or run \`node .config/scripts/setup.mjs\` in its repository`,
  );
}
