import { spawn, type ChildProcessByStdio } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { registerProcess, unregisterProcess } from '../../cluster/reaper';
import { repositoryRoot } from '../../cluster/repository';
import { RECOVERY_MS, WRITE_INTERVAL_MS, type Holders, type HoldersPlan, type Outcome } from './holders';

const SOURCE = join(repositoryRoot, 'test', 'bench', 'disturbances', 'CuratorHolders.java');
/** The load is light, so an optimizing compiler and a concurrent collector would only take CPU time from the servers. */
const JVM_FLAGS = ['-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];

/** Runs CuratorHolders.java. One JVM serves any number of measurements. */
export class CuratorHolders implements Holders {
  private readonly child: ChildProcessByStdio<Writable, Readable, null>;
  private readonly lines: AsyncIterator<string>;

  constructor(classPath: string) {
    const args = [...JVM_FLAGS, '-cp', classPath, SOURCE, String(WRITE_INTERVAL_MS), String(RECOVERY_MS)];
    this.child = spawn('java', args, { stdio: ['pipe', 'pipe', 'inherit'] });
    // A failure shows as the end of the program's output.
    for (const emitter of [this.child, this.child.stdin]) emitter.on('error', () => undefined);
    const { pid } = this.child;
    if (pid !== undefined) {
      registerProcess(pid);
      this.child.once('exit', () => unregisterProcess(pid));
    }
    this.lines = createInterface(this.child.stdout)[Symbol.asyncIterator]();
  }

  async start({ root, sessionTimeoutMs, endpoints }: HoldersPlan): Promise<void> {
    await this.send(`start ${root} ${sessionTimeoutMs} ${endpoints.join(',')}`);
  }

  async recover(): Promise<void> {
    await this.send('recover');
  }

  stop(): Promise<Outcome[]> {
    return this.send('stop');
  }

  close(): void {
    this.child.kill('SIGKILL');
  }

  private async send(command: string): Promise<Outcome[]> {
    this.child.stdin.write(`${command}\n`);
    const line = await this.lines.next();
    if (line.done === true) throw new Error(`the Curator program exited during "${command}"`);
    return JSON.parse(line.value) as Outcome[];
  }
}
