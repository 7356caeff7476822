import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { createInterface } from 'node:readline';
import { registerProcess, unregisterProcess } from '../../cluster/reaper';
import { until } from '../../cluster/until';
import type { Library } from './libraries';

const SESSIONS = 100;
const OPERATIONS_PER_SECOND = { read: 10, write: 10, watch: 1, lock: 1 };
const CONNECT_MS_MAX = 120_000;
/** An operation that takes longer fails the run. It would otherwise be missing from the percentiles. */
const OPERATION_MS_MAX = 10_000;
const ERROR_CHARACTERS_KEPT = 2_000;

/**
 * Runs a library's program, and sends it operations at random times, whether or not the earlier ones have completed.
 *
 * The program's arguments are the endpoints and the number of sessions. It prints `ready` once they are open. For each input line
 * `OPERATION SESSION`, it prints `OPERATION SESSION MILLISECONDS`, and it exits after any error. Each session has znodes of its own:
 *
 * - `read` and `write` get and set 100 bytes.
 * - `watch` lets the next session change a znode that this one watches, and ends when the event arrives.
 * - `lock` ends when the uncontended lock is held. The program then releases it.
 */
export class PacedLoad {
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly exited: Promise<unknown>;
  private readonly timers = new Map<string, NodeJS.Timeout>();
  /** The start time of each operation in flight, by its input line. */
  private readonly inFlight = new Map<string, number>();
  private latencies = new Map<string, number[]>();
  private isConnected = false;
  private hasExited = false;
  private errors = '';

  constructor(
    private readonly library: Library,
    endpoints: readonly string[],
  ) {
    const [file, ...args] = library.command;
    this.child = spawn(file, [...args, endpoints.join(','), String(SESSIONS)]);
    const { pid } = this.child;
    if (pid !== undefined) registerProcess(pid);
    const noteError = (text: string): void => void (this.errors = (this.errors + text).slice(-ERROR_CHARACTERS_KEPT));
    for (const emitter of [this.child, this.child.stdin]) emitter.on('error', (error: Error) => noteError(error.message));
    this.child.stderr.setEncoding('utf8').on('data', noteError);
    this.exited = new Promise((resolve) => this.child.once('close', resolve)).then(() => {
      this.hasExited = true;
      if (pid !== undefined) unregisterProcess(pid);
    });
    createInterface(this.child.stdout).on('line', (line) => this.onLine(line));
  }

  async untilConnected(signal: AbortSignal): Promise<void> {
    await until(
      `the ${this.library.name} client has opened its sessions`,
      CONNECT_MS_MAX,
      () => this.isConnected || this.hasExited || signal.aborted,
    );
    signal.throwIfAborted();
    this.throwIfFailed();
  }

  start(): void {
    for (const [operation, rate] of Object.entries(OPERATIONS_PER_SECOND)) this.schedule(operation, rate);
  }

  /** Returns the latencies since the last call, by operation. @throws Error if the program has exited or an operation is overdue. */
  takeLatencies(): [string, number[]][] {
    this.throwIfFailed();
    const { latencies } = this;
    this.latencies = new Map();
    return Object.keys(OPERATIONS_PER_SECOND).flatMap((operation) => {
      const values = latencies.get(operation);
      return values === undefined ? [] : [[operation, values]];
    });
  }

  /** Sends no more operations. The sessions stay open. */
  pause(): void {
    for (const timer of this.timers.values()) clearTimeout(timer);
  }

  async stop(): Promise<void> {
    this.pause();
    this.child.kill('SIGKILL');
    await this.exited;
  }

  /** The intervals are exponentially distributed, so that the operations do not synchronize with a server's timers or with another load. */
  private schedule(operation: string, rate: number): void {
    const send = (): void => {
      this.schedule(operation, rate);
      const line = `${operation} ${Math.floor(Math.random() * SESSIONS)}`;
      if (this.inFlight.has(line)) return;
      this.inFlight.set(line, performance.now());
      this.child.stdin.write(`${line}\n`);
    };
    this.timers.set(operation, setTimeout(send, (-Math.log(1 - Math.random()) * 1_000) / rate));
  }

  private onLine(line: string): void {
    const [operation = '', session, ms] = line.split(' ');
    if (operation === 'ready') this.isConnected = true;
    if (!this.inFlight.delete(`${operation} ${session}`)) return;
    this.latencies.getOrInsert(operation, []).push(Number(ms));
  }

  private throwIfFailed(): void {
    const { name } = this.library;
    if (this.hasExited) throw new Error(`the ${name} client has exited: ${this.errors.trim()}`);
    for (const [line, startMs] of this.inFlight) {
      if (performance.now() - startMs > OPERATION_MS_MAX) throw new Error(`the ${name} client did not complete "${line}"`);
    }
  }
}
