import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import type { GroveCluster } from './grove-cluster';
import type { CommandResult } from './grove-command';
import { repositoryRoot } from './repository';
import { until } from './until';

const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');
export const WAIT_MS = 30_000;

const running = new Set<ChildProcess>();
afterEach(() => {
  for (const child of running) child.kill('SIGKILL');
  running.clear();
});

/** A `grove` process that runs in an empty directory. It is killed at the end of the test. */
export class BackgroundGrove {
  readonly directory: string;
  readonly process: ChildProcess;
  /** Resolves after `grove` and every process that shares its output have exited. */
  readonly ended: Promise<CommandResult>;
  out = '';
  err = '';

  constructor(cluster: GroveCluster, args: readonly string[], environment: Readonly<Record<string, string>> = {}) {
    this.directory = mkdtempSync(join(cluster.directory, 'command-'));
    const env = { ...process.env, GROVE_ENDPOINTS: cluster.endpoints().join(','), ...environment };
    const child = spawn(process.execPath, [GROVE, ...args], { cwd: this.directory, env });
    running.add(child);
    child.stdout.on('data', (data) => (this.out += String(data)));
    child.stderr.on('data', (data) => (this.err += String(data)));
    this.process = child;
    this.ended = new Promise((resolve) => child.once('close', (code) => resolve({ code, out: this.out, err: this.err })));
  }

  /** Returns the path of a file in the working directory. */
  file(name: string): string {
    return join(this.directory, name);
  }

  /** Waits until the stream contains `text` at least `times` times. */
  async shows(stream: 'out' | 'err', text: string, times = 1): Promise<void> {
    await until(`std${stream} contains ${JSON.stringify(text)} ${times} times`, WAIT_MS, () => {
      if (this[stream].split(text).length > times) return true;
      throw new Error(JSON.stringify({ code: this.process.exitCode, out: this.out, err: this.err }));
    });
  }

  stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<CommandResult> {
    this.process.kill(signal);
    return this.ended;
  }
}
