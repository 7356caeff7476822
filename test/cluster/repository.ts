import { existsSync, mkdirSync, mkdtempSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The repository root. It is found by searching parent directories, because this file runs both from source (jest) and from test/dist. */
export const repositoryRoot = findRoot(__dirname);

function findRoot(from: string): string {
  for (let directory = from; directory !== dirname(directory); directory = dirname(directory)) {
    if (existsSync(join(directory, 'proto')) && existsSync(join(directory, 'package-lock.json'))) return directory;
  }
  throw new Error(`no repository root found above ${from}`);
}

/**
 * Creates a directory for one run's data under the repository's `.grove/`. The system's temporary directory is avoided because it is often
 * in memory, where fsync has no effect.
 */
export function newDataDirectory(name: string): string {
  const parent = join(repositoryRoot, '.grove', 'test');
  mkdirSync(parent, { recursive: true });
  return mkdtempSync(join(parent, `${name}-`));
}
