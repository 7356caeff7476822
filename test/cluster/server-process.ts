import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, fstatSync, openSync, readFileSync } from 'node:fs';
import { unregisterProcess, registerProcess } from './reaper';

export interface ExitStatus {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export interface ServerCommand {
  /** The name used in error messages. */
  readonly name: string;
  readonly file: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** The file to which stdout and stderr are appended. */
  readonly logFile: string;
}

const ENDING_SIGNALS: readonly NodeJS.Signals[] = ['SIGKILL', 'SIGTERM', 'SIGINT'];
/** The log records of a healthy replica, which would hide the cause of an exit. */
const ROUTINE_LINE = /^\{"level":"(debug|info|warn)"/;
const FIRST_LINES = 3;
const REPORTED_LINES_MAX = 30;
const LINE_CHARS_MAX = 500;

/** A server under test, running as a child process. Signals are sent only to its pid. */
export class ServerProcess {
  readonly ended: Promise<ExitStatus>;
  private readonly child: ChildProcess;
  private end: ExitStatus | null = null;
  /** The offset in the log file at which the output of this process begins. */
  private readonly logStart: number;
  private isExitExpected = false;
  private isEndRequested = false;

  constructor(private readonly command: ServerCommand) {
    const log = openSync(command.logFile, 'a');
    this.logStart = fstatSync(log).size;
    this.child = spawn(command.file, command.args, {
      stdio: ['ignore', log, log],
      env: { ...process.env, ...command.env },
      ...(command.cwd === undefined ? {} : { cwd: command.cwd }),
    });
    closeSync(log);
    const { pid } = this.child;
    if (pid !== undefined) registerProcess(pid);
    this.ended = new Promise((resolve, reject) => {
      this.child.once('error', reject);
      this.child.once('exit', (code, signal) => {
        if (pid !== undefined) unregisterProcess(pid);
        this.end = { code, signal };
        resolve(this.end);
      });
    });
    // Avoid an unhandled rejection if no caller awaits `ended`.
    this.ended.catch(() => undefined);
  }

  get pid(): number {
    const { pid } = this.child;
    if (pid === undefined) throw new Error(`${this.command.name} did not start: ${this.command.file}`);
    return pid;
  }

  /** The exit status, or null while the process is running. */
  get exitStatus(): ExitStatus | null {
    return this.end;
  }

  signal(signal: NodeJS.Signals): void {
    if (this.end !== null || this.child.pid === undefined) return;
    this.isEndRequested ||= ENDING_SIGNALS.includes(signal);
    this.child.kill(signal);
  }

  /** Declares that the process may exit, or has exited, without a signal from `signal` or `stop`. */
  expectExit(): void {
    this.isExitExpected = true;
  }

  /**
   * Describes the exit with the start of the output, unless the process is running or its exit was requested or expected. A crash during a
   * graceful shutdown was not requested.
   */
  get unexpectedExit(): string | null {
    const { end } = this;
    if (end === null || this.isExitExpected) return null;
    if (this.isEndRequested && (end.signal === null || ENDING_SIGNALS.includes(end.signal))) return null;
    const { name, logFile } = this.command;
    const lines = readFileSync(logFile).subarray(this.logStart).toString().trimEnd().split('\n');
    const start = lines.filter((line, at) => at < FIRST_LINES || !ROUTINE_LINE.test(line)).slice(0, REPORTED_LINES_MAX);
    const heading = `${name} exited unexpectedly (${end.signal ?? `exit code ${end.code}`}); its output in ${logFile} starts with:`;
    return [heading, ...start.map((line) => line.slice(0, LINE_CHARS_MAX))].join('\n');
  }

  /** Sends a signal and waits for the process to exit. If the process is still running after `graceMs`, kills it and throws. */
  async stop(signal: NodeJS.Signals, graceMs: number): Promise<ExitStatus> {
    this.signal(signal);
    let killed = false;
    const timer = setTimeout(() => {
      killed = true;
      this.signal('SIGKILL');
    }, graceMs);
    try {
      const end = await this.ended;
      if (killed) throw new Error(`${this.command.name} did not exit within ${graceMs} ms of ${signal}; log: ${this.command.logFile}`);
      return end;
    } finally {
      clearTimeout(timer);
    }
  }

  /** Returns the last lines of the log, for error messages. */
  logTail(lines = 15): string {
    try {
      return readFileSync(this.command.logFile, 'utf8').trimEnd().split('\n').slice(-lines).join('\n');
    } catch {
      return '';
    }
  }
}

/** Returns a process's CPU time in milliseconds and resident memory in bytes, or null if unavailable. Linux only. */
export function processUsage(pid: number, only?: 'main thread'): { readonly cpuMs: number; readonly residentBytes: number } | null {
  try {
    const stat = readFileSync(only === undefined ? `/proc/${pid}/stat` : `/proc/${pid}/task/${pid}/stat`, 'utf8');
    // The command name in /proc/PID/stat is in parentheses and may contain spaces, so split only the text that follows it.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const CLOCK_TICK_MS = 10;
    const PAGE_BYTES = 4096;
    return {
      cpuMs: (Number(fields[11]) + Number(fields[12])) * CLOCK_TICK_MS,
      residentBytes: Number(fields[21]) * PAGE_BYTES,
    };
  } catch {
    return null;
  }
}
