import { spawn, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import type { GroveClient } from '@grove/typescript';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { repositoryRoot } from '../../cluster/repository';
import { runBuildCommand } from '../build-cache';
import { EXAMPLES, RunningProgram } from './failover-programs';
import type { Team } from './secure-cluster';

export const RUST_PROJECT = join(EXAMPLES, 'rust');
const TARGET = join(repositoryRoot, '.grove', 'cargo');

export const hasRust = spawnSync('cargo', ['--version']).status === 0;

/** This blocks the event loop, so call it before starting a cluster. */
export function buildRustExample(): void {
  const failure = runBuildCommand('cargo', ['build', '--locked', '--target-dir', TARGET], RUST_PROJECT);
  if (failure !== null) throw new Error(failure);
}

/** Starts the example, in plaintext if `team` is null. It first connects to the replica `first`, and runs until the cluster is closed. */
export function startRustExample(cluster: GroveCluster, team: Team | null, root: string, first = 1): RunningProgram {
  const endpoints = cluster.endpoints([first, ...cluster.ids.filter((id) => id !== first)]);
  const env = team?.environment(endpoints) ?? { GROVE_ENDPOINTS: endpoints.join(',') };
  const program = new RunningProgram(`Rust on ${root}`, spawn(join(TARGET, 'debug', 'grove-example'), [root], { env }));
  cluster.closed.addEventListener('abort', () => program.kill());
  return program;
}

/** Returns the results that the example has stored with its completions, sorted. */
export async function storedResults(client: GroveClient, root: string): Promise<string[]> {
  await client.sync(root);
  const { nodes } = await client.getSubtree(`${root}/results`);
  return nodes
    .filter(({ path }) => path !== `${root}/results`)
    .map(({ data }) => Buffer.from(data).toString())
    .sort();
}
