import { spawn, type ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Runnable } from './programs';

interface Worker {
  readonly child: ChildProcess;
  /** The fencing token with which the worker believes it holds the lock, or null. */
  token: number | null;
}

/**
 * Simulates the resource that the lock protects. A worker reports each time it enters a critical section, writes, or leaves the section,
 * and then waits for a reply. The recorded order is therefore the real order.
 */
export class CriticalSections {
  entered = 0;
  /** The longest interval between the starts of two critical sections, in milliseconds. */
  longestGapMs = 0;
  /** The number of writes rejected because of a stale fencing token. */
  refused = 0;
  /** The number of critical sections in which the worker noticed, before writing, that it had lost the lock. */
  late = 0;
  readonly faults: string[] = [];
  /** Whether overlapping critical sections count as a failure. They cannot overlap unless a worker is paused. */
  isStrict = true;
  private readonly workers: Worker[] = [];
  private newestToken = 0;
  private newestWritten = 0;
  private enteredMs = 0;
  private ended: (() => void) | null = null;
  private stopped: ((child: ChildProcess) => void) | null = null;

  constructor(private readonly targetCount: number) {}

  start({ file, args, env }: Runnable, endpoints: readonly string[], path: string, workMs: number): void {
    const child = spawn(file, [...args, endpoints.join(','), path, String(workMs)], {
      env: { ...process.env, ...env },
      stdio: ['pipe', 'pipe', 'pipe'],
    });
    const worker: Worker = { child, token: null };
    this.workers.push(worker);
    createInterface({ input: child.stdout }).on('line', (line) => {
      const [word = '', token = '0'] = line.split(' ');
      this.onReport(worker, word, Number(token));
      if (word === 'enters') this.stopped?.(child);
      child.stdin.write(this.entered < this.targetCount ? 'go\n' : 'stop\n');
    });
    child.stdin.on('error', () => undefined);
    child.stderr.setEncoding('utf8').on('data', (output: string) => this.faults.push(output));
    child.once('exit', () => {
      if (this.workers.every(({ child: { exitCode, signalCode } }) => exitCode !== null || signalCode !== null)) this.ended?.();
    });
  }

  /** Pauses the next worker that enters a critical section, before that worker writes. */
  stopHolder(): Promise<ChildProcess> {
    return new Promise((resolve) => {
      this.stopped = (child) => {
        this.stopped = null;
        child.kill('SIGSTOP');
        resolve(child);
      };
    });
  }

  /** Waits for all workers to exit. On timeout, kills them and records a failure. */
  async end(timeoutMs: number): Promise<void> {
    const timer = setTimeout(() => {
      this.faults.push(`${this.entered} of ${this.targetCount} sections in ${timeoutMs} ms`);
      this.kill();
    }, timeoutMs);
    await new Promise<void>((resolve) => (this.ended = resolve));
    clearTimeout(timer);
  }

  kill(): void {
    for (const { child } of this.workers) child.kill('SIGKILL');
  }

  private onReport(worker: Worker, word: string, token: number): void {
    if (word === 'enters') this.enter(worker, token);
    else if (word === 'late') this.late += 1;
    else if (word === 'leaves') worker.token = null;
    else if (word === 'works') {
      if (token < this.newestWritten) this.refused += 1;
      this.newestWritten = Math.max(this.newestWritten, token);
      if (this.isStrict && token !== this.newestToken)
        this.faults.push(`write with token ${token} while token ${this.newestToken} holds the lock`);
    }
  }

  private enter(worker: Worker, token: number): void {
    const nowMs = performance.now();
    this.entered += 1;
    if (this.newestToken !== 0) this.longestGapMs = Math.max(this.longestGapMs, nowMs - this.enteredMs);
    this.enteredMs = nowMs;
    // The lock is granted in fencing token order.
    if (token <= this.newestToken) this.faults.push(`token ${token} entered after token ${this.newestToken}`);
    this.newestToken = token;
    const inside = this.workers.filter((each) => each.token !== null);
    if (this.isStrict && inside.length > 0)
      this.faults.push(`token ${token} entered while ${inside.map((each) => each.token).join()} held the lock`);
    worker.token = token;
  }
}
