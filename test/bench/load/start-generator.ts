import { fork, spawn, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { unregisterProcess, registerProcess } from '../../cluster/reaper';
import { repositoryRoot } from '../../cluster/repository';
import { newestZooKeeper } from '../../cluster/zookeeper-jars';
import { znodePaths } from '../workloads';
import type { Job, JobReport, RunJob, GeneratorCommand } from './job';
import { builtGenerator } from './build-generator';
import { UNARY_METHODS } from './unary-methods';

export interface GeneratorOptions {
  /** Path of the Go generator for unary calls, or null to use the Node generator. */
  readonly unaryGenerator: string | null;
  readonly profileDirectory?: string | undefined;
  /** Aborting this signal kills the generator. */
  readonly signal: AbortSignal;
}

/** Runs a job in a generator process and waits for the process to exit. `onReport` can send commands to the generator. */
export async function runJob(
  job: Job,
  options: GeneratorOptions,
  onReport: (report: JobReport, sendCommand: (word: GeneratorCommand) => void) => void,
): Promise<void> {
  const { signal } = options;
  const generator = await builtGenerator();
  signal.throwIfAborted();
  await new Promise<void>((resolve, reject) => {
    let failure: string | null = null;
    const onAnyReport = (report: JobReport, child: ChildProcess): void => {
      if (report.type === 'failed') failure = report.reason;
      else onReport(report, (word) => child.send(word, () => undefined));
    };
    const child =
      job.type === 'run' && job.protocol === 'zookeeper-java'
        ? startJava(job, onAnyReport)
        : runsInGo(job) && options.unaryGenerator !== null
          ? startGo(options.unaryGenerator, job, onAnyReport)
          : startNode(generator, job, options, onAnyReport);
    const { pid } = child;
    if (pid !== undefined) registerProcess(pid);
    const onAbort = (): void => void child.kill('SIGKILL');
    signal.addEventListener('abort', onAbort, { once: true });
    child.once('error', reject);
    // Wait for `close` rather than `exit`, because `close` fires after all of the child's output has been read.
    child.once('close', (code) => {
      if (pid !== undefined) unregisterProcess(pid);
      signal.removeEventListener('abort', onAbort);
      if (signal.aborted) reject(signal.reason instanceof Error ? signal.reason : new Error('interrupted'));
      else if (failure !== null || code !== 0)
        reject(new Error(`load on ${job.protocol}: ${failure ?? `the generator exited with ${code}`}`));
      else resolve();
    });
  });
}

/** Runs a job and returns its last report of the given type. */
export async function resultOf<T extends JobReport['type']>(
  type: T,
  job: Job,
  options: GeneratorOptions,
): Promise<Extract<JobReport, { type: T }>> {
  let found: Extract<JobReport, { type: T }> | null = null;
  const is = (report: JobReport): report is Extract<JobReport, { type: T }> => report.type === type;
  await runJob(job, options, (report) => {
    if (is(report)) found = report;
  });
  if (found === null) throw new Error(`the generator exited without sending a '${type}' report`);
  return found;
}

function startNode(
  generator: string,
  job: Job,
  { profileDirectory }: GeneratorOptions,
  onReport: (report: JobReport, child: ChildProcess) => void,
): ChildProcess {
  const execArgv = profileDirectory === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${join(profileDirectory, 'generator')}`];
  const child = fork(generator, { execArgv });
  child.on('message', (report: JobReport) => onReport(report, child));
  child.send(job);
  return child;
}

function runsInGo({ type, protocol }: Job): boolean {
  return (protocol === 'etcd' || protocol === 'grove-unary') && (type === 'run' || type === 'fill');
}

function startGo(program: string, job: Job, onReport: (report: JobReport, child: ChildProcess) => void): ChildProcess {
  const { create, read, write, afterRead } = UNARY_METHODS[job.protocol === 'etcd' ? 'etcd' : 'grove-unary'];
  const paths = job.type === 'run' ? znodePaths(job.workload.dataBytes).paths : [];
  const child = spawn(program, { stdio: ['pipe', 'pipe', 'inherit'] });
  createInterface(child.stdout).on('line', (line) => onReport(JSON.parse(line) as JobReport, child));
  child.stdin.end(`${JSON.stringify({ ...job, paths, methods: { create, read, write, afterRead } })}\n`);
  return child;
}

/** Runs the Java generator from source. Compilation finishes before the measurement starts. */
function startJava(
  { endpoints, workload, warmUpMs, measureMs }: RunJob,
  onReport: (report: JobReport, child: ChildProcess) => void,
): ChildProcess {
  const source = join(repositoryRoot, 'test', 'bench', 'load', 'java-generator', 'ZooKeeperLoad.java');
  const { sessions, outstanding, readShare, dataBytes } = workload;
  const settings = [endpoints.join(','), sessions, outstanding, readShare, dataBytes, warmUpMs, measureMs].map(String);
  const jars = newestZooKeeper();
  if ('missing' in jars) throw new Error(jars.missing);
  const args = ['-cp', jars.classPath, source, ...settings, ...znodePaths(dataBytes).paths];
  const child = spawn('java', args, { stdio: ['ignore', 'pipe', 'ignore'] });
  createInterface(child.stdout).on('line', (line) => onReport(JSON.parse(line) as JobReport, child));
  return child;
}
