import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';
import { outputOf } from './python-environment';

/**
 * Returns a cached build directory under `.grove/`. If no build exists for the current contents of the files in `from`, first calls `fill`
 * to create one.
 */
export function cachedBuild(
  name: string,
  from: readonly string[],
  fill: (directory: string) => string | null,
): { readonly directory: string } | { readonly missing: string } {
  const hash = createHash('sha256');
  for (const file of from) hash.update(readFileSync(file));
  const directory = join(repositoryRoot, '.grove', `${name.toLowerCase()}-${hash.digest('hex').slice(0, 12)}`);
  const complete = join(directory, 'complete');
  if (existsSync(complete)) return { directory };
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const failure = fill(directory);
  if (failure !== null) return { missing: failure };
  writeFileSync(complete, '');
  return { directory };
}

/** Runs a command. Returns null on success, or an error message with its output. */
export function runBuildCommand(
  file: string,
  args: readonly string[],
  cwd?: string,
  env: Readonly<Record<string, string>> = {},
): string | null {
  const done = spawnSync(file, args, { encoding: 'utf8', env: { ...process.env, ...env }, ...(cwd === undefined ? {} : { cwd }) });
  return done.status === 0 ? null : `"${file} ${args.join(' ')}" failed: ${outputOf(done)}`;
}
