import { spawn, spawnSync, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { cpSync, readdirSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { repositoryRoot } from '../../cluster/repository';
import { FatalProbeError, until } from '../../cluster/until';
import { cachedBuild, runBuildCommand } from '../build-cache';
import { guideBlock } from '../guide-blocks';
import { QUICK_JVM, runMaven } from '../jvm';
import { pythonWith } from '../python-environment';

const PROTO = join(repositoryRoot, 'proto');
const CLIENTS = join(repositoryRoot, 'test', 'clients');
export const EXAMPLES = join(repositoryRoot, 'docs', 'examples');
const GO_PROJECT = join(EXAMPLES, 'go');
const JAVA_PROJECT = join(EXAMPLES, 'java');
export const RUBY_EXAMPLE = join(EXAMPLES, 'ruby', 'worker.rb');

export const hasRuby = spawnSync('sh', ['-c', 'command -v protoc && command -v grpc_ruby_plugin && ruby -r grpc -e ""']).status === 0;

const filesIn = (directory: string): string[] => readdirSync(directory).map((name) => join(directory, name));

/** Starts a program that works on the znode `path`. `env` has the endpoints and the TLS files. */
export type Launcher = (env: NodeJS.ProcessEnv, path: string) => ChildProcessWithoutNullStreams;

function found<T extends object>(result: T | { readonly missing: string }): T {
  if ('missing' in result) throw new Error(result.missing);
  return result;
}

/** Generates the stubs with the guide's command. */
export function buildRubyExample(): Launcher {
  const stubs = found(
    cachedBuild('grpc-ruby-stubs', filesIn(join(PROTO, 'grove', 'v1')), (directory) =>
      runBuildCommand('sh', ['-ec', guideBlock('grpc.md', 'C++, C#, PHP and Ruby', 'sh')], directory, { PROTO }),
    ),
  );
  return (env, path) => spawn('ruby', ['-I', stubs.directory, RUBY_EXAMPLE, PROTO, path], { env });
}

/** Builds the four programs. This blocks the event loop, so call it before starting a cluster. */
export function buildPrograms(): Record<string, Launcher> {
  const protocol = filesIn(join(PROTO, 'grove', 'v1'));
  const { python } = found(pythonWith(join(CLIENTS, 'python', 'requirements.txt')));
  const PATH = `${dirname(python)}${delimiter}${process.env['PATH'] ?? ''}`;
  const stubs = found(
    cachedBuild('grpcio-stubs', protocol, (directory) =>
      runBuildCommand('sh', ['-ec', guideBlock('grpc.md', 'Python', 'sh')], directory, { PROTO, PATH }),
    ),
  );
  const go = found(
    cachedBuild('grpc-go-failover', [...filesIn(GO_PROJECT), ...protocol], (directory) =>
      runBuildCommand('go', ['build', '-o', join(directory, 'failover')], GO_PROJECT),
    ),
  );
  const javaSources = [join(JAVA_PROJECT, 'pom.xml'), ...filesIn(join(JAVA_PROJECT, 'src', 'main', 'java', 'example')), ...protocol];
  const java = found(
    cachedBuild('grpc-java-failover', javaSources, (directory) => {
      const goals = ['compile', 'dependency:copy-dependencies', `-DoutputDirectory=${directory}`];
      const failure = runMaven(goals, JAVA_PROJECT);
      if (failure === null) cpSync(join(JAVA_PROJECT, 'target', 'classes'), directory, { recursive: true });
      return failure;
    }),
  );
  const jvm = [...QUICK_JVM, '-cp', `${java.directory}${delimiter}${join(java.directory, '*')}`];
  const pythonEnv = { PYTHONPATH: stubs.directory };
  return {
    grpcio: (env, path) => spawn(python, [join(EXAMPLES, 'python', 'failover.py'), PROTO, path], { env: { ...env, ...pythonEnv } }),
    'grpc-go': (env, path) => spawn(join(go.directory, 'failover'), [PROTO, path], { env }),
    'grpc-java': (env, path) => spawn('java', [...jvm, 'example.Failover', path], { env }),
    ruby: buildRubyExample(),
  };
}

/** Records the output of a running program, whose lines are an activity, an optional zxid and an optional detail. */
export class RunningProgram {
  private readonly lines: { readonly activity: string; readonly zxid: number; readonly detail: string; readonly atMs: number }[] = [];
  private stderr = '';
  private hasEnded = false;

  /** @param ignored Matches the lines that are not recorded. */
  constructor(
    readonly name: string,
    private readonly child: ChildProcessWithoutNullStreams,
    ignored?: RegExp,
  ) {
    createInterface(child.stdout).on('line', (line) => {
      if (ignored?.test(line) === true) return;
      const [activity = '', zxid, ...detail] = line.split(' ');
      this.lines.push({ activity, zxid: Number(zxid), detail: detail.join(' '), atMs: performance.now() });
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => (this.stderr += text));
    child.on('error', ({ message }) => (this.stderr += message));
    child.on('close', () => (this.hasEnded = true));
  }

  /** Returns when the program reported `activity` after `sinceMs`. @throws FatalProbeError if the program has exited */
  timesOf(activity: string, sinceMs = 0): number[] {
    if (this.hasEnded) throw new FatalProbeError(`${this.name} has exited: ${this.stderr}`);
    return this.lines.filter((line) => line.activity === activity && line.atMs > sinceMs).map(({ atMs }) => atMs);
  }

  /** Returns the longest time without `activity` between `sinceMs` and its last report. */
  longestGapMs(activity: string, sinceMs: number): number {
    return Math.max(...this.timesOf(activity, sinceMs).map((atMs, index, times) => atMs - (times[index - 1] ?? sinceMs)));
  }

  zxidsOf(activity: string): number[] {
    return this.lines.filter((line) => line.activity === activity).map(({ zxid }) => zxid);
  }

  detailsOf(activity: string): string[] {
    return this.lines.filter((line) => line.activity === activity).map(({ detail }) => detail);
  }

  kill(): void {
    this.child.kill('SIGKILL');
  }
}

/** Waits until every activity has succeeded again. Round robin needs several calls to reach each replica. */
export async function progress(programs: readonly RunningProgram[], activities: readonly string[], timeoutMs: number): Promise<void> {
  const sinceMs = performance.now();
  for (const program of programs) {
    for (const activity of activities) {
      const count = activity === 'renewal' ? 1 : 6;
      await until(`${program.name} reports "${activity}"`, timeoutMs, () => program.timesOf(activity, sinceMs).length >= count);
    }
  }
}
