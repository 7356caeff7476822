import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';

/**
 * Returns a Python interpreter that has the given requirements installed, in a virtual environment cached under `.grove/`. If Python or the
 * package index is unavailable, returns a description of what is missing.
 */
export function pythonWith(requirements: string): { readonly python: string } | { readonly missing: string } {
  const version = createHash('sha256').update(readFileSync(requirements)).digest('hex').slice(0, 12);
  const directory = join(repositoryRoot, '.grove', `python-${version}`);
  const python = join(directory, 'bin', 'python');
  const complete = join(directory, 'complete');
  if (existsSync(complete)) return { python };
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const steps: readonly (readonly [string, readonly string[]])[] = [
    ['python3', ['-m', 'venv', directory]],
    [python, ['-m', 'pip', 'install', '--quiet', '--disable-pip-version-check', '-r', requirements]],
  ];
  for (const [file, args] of steps) {
    const done = spawnSync(file, args, { encoding: 'utf8' });
    if (done.status !== 0) return { missing: `"${file} ${args.join(' ')}" failed:\n${outputOf(done)}` };
  }
  writeFileSync(complete, '');
  return { python };
}

/** Returns a process's spawn error, stdout and stderr as one string. */
export function outputOf(done: SpawnSyncReturns<string>): string {
  return `${done.error?.message ?? ''}${done.stdout}${done.stderr}`.trim();
}
