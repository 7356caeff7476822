import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { repositoryRoot, RUN_SOURCES } from '../../cluster/repository';
import { newestZooKeeper } from '../../cluster/zookeeper-jars';
import { buildGoProgram } from '../load/build-go-program';

export const TYPESCRIPT = 'TypeScript';
export const JAVA = 'Java';

type Command = readonly [string, ...string[]];
type Found = { readonly command: Command } | { readonly missing: string };

/** A program that uses one client library. `PacedLoad` describes its arguments, input and output. */
export interface Library {
  readonly name: string;
  readonly command: Command;
}

const PROGRAMS: Readonly<Record<string, () => Found>> = {
  [TYPESCRIPT]: () => ({ command: [process.execPath, ...RUN_SOURCES, join(__dirname, 'typescript-client.ts')] }),
  'go-zookeeper': () => {
    const built = buildGoProgram('everyday/go-zookeeper');
    return 'missing' in built ? built : { command: [built.program] };
  },
  [JAVA]: () => {
    const jars = newestZooKeeper();
    if ('missing' in jars) return jars;
    if (spawnSync('javac', ['-version']).status !== 0) return { missing: 'javac was not found in PATH: install JDK 25' };
    return { command: ['java', '-cp', jars.classPath, join(repositoryRoot, 'test', 'bench', 'everyday', 'EverydayClient.java')] };
  },
};

/** Returns the libraries whose name contains one of the comma-separated texts, and reports those that are not installed. */
export function installedLibraries(only: string, log: (line: string) => void): Library[] {
  return Object.entries(PROGRAMS).flatMap(([name, find]) => {
    if (!only.split(',').some((text) => name.includes(text))) return [];
    const found = find();
    if ('command' in found) return [{ name, command: found.command }];
    log(`${name}: SKIPPED: ${found.missing}`);
    return [];
  });
}
