/** Runs the lock recipes of kazoo, Curator and go-zookeeper in child processes. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { repositoryRoot } from '../../cluster/repository';
import { FatalProbeError, until } from '../../cluster/until';
import { fetchedZooKeeper } from '../../cluster/zookeeper-jars';
import { cachedBuild, runBuildCommand } from '../build-cache';
import { pythonWith } from '../python-environment';

const HERE = join(repositoryRoot, 'test', 'clients', 'zookeeper');
/** Includes the start of a JVM on a busy machine. */
const RESPONSE_MS = 60_000;

export type Library = 'kazoo' | 'Curator' | 'go-zookeeper';

/** A lock, permit or leadership that a library has requested. */
export interface Participant {
  hasHeld(): boolean;
  /** True if the library has reported BADARGUMENTS. */
  wasRefused(): boolean;
  held(): Promise<unknown>;
  release(): Promise<unknown>;
}

export type Acquire = (recipe: string, path: string) => Participant;

/** Installs the libraries, and returns the command that starts each one's program. */
export function participantCommands(): Record<Library, readonly string[] | { readonly missing: string }> {
  const python = pythonWith(join(HERE, 'requirements.txt'));
  const jars = fetchedZooKeeper();
  const source = join(HERE, 'go');
  const go = cachedBuild('go-participant', [join(source, 'go.mod'), join(source, 'participant', 'main.go')], (directory) =>
    runBuildCommand('go', ['build', '-buildvcs=false', '-o', join(directory, 'participant'), './participant'], source),
  );
  return {
    kazoo: 'missing' in python ? python : [python.python, join(HERE, 'kazoo_participant.py')],
    Curator: 'missing' in jars ? jars : ['java', '-cp', jars.classPath, join(HERE, 'java', 'curator-participant.java')],
    'go-zookeeper': 'missing' in go ? go : [join(go.directory, 'participant')],
  };
}

/** Starts a library's program, which runs until the cluster is closed. */
export function startLibrary(cluster: GroveCluster, [file = '', ...args]: readonly string[]): Acquire {
  const child = spawn(file, [...args, cluster.zooKeeperEndpoints().join(',')], { stdio: ['pipe', 'pipe', 'inherit'] });
  cluster.closed.addEventListener('abort', () => child.kill('SIGKILL'));
  child.stdin.on('error', () => undefined);
  const lines = new Set<string>();
  createInterface({ input: child.stdout }).on('line', (line) => lines.add(line));
  let lastId = 0;
  return (recipe, path) => {
    const id = ++lastId;
    const reported = (state: string): Promise<unknown> =>
      until(`${recipe} reports "${state}" on ${path}`, RESPONSE_MS, () => {
        if (child.exitCode !== null) throw new FatalProbeError(`${file} exited with code ${child.exitCode}`);
        return lines.has(`${state} ${id}`);
      });
    child.stdin.write(`acquire ${id} ${recipe} ${path}\n`);
    return {
      hasHeld: () => lines.has(`held ${id}`),
      wasRefused: () => lines.has(`refused ${id}`),
      held: () => reported('held'),
      release: () => {
        child.stdin.write(`release ${id}\n`);
        return reported('released');
      },
    };
  };
}
