import { join } from 'node:path';
import { changedSinceBuild } from '../../.config/scripts/build-state.cjs';
import { repositoryRoot } from './repository';

/**
 * The path of the bundled replica program. Tests start replicas as real processes, so they need the build output rather than the source.
 */
export const REPLICA_PROGRAM = join(repositoryRoot, 'services', 'replica', 'dist', 'replica.js');

/** The unbundled entry point, for tests that replace a module. */
export const REPLICA_MODULES = join(repositoryRoot, 'services', 'replica', 'src', 'main.ts');

/** Extra Node.js arguments for replicas. The jest configuration uses them to load code-cache.cjs. */
export const REPLICA_NODE_ARGS = (globalThis as { replicaNodeArgs?: readonly string[] }).replicaNodeArgs ?? [];

let changed: string | undefined;

/** Returns an error message if the bundle is missing or older than a source; otherwise null. */
export function whyNotRunnable(): string | null {
  changed ??= changedSinceBuild() ?? '';
  return changed === '' ? null : `${changed} has changed since the last build: run \`node .config/scripts/setup.mjs\``;
}

/** Node.js arguments with which a replica deletes no expired znode. */
export const NO_REAPER = ['--require', join(repositoryRoot, 'test', 'cluster', 'no-reaper.cjs')];
