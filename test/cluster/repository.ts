import { mkdirSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';

export const repositoryRoot = join(__dirname, '..', '..');

/** With these arguments, Node.js can run and `require` the TypeScript sources. */
export const RUN_SOURCES = ['--require', join(repositoryRoot, '.config', 'register.cjs')];

/**
 * Creates a directory for one run's data under the repository's `.grove/`. The system's temporary directory is avoided because it is often
 * in memory, where fsync has no effect.
 */
export function newDataDirectory(name: string): string {
  const parent = join(repositoryRoot, '.grove', 'test');
  mkdirSync(parent, { recursive: true });
  return mkdtempSync(join(parent, `${name}-`));
}
