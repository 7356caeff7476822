import { spawn, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';
import { until } from '../cluster/until';

const command = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');

/** Calls an RPC as the page of the console at `url` would, and returns the response body. */
export async function callConsole(url: string, path: string): Promise<unknown> {
  const { origin, hash } = new URL(url);
  const headers = { origin, 'content-type': 'application/json', authorization: `Bearer ${hash.slice(1)}` };
  return (await fetch(origin + path, { method: 'POST', headers, body: '{}' })).json();
}

/** A `grove console` child process. */
export class RunningConsole {
  private constructor(
    private readonly child: ChildProcess,
    private readonly args: readonly string[],
    /** The printed URL, including the access token. */
    readonly url: string,
  ) {}

  static start(endpoints: readonly string[], ...options: readonly string[]): Promise<RunningConsole> {
    return RunningConsole.spawn([command, '--endpoints', endpoints.join(','), ...options, 'console'], 0);
  }

  private static async spawn(args: readonly string[], port: number): Promise<RunningConsole> {
    const child = spawn(process.execPath, [...args, '--port', String(port)], { stdio: ['ignore', 'pipe', 'pipe'] });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (piece: Buffer) => (output += piece.toString()));
    const url = await until('the console URL', 20_000, () => {
      const [, address] = /^(http:\S+)\n/m.exec(output) ?? [];
      if (address === undefined) throw new Error(output);
      return address;
    });
    return new RunningConsole(child, args, url);
  }

  get port(): number {
    return Number(new URL(this.url).port);
  }

  signal(name: 'SIGSTOP' | 'SIGCONT'): void {
    this.child.kill(name);
  }

  /** Returns a new process on the same port, which has another access token. */
  async restart(): Promise<RunningConsole> {
    await this.stop();
    return RunningConsole.spawn(this.args, this.port);
  }

  /** Sends SIGINT and returns the exit code. */
  async stop(): Promise<number | null> {
    this.child.kill('SIGINT');
    await until('the console to exit', 10_000, () => this.child.exitCode !== null || this.child.signalCode !== null);
    return this.child.exitCode;
  }
}
