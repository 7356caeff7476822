import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { repositoryRoot, RUN_SOURCES } from '../../cluster/repository';
import { runBuildCommand } from '../build-cache';
import { pythonWith } from '../python-environment';
import type { Capability } from './capabilities';
import { QUICK_JVM } from '../jvm';
import { buildJavaDriver } from './java-driver';

const HERE = join(repositoryRoot, 'test', 'clients', 'conformance');
const PYTHON_PACKAGE = join(repositoryRoot, 'packages', 'python');
const OUTPUT = join(repositoryRoot, '.grove', 'conformance');

/** The command that starts a driver. */
export interface DriverProgram {
  /** The name of the client, which is also valid as a znode name and as a user name. */
  readonly name: string;
  readonly file: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly lacks?: readonly Capability[];
}

/**
 * Builds the drivers. For each language whose toolchain or dependencies are unavailable, calls `skip` with the cause.
 * `GROVE_CLIENTS`, a comma-separated list of driver names, selects a subset. Go's driver has the race detector unless `detectsRaces` is false.
 *
 * @throws Error if a driver does not compile.
 */
export function driverPrograms(detectsRaces = true, skip = (cause: string): void => test.skip(cause, () => undefined)): DriverProgram[] {
  mkdirSync(OUTPUT, { recursive: true });
  const selection = process.env['GROVE_CLIENTS']?.split(',');
  const builders: Readonly<Record<string, (name: string) => DriverProgram | { readonly missing: string }>> = {
    typescript: (name) => ({
      name,
      file: process.execPath,
      args: [...RUN_SOURCES, join(__dirname, 'typescript', 'main.ts')],
    }),
    python: (name) => pythonDriver(name, 'blocking'),
    asyncio: (name) => pythonDriver(name, 'asyncio'),
    go: (name) => goDriver(name, detectsRaces),
    java: javaDriver,
  };
  return (selection ?? Object.keys(builders)).flatMap((name) => {
    const built = builders[name]?.(name);
    if (built === undefined) throw new Error(`GROVE_CLIENTS has the unknown name "${name}"; use ${Object.keys(builders).join(', ')}`);
    if (!('missing' in built)) return [built];
    skip(`the ${name} client (${built.missing})`);
    return [];
  });
}

function pythonDriver(name: string, api: string): DriverProgram | { readonly missing: string } {
  if (spawnSync('python3', ['--version']).status !== 0) return { missing: 'python3 is not installed' };
  const [, list = ''] = /^dependencies = \[([^]*?)\]$/m.exec(readFileSync(join(PYTHON_PACKAGE, 'pyproject.toml'), 'utf8')) ?? [];
  const requirements = join(OUTPUT, 'requirements.txt');
  writeFileSync(requirements, [...list.matchAll(/"([^"]+)"/g)].map(([, requirement = '']) => `${requirement}\n`).join(''));
  const found = pythonWith(requirements);
  if ('missing' in found) return found;
  const env = { PYTHONPATH: [join(PYTHON_PACKAGE, 'src'), PYTHON_PACKAGE].join(delimiter) };
  return { name, file: found.python, args: [join(HERE, 'python', 'driver.py'), api], env };
}

function goDriver(name: string, detectsRaces: boolean): DriverProgram | { readonly missing: string } {
  if (spawnSync('go', ['version']).status !== 0) return { missing: 'go is not installed' };
  const missing = runBuildCommand('go', ['mod', 'download'], join(HERE, 'go'));
  if (missing !== null) return { missing };
  const file = join(OUTPUT, detectsRaces ? 'go-driver' : 'go-driver-plain');
  const hasCgo = spawnSync('go', ['env', 'CGO_ENABLED'], { encoding: 'utf8' }).stdout.trim() === '1';
  if (detectsRaces && !hasCgo) test.skip("Go's race detector (it requires a C compiler)", () => undefined);
  const failure = runBuildCommand('go', ['build', `-race=${detectsRaces && hasCgo}`, '-buildvcs=false', '-o', file, '.'], join(HERE, 'go'));
  if (failure !== null) throw new Error(failure);
  // A data race ends the driver, so its requests fail with the report.
  return { name, file, args: [], env: { GORACE: 'halt_on_error=1 atexit_sleep_ms=0' } };
}

function javaDriver(name: string): DriverProgram | { readonly missing: string } {
  const built = buildJavaDriver(OUTPUT);
  if ('missing' in built) return built;
  const args = [...QUICK_JVM, '-cp', built.classPath, 'conformance.Main'];
  return { name, file: 'java', args, lacks: ['sessionStream', 'quotas'] };
}
