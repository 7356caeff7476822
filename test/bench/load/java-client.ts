import { spawn, type ChildProcessByStdio } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { compiledJava } from '../../clients/compiled-java';
import { compiledWithJavaLibrary } from '../../clients/java-library';
import { registerProcess, unregisterProcess } from '../../cluster/reaper';
import { repositoryRoot } from '../../cluster/repository';
import { fetchedZooKeeper, type ClassPath } from '../../cluster/zookeeper-jars';

type MainClass = 'GroveLoad' | 'CuratorLoad';

function compile(main: MainClass): ClassPath {
  const sources = ['Measurement', main].map((name) => join(repositoryRoot, 'test', 'bench', 'load', 'java-client', `${name}.java`));
  if (main === 'GroveLoad') return compiledWithJavaLibrary(main, sources);
  const jars = fetchedZooKeeper();
  return 'missing' in jars ? jars : compiledJava(main, sources, jars.classPath);
}

/** Runs java-client/Measurement.java for one library, in a JVM with default settings. */
export class JavaClient {
  private readonly child: ChildProcessByStdio<Writable, Readable, null>;
  private readonly lines: AsyncIterator<string>;
  private readonly warmOperations = new Set<string>();

  private constructor(
    private readonly main: MainClass,
    classPath: string,
    private readonly warmUpSeconds: number,
    signal: AbortSignal,
  ) {
    this.child = spawn('java', ['-cp', classPath, main], { stdio: ['pipe', 'pipe', 'inherit'], signal });
    // A failure shows as the end of the program's output.
    for (const emitter of [this.child, this.child.stdin]) emitter.on('error', () => undefined);
    const { pid } = this.child;
    if (pid !== undefined) {
      registerProcess(pid);
      this.child.once('exit', () => unregisterProcess(pid));
    }
    this.lines = createInterface(this.child.stdout)[Symbol.asyncIterator]();
  }

  /** `warmUpSeconds` limits the JIT warm-up that precedes the first measurement of each operation. */
  static start(main: MainClass, warmUpSeconds: number, signal: AbortSignal): JavaClient | { readonly missing: string } {
    const compiled = compile(main);
    return 'missing' in compiled ? compiled : new JavaClient(main, compiled.classPath, warmUpSeconds, signal);
  }

  /** Returns the program's line of output. */
  async measure(endpoint: string, operation: string, seconds: number, path: string): Promise<string> {
    const warmUpSeconds = this.warmOperations.has(operation) ? 0 : this.warmUpSeconds;
    this.warmOperations.add(operation);
    this.child.stdin.write(`${endpoint} ${operation} ${seconds} ${warmUpSeconds} ${path}\n`);
    const line = await this.lines.next();
    if (line.done === true) throw new Error(`${this.main} exited during the operation "${operation}"`);
    return line.value;
  }

  close(): void {
    this.child.kill('SIGKILL');
  }
}
