import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { repositoryRoot } from '../../cluster/repository';
import { runBuildCommand } from '../build-cache';
import { QUICK_JVM } from '../jvm';
import { compiledWithJavaLibrary } from '../java-library';
import { pythonWith } from '../python-environment';

const PACKAGES = join(repositoryRoot, 'packages');
const OUTPUT = join(repositoryRoot, '.grove', 'examples');

/** The command that starts the example scheduler in one language. The worker's name is its last argument. */
export interface SchedulerProgram {
  readonly language: string;
  readonly file: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly exitCodeAfterCtrlC: number;
}

type Build = Omit<SchedulerProgram, 'language'> | { readonly missing: string };

/**
 * Builds the schedulers. For each language whose toolchain or dependencies are unavailable, declares a skipped test that names the cause.
 *
 * @throws Error if a scheduler does not compile.
 */
export function schedulerPrograms(): SchedulerProgram[] {
  return Object.entries({ TypeScript: typeScript, Python: python, Go: go, Java: java }).flatMap(([language, build]) => {
    const built = build();
    if (!('missing' in built)) return [{ language, ...built }];
    test.skip(`the scheduler in ${language} (${built.missing})`, () => undefined);
    return [];
  });
}

function compile(file: string, args: readonly string[], cwd: string): void {
  const failure = runBuildCommand(file, args, cwd);
  if (failure !== null) throw new Error(failure);
}

function typeScript(): Build {
  const script = join(OUTPUT, 'scheduler.cjs');
  const options = ['--bundle', '--platform=node', '--target=node26', '--external:@grpc/grpc-js', `--outfile=${script}`];
  compile(
    join(repositoryRoot, 'node_modules', '.bin', 'esbuild'),
    ['packages/typescript/examples/scheduler.ts', ...options],
    repositoryRoot,
  );
  return { exitCodeAfterCtrlC: 0, file: process.execPath, args: [script] };
}

function python(): Build {
  if (spawnSync('python3', ['--version']).status !== 0) return { missing: 'python3 is not installed' };
  const found = pythonWith(join(PACKAGES, 'python', 'requirements-dev.txt'));
  if ('missing' in found) return found;
  const env = { PYTHONPATH: join(PACKAGES, 'python', 'src') };
  return { exitCodeAfterCtrlC: 0, file: found.python, args: [join(PACKAGES, 'python', 'examples', 'scheduler.py')], env };
}

function go(): Build {
  if (spawnSync('go', ['version']).status !== 0) return { missing: 'go is not installed' };
  const module = join(PACKAGES, 'go');
  const missing = runBuildCommand('go', ['mod', 'download'], module);
  if (missing !== null) return { missing };
  const file = join(OUTPUT, 'go-scheduler');
  compile('go', ['build', '-buildvcs=false', '-o', file, './examples/scheduler'], module);
  return { exitCodeAfterCtrlC: 0, file, args: [] };
}

function java(): Build {
  const source = join(PACKAGES, 'java', 'examples', 'scheduler', 'src', 'main', 'java', 'Scheduler.java');
  const compiled = compiledWithJavaLibrary('scheduler', [source]);
  if ('missing' in compiled) return compiled;
  return { exitCodeAfterCtrlC: 130, file: 'java', args: [...QUICK_JVM, '-cp', compiled.classPath, 'Scheduler'] };
}
