import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';

/**
 * Returns a Python interpreter that has the given requirements installed, in a virtual environment cached under `.grove/`. If Python or the
 * package index is unavailable, returns a description of what is missing.
 */
export function pythonWith(requirements: string): { readonly python: string } | { readonly missing: string } {
  const version = createHash('sha256').update(readFileSync(requirements)).digest('hex').slice(0, 12);
  const link = join(repositoryRoot, '.grove', `venv-${version}`);
  const python = join(link, 'bin', 'python');
  if (existsSync(link)) return { python };
  // Several processes may install at once, so each uses its own directory. It is linked instead of renamed, because its scripts name it.
  mkdirSync(dirname(link), { recursive: true });
  const directory = mkdtempSync(`${link}-`);
  const steps: readonly (readonly [string, readonly string[]])[] = [
    ['python3', ['-m', 'venv', directory]],
    [
      join(directory, 'bin', 'python'),
      ['-m', 'pip', 'install', '--quiet', '--no-compile', '--disable-pip-version-check', '-r', requirements],
    ],
  ];
  for (const [file, args] of steps) {
    const done = spawnSync(file, args, { encoding: 'utf8' });
    if (done.status === 0) continue;
    rmSync(directory, { recursive: true });
    return { missing: `"${file} ${args.join(' ')}" failed:\n${outputOf(done)}` };
  }
  try {
    symlinkSync(basename(directory), link);
  } catch (error) {
    rmSync(directory, { recursive: true });
    if (!existsSync(link)) throw error;
  }
  return { python };
}

/** Returns a process's spawn error, stdout and stderr as one string. */
export function outputOf(done: SpawnSyncReturns<string>): string {
  return `${done.error?.message ?? ''}${done.stdout}${done.stderr}`.trim();
}
