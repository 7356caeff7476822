import { execFile, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { runBuildCommand } from '../clients/build-cache';
import { pythonWith } from '../clients/python-environment';
import { repositoryRoot } from '../cluster/repository';

/** A language other than TypeScript for which Grove has a client. */
export interface Language {
  /** The name of the client's directory in `packages/`. */
  readonly name: 'python' | 'go';
  /** The file extension of programs. */
  readonly extension: string;
  /** Returns a description of what is missing to run programs, or null. */
  missing(): string | null;
  /**
   * Runs a single-file program with the client under `root`, which is a checkout or an unpacked release. Returns the standard output, and
   * rejects if the program fails.
   */
  run(root: string, program: string, ...args: readonly string[]): Promise<string>;
}

const execute = promisify(execFile);
const pythonEnvironment = (): ReturnType<typeof pythonWith> =>
  pythonWith(join(repositoryRoot, 'packages', 'python', 'requirements-dev.txt'));

const python: Language = {
  name: 'python',
  extension: 'py',
  missing() {
    if (spawnSync('python3', ['--version']).status !== 0) return 'python3 is not installed';
    const found = pythonEnvironment();
    return 'missing' in found ? found.missing : null;
  },
  async run(root, program, ...args) {
    const found = pythonEnvironment();
    if ('missing' in found) throw new Error(found.missing);
    const env = { ...process.env, PYTHONPATH: join(root, 'packages', 'python', 'src') };
    return (await execute(found.python, [program, ...args], { env })).stdout;
  },
};

const go: Language = {
  name: 'go',
  extension: 'go',
  missing() {
    if (spawnSync('go', ['version']).status !== 0) return 'go is not installed';
    return runBuildCommand('go', ['mod', 'download'], join(repositoryRoot, 'packages', 'go'));
  },
  // A file that is named on the command line is built in the module of the working directory.
  run: async (root, program, ...args) => (await execute('go', ['run', program, ...args], { cwd: join(root, 'packages', 'go') })).stdout,
};

export const LANGUAGES = [python, go] as const;

/** Returns the public members of the client under `root`, sorted. */
export async function listApi(language: Language, root: string): Promise<string[]> {
  const lister = join(repositoryRoot, 'test', 'compat', 'public-api', `list-api.${language.extension}`);
  return (await language.run(root, lister)).trimEnd().split('\n');
}
