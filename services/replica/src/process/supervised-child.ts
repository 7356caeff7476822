import { fork, type ChildProcess, type ForkOptions } from 'node:child_process';
import type { Logger } from '../telemetry';

/** A child process with an IPC channel. Its owner decides whether and when to start another. */
export class SupervisedChild<Command extends object> {
  readonly process: ChildProcess;
  /** Resolves with the reason after the process has exited or failed to start. */
  readonly ended: Promise<string>;
  /** Like `ended`, but follows the last message and the last output. */
  readonly closed: Promise<string>;
  private isUnresponsive = false;

  constructor(program: string, args: readonly string[], options: ForkOptions) {
    this.process = fork(program, args, { stdio: ['ignore', 'ignore', 'pipe', 'ipc'], serialization: 'advanced', ...options });
    this.ended = this.reasonAfter('exit').finally(() => this.kill());
    this.closed = this.reasonAfter('close');
  }

  /**
   * Logs the child's standard error. A child must not inherit it: that makes the pipe blocking, and with it the log's, if they are the same.
   */
  logStderr(logger: Pick<Logger, 'log'>, name: string): void {
    this.process.stderr?.setEncoding('utf8').on('data', (output: string) => logger.log('error', `${name} wrote to stderr`, { output }));
  }

  /** Kills the process if it sends no message for more than `silentMax` intervals. Sends `beat`, if given, once per interval. */
  expectHeartbeats(intervalMs: number, silentMax: number, beat?: Command): void {
    let silent = 0;
    this.process.on('message', () => (silent = 0));
    const timer = setInterval(() => {
      this.isUnresponsive ||= ++silent > silentMax;
      if (this.isUnresponsive) this.kill();
      else if (beat !== undefined) this.send(beat);
    }, intervalMs).unref();
    void this.ended.then(() => clearInterval(timer));
  }

  /** Does nothing if the process has ended or failed to start. */
  send(command: Command): void {
    if (this.process.connected) this.process.send(command, () => undefined);
  }

  kill(): void {
    if (this.process.pid !== undefined) this.process.kill('SIGKILL');
  }

  private reasonAfter(event: 'exit' | 'close'): Promise<string> {
    return new Promise((resolve) => {
      this.process.on('error', ({ message }) => resolve(message));
      this.process.once(event, (code: number | null, signal: string | null) =>
        resolve(this.isUnresponsive ? 'unresponsive' : (signal ?? `exit code ${String(code)}`)),
      );
    });
  }
}
