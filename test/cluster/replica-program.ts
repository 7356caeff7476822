import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from './repository';

/**
 * The path of the bundled replica program. Tests start replicas as real processes, so they need the build output rather than the source.
 */
export const REPLICA_PROGRAM = join(repositoryRoot, 'services', 'replica', 'dist', 'replica.js');

/** The unbundled entry point, for tests that replace a module. */
export const REPLICA_MODULES = join(repositoryRoot, 'services', 'replica', 'dist', 'main.js');

/** Extra Node.js arguments for replicas. The jest configuration uses them to load code-cache.cjs. */
export const REPLICA_NODE_ARGS = (globalThis as { replicaNodeArgs?: readonly string[] }).replicaNodeArgs ?? [];

const REMEDY = 'run `node .config/scripts/setup.mjs`';
let checked: string | undefined;

/** Returns an error message if the bundle is missing or older than the compiler output; otherwise null. */
export function whyNotRunnable(): string | null {
  checked ??= check();
  return checked === '' ? null : checked;
}

function check(): string {
  if (!existsSync(REPLICA_PROGRAM)) return `${REPLICA_PROGRAM} does not exist: ${REMEDY}`;
  const builtMs = statSync(REPLICA_PROGRAM).mtimeMs;
  const packages = join(repositoryRoot, 'packages');
  const directories = readdirSync(packages).map((name) => join(packages, name, 'dist'));
  for (const directory of [...directories, join(repositoryRoot, 'services', 'replica', 'dist')]) {
    if (!existsSync(directory)) continue;
    for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' })) {
      const file = join(directory, name);
      if (name.endsWith('.js') && statSync(file).mtimeMs > builtMs) return `${REPLICA_PROGRAM} is older than ${file}: ${REMEDY}`;
    }
  }
  return '';
}

/** Node.js arguments with which a replica deletes no expired znode. */
export const NO_REAPER = ['--require', join(repositoryRoot, 'test', 'cluster', 'no-reaper.cjs')];
