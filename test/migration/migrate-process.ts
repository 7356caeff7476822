import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { registerProcess, unregisterProcess } from '../cluster/reaper';
import { repositoryRoot } from '../cluster/repository';
import { superuser } from '../cluster/superuser';

const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');
const STDERR_TAIL_CHARACTERS = 4_000;

/** A line of the command's `--json` output. */
export interface MigrateEvent {
  readonly event: string;
  readonly [field: string]: unknown;
}

interface MigrateProcessOptions {
  readonly signal?: AbortSignal | undefined;
  readonly nodeArgs?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

/** A running `grove migrate`, authenticated as the superuser. `args` starts with the subcommand. */
export class MigrateProcess {
  readonly pid: number;
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly lines: AsyncIterator<string, undefined>;
  private readonly closed: Promise<number | null>;
  private stderr = '';

  constructor(
    endpoints: readonly string[],
    args: readonly string[],
    private readonly log: (line: string) => void,
    { signal, nodeArgs = [], env }: MigrateProcessOptions = {},
  ) {
    const global = ['--endpoints', endpoints.join(','), ...superuser.args, '--json'];
    this.child = spawn(process.execPath, [...nodeArgs, GROVE, ...global, 'migrate', ...args], { env: { ...process.env, ...env } });
    if (this.child.pid === undefined) throw new Error(`failed to start ${GROVE}`);
    this.pid = this.child.pid;
    registerProcess(this.pid);
    const kill = (): void => void this.child.kill('SIGKILL');
    signal?.addEventListener('abort', kill);
    this.closed = new Promise<number | null>((resolve) => this.child.once('close', resolve)).finally(() => {
      signal?.removeEventListener('abort', kill);
      unregisterProcess(this.pid);
    });
    this.child.stdin.on('error', () => undefined);
    this.child.stderr.setEncoding('utf8').on('data', (text: string) => (this.stderr = (this.stderr + text).slice(-STDERR_TAIL_CHARACTERS)));
    this.lines = createInterface({ input: this.child.stdout })[Symbol.asyncIterator]();
  }

  /** Waits for an event. @throws Error if the command exits first. */
  async event(name: string): Promise<MigrateEvent> {
    for (;;) {
      const { value: line } = await this.lines.next();
      if (line === undefined) throw new Error(`grove migrate exited with ${await this.closed} before "${name}":\n${this.stderr}`);
      this.log(line);
      const event = JSON.parse(line) as MigrateEvent;
      if (event.event === name) return event;
    }
  }

  /** Writes a line to the command's standard input, and leaves it open. */
  type(line: string): void {
    this.child.stdin.write(`${line}\n`);
  }

  requestSwitch(): void {
    this.child.stdin.write('switch\n');
  }

  /** Waits for the command to exit, and returns the remaining events. */
  async outcome(): Promise<{ readonly code: number | null; readonly events: MigrateEvent[]; readonly text: string }> {
    const lines: string[] = [];
    for (let line = await this.lines.next(); line.value !== undefined; line = await this.lines.next()) lines.push(line.value);
    const code = await this.closed;
    return { code, events: lines.map((line) => JSON.parse(line) as MigrateEvent), text: `${lines.join('\n')}\n${this.stderr}` };
  }

  /** Waits for the command to exit. @throws Error if it fails. */
  async succeeded(): Promise<void> {
    const code = await this.closed;
    if (code !== 0) throw new Error(`grove migrate exited with ${code}:\n${this.stderr}`);
  }

  async kill(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.closed;
  }
}
