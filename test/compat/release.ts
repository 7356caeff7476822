import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type * as ClientPackage from '@grove/typescript';
import type * as RecipesPackage from '@grove/typescript/recipes';
import { repositoryRoot } from '../cluster/repository';
import { unpack, writeDirectory } from './pack';

export interface Release {
  readonly commit: string;
  /** The highest feature level that the release supports. */
  readonly featureLevel: number;
  /** Whether the release has the recipes library, `RecipeService` and JSON calls. */
  readonly hasRecipes: boolean;
}

/** The commit of the latest release, 0.6.0. Only its programs are recorded. */
export const LATEST_COMMIT = '380f627a';

/** The highest feature level of the latest release. */
export const LATEST_LEVEL = 8;

/** The releases whose data is recorded, oldest first. */
export const RELEASES = [
  { commit: '8de901c', featureLevel: 1, hasRecipes: false },
  { commit: '1326590', featureLevel: 3, hasRecipes: true },
  { commit: 'a8e2c236', featureLevel: 4, hasRecipes: true },
  { commit: '626f32d8', featureLevel: 5, hasRecipes: true },
  { commit: 'e8a65a00', featureLevel: 6, hasRecipes: true },
  { commit: '2c1565c1', featureLevel: 7, hasRecipes: true },
  { commit: LATEST_COMMIT, featureLevel: LATEST_LEVEL, hasRecipes: true },
] as const satisfies readonly Release[];

/** The releases that have a history and continuous backups. */
export const RELEASES_FROM_LEVEL_4 = RELEASES.filter(({ featureLevel }) => featureLevel >= 4);

/** The exports of the client and recipes libraries. */
export type Library = typeof ClientPackage & typeof RecipesPackage;

/** The paths of the programs in a release's archive. A program that loads files at run time has the same path as in the repository. */
export const ReleasedFile = {
  /** The bundle of packages/tree and packages/wire. */
  stateMachine: 'state-machine.js',
  /** The bundle of packages/typescript and packages/typescript/src/recipes. */
  client: 'client.js',
  /** The `run` function of the `grove` CLI. */
  command: 'command.js',
  replica: 'services/replica/dist/replica.js',
  /** The replica's `readConfiguration` function. */
  configuration: 'configuration.js',
  chart: 'deploy/helm/grove',
  /** The directory that contains `packages/python` and `packages/go`. */
  root: '.',
} as const;

/** Returns the path of a test fixture that was recorded with the release `commit`. */
export function recordedFile(commit: string, name: string): string {
  return join(repositoryRoot, 'test', 'compat', commit, name);
}

/**
 * Returns the path of a program of the latest release, unpacking its archive if that has not been done yet. The archive is unpacked inside the
 * repository so that the program can load the libraries that are not bundled, such as the RocksDB binding.
 */
export function releasedProgram(file: (typeof ReleasedFile)[keyof typeof ReleasedFile]): string {
  const packed = readFileSync(recordedFile(LATEST_COMMIT, 'programs.br'));
  const parent = join(repositoryRoot, '.grove', 'released');
  const directory = join(parent, `${LATEST_COMMIT}-${createHash('sha256').update(packed).digest('hex').slice(0, 12)}`);
  if (!existsSync(directory)) {
    mkdirSync(parent, { recursive: true });
    const unfinished = mkdtempSync(join(parent, 'unpacking-'));
    writeDirectory(unpack(packed), unfinished);
    try {
      renameSync(unfinished, directory);
    } catch (error) {
      // A concurrent test has already unpacked the archive.
      rmSync(unfinished, { recursive: true });
      if (!existsSync(directory)) throw error;
    }
  }
  return join(directory, file);
}

export function releasedLibrary(): Library {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- a program of its own, unpacked when it is needed
  return require(releasedProgram(ReleasedFile.client)) as Library;
}
