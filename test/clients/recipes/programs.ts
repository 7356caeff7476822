import { cpSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../cluster/repository';
import { fetchedZooKeeper } from '../../cluster/zookeeper-jars';
import { cachedBuild, runBuildCommand } from '../build-cache';
import { pythonWith } from '../python-environment';

const HERE = join(repositoryRoot, 'test', 'clients', 'recipes');
const PROTO = join(repositoryRoot, 'proto');
const PROTO_FILES = ['grove/v1/coordination.proto', 'grove/v1/recipe.proto'];
const GENERATORS = ['google.golang.org/protobuf/cmd/protoc-gen-go@v1.36.12', 'google.golang.org/grpc/cmd/protoc-gen-go-grpc@v1.6.0'];
const GO_PACKAGE = 'grove/recipes/grove';

/** The command that starts an example program, without the program's own arguments. */
export interface Runnable {
  readonly file: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

export type Programs = Readonly<Record<'lockWorker' | 'service' | 'config', Runnable>>;

/** Prepares the Python programs, with stubs generated from `proto/`. */
function pythonPrograms(): Programs | { readonly missing: string } {
  const found = pythonWith(join(HERE, '..', 'python', 'requirements.txt'));
  if ('missing' in found) return found;
  const kept = cachedBuild('recipe-stubs-python', protoFiles(), (directory) =>
    runBuildCommand(found.python, [
      '-m',
      'grpc_tools.protoc',
      '-I',
      PROTO,
      `--python_out=${directory}`,
      `--grpc_python_out=${directory}`,
      ...PROTO_FILES,
    ]),
  );
  if ('missing' in kept) return kept;
  const program = (name: string): Runnable => ({
    file: found.python,
    args: [join(HERE, 'python', name)],
    env: { PYTHONPATH: kept.directory, PYTHONDONTWRITEBYTECODE: '1' },
  });
  return { lockWorker: program('lock_worker.py'), service: program('service.py'), config: program('config.py') };
}

/** Returns the programs for each language whose toolchain is installed, and reports the languages whose toolchain is missing. */
export function languages(): [string, Programs][] {
  const found: [string, Programs][] = [];
  for (const [name, programs] of [
    ['Python', pythonPrograms()],
    ['Go', goPrograms()],
  ] as const) {
    if ('missing' in programs) process.stderr.write(`skipping the ${name} programs: ${programs.missing}\n`);
    else found.push([name, programs]);
  }
  return found;
}

/** Returns a worker that uses kazoo's ZooKeeper lock recipe to contend for the same lock as the other workers. */
export function kazooWorker(): Runnable | { readonly missing: string } {
  const found = pythonWith(join(HERE, '..', 'zookeeper', 'requirements.txt'));
  return 'missing' in found ? found : { file: found.python, args: [join(HERE, 'python', 'kazoo_worker.py')], env: {} };
}

/** Returns a worker that uses Curator's InterProcessMutex to contend for the same lock as the other workers. */
export function curatorWorker(): Runnable | { readonly missing: string } {
  const found = fetchedZooKeeper();
  if ('missing' in found) return found;
  const source = join(HERE, 'java', 'curator-worker.java');
  const classes = cachedBuild('curator-worker', [source], (directory) =>
    runBuildCommand('javac', ['-nowarn', '-d', directory, '-cp', found.classPath, source]),
  );
  if ('missing' in classes) return classes;
  const classPath = `${classes.directory}:${found.classPath}`;
  return { file: 'java', args: ['-XX:TieredStopAtLevel=1', '-cp', classPath, 'CuratorWorker'], env: {} };
}

/** Builds the Go programs, using the protoc from the Python environment. */
function goPrograms(): Programs | { readonly missing: string } {
  const found = pythonWith(join(HERE, '..', 'python', 'requirements.txt'));
  if ('missing' in found) return found;
  const source = join(HERE, 'go');
  const sources = readdirSync(source, { recursive: true, encoding: 'utf8' }).filter((name) => /[.](go|mod|sum)$/.test(name));
  const kept = cachedBuild('recipes-go', [...protoFiles(), ...sources.map((name) => join(source, name))], (directory) => {
    const [tools, code] = [join(directory, 'tools'), join(directory, 'code')];
    for (const subdirectory of [tools, code]) mkdirSync(subdirectory);
    cpSync(source, code, { recursive: true });
    const packages = PROTO_FILES.map((file) => `M${file}=${GO_PACKAGE}`).join(',');
    const options = ['go', 'go-grpc'].flatMap((kind) => [`--${kind}_out=${code}`, `--${kind}_opt=module=grove/recipes,${packages}`]);
    const path = { PATH: `${tools}:${process.env['PATH'] ?? ''}` };
    return (
      GENERATORS.map((name) => runBuildCommand('go', ['install', name], directory, { GOBIN: tools })).find((failure) => failure !== null) ??
      runBuildCommand(found.python, ['-m', 'grpc_tools.protoc', '-I', PROTO, ...options, ...PROTO_FILES], directory, path) ??
      runBuildCommand('go', ['build', '-o', directory, './lockworker', './service', './config'], code)
    );
  });
  if ('missing' in kept) return kept;
  const program = (name: string): Runnable => ({ file: join(kept.directory, name), args: [], env: {} });
  return { lockWorker: program('lockworker'), service: program('service'), config: program('config') };
}

function protoFiles(): string[] {
  return PROTO_FILES.map((file) => join(PROTO, file));
}
