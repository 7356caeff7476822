import { spawn, type ChildProcess, type StdioOptions } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { constants } from 'node:os';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isatty } from 'node:tty';
import { formatError, usageError } from '../errors/cli-error';
import { hasNoTerminal, isUnderNohup, survivesHangup } from '../output/hangup';
import { reportZombies } from './first-process';
import { startWatchdog } from './job-watchdog';
import { isInBackground, leavesOf, ownSession, sharedSession, type JobProcesses } from './job-processes';

/** The forwarded signals that always ask a program to exit. SIGHUP is not among them, because many services reload on it. */
export const STOP_SIGNALS: ReadonlySet<NodeJS.Signals> = new Set(['SIGINT', 'SIGTERM', 'SIGQUIT']);

export const FORWARDED_SIGNALS = [
  'SIGINT',
  'SIGTERM',
  'SIGHUP',
  'SIGQUIT',
  'SIGUSR1',
  'SIGUSR2',
  'SIGALRM',
  'SIGVTALRM',
  'SIGXCPU',
  'SIGABRT',
  'SIGIO',
  'SIGPWR',
] as const;

/**
 * Signals that some services use as commands: Apache stops on SIGWINCH, and Gunicorn changes its number of workers on SIGTTIN and SIGTTOU.
 * They go only to the command itself. At a terminal, they keep their meaning for job control, and reach the command directly.
 */
export const CONTROL_SIGNALS = ['SIGWINCH', 'SIGTTIN', 'SIGTTOU'] as const;

/** Replaces the shell with a command that ignores SIGHUP unless it installs a handler, as under `nohup`. */
const NOHUP_SCRIPT = 'trap "" HUP; exec "$@"';

const EXIT_POLL_MS = 50;
/** The time for a shell to reap a child that was killed, and the deepest nesting that is ended in that way. */
const LEAF_ROUND_MS = 25;
const LEAF_ROUNDS = 20;
/** How often to send the current list of the command's processes to the watchdog, if the command runs at a terminal. */
const TRACK_EVERY_MS = 1_000;
/** Time to wait for child processes after the command has exited, before printing a message that they are still running. */
const QUIET_MS = 1_000;

export interface CommandOptions {
  /** Environment variables for the command, in addition to those that it inherits. They also identify the command's processes. */
  readonly environment: Readonly<Record<string, string>>;
  /** Further variables. They do not identify the command's processes, which may change them. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Aborting this signal terminates the command: it is sent SIGTERM, and then SIGKILL after `graceMs`. */
  readonly signal: AbortSignal;
  readonly graceMs: number;
  readonly note: (line: string) => void;
  /** What would expire if this process were suspended. If set, Ctrl-Z is ignored. */
  readonly holds?: 'the lock' | 'the registration';
  /** True if the command is a service, for which a SIGHUP without a terminal is a request to reload. */
  readonly isService?: boolean;
  /** Default: the streams of this process. */
  readonly stdio?: StdioOptions;
  /** Gives the command its own POSIX session even at a terminal, so that Ctrl-C reaches it only through this process. */
  readonly isDetached?: boolean;
  /** Decides whether and when a signal is forwarded. Default: immediately. */
  readonly onSignal?: (name: NodeJS.Signals, forward: () => void) => void;
  /** Called when the command itself has exited. The processes that it started may still be running. */
  readonly onExit?: () => void;
}

/**
 * Runs a command and forwards termination signals to it. Returns the exit code as a shell does: 128 + N after signal
 * N, 127 if the command is not found, and 126 if it cannot be executed. Resolves only after the processes that the command started (except
 * with setsid) have also exited.
 */
export async function runCommand(command: readonly string[], options: CommandOptions): Promise<number> {
  const [file = ''] = command;
  const { environment, signal, graceMs, note, holds, onSignal } = options;
  if (file === '') throw usageError('the command is empty; check the variable that should name it');
  // At a terminal, the command stays in the foreground process group so that it can read input and receive Ctrl-C. Without a terminal, the
  // command gets its own POSIX session, so that all processes that it starts can be terminated together.
  const hasTerminal = [0, 1, 2].some((descriptor) => isatty(descriptor));
  const isAtTerminal = hasTerminal && options.isDetached !== true;
  let job: JobProcesses = { targets: () => [] };
  let child: ChildProcess | undefined;
  const kill = (name: NodeJS.Signals): void => job.targets().forEach((target) => sendSignal(target, name));
  // Forward signals to the command. Do not forward SIGINT if this process runs in the foreground of a terminal: Ctrl-C then already reaches
  // the command directly, and many programs treat a second SIGINT as a request to skip their cleanup.
  const forwardSignal = (name: NodeJS.Signals): void => {
    if (name === 'SIGINT' && isAtTerminal && !isInBackground()) return;
    if (name === 'SIGHUP' && survivesHangup() && !isUnderNohup && !(hasNoTerminal && options.isService === true)) return;
    const forward = (): void => (CONTROL_SIGNALS.some((each) => each === name) ? void child?.kill(name) : kill(name));
    if (onSignal === undefined) forward();
    else onSignal(name, forward);
  };
  const forwarded = isAtTerminal ? FORWARDED_SIGNALS : [...FORWARDED_SIGNALS, ...CONTROL_SIGNALS];
  // Refuse to be suspended (Ctrl-Z). If this process were suspended, its session would expire, and the command could run concurrently with
  // the next lock holder.
  const refuseToSuspend = (): void => {
    // Ctrl-Z has already suspended the other processes in the foreground process group, so resume them.
    if (hasTerminal) sendSignal(0, 'SIGCONT');
    note(`grove: ignoring SIGTSTP while the command runs, because ${holds} would expire while grove is suspended`);
  };
  let killTimer: NodeJS.Timeout | undefined;
  let trackTimer: NodeJS.Timeout | undefined;
  const end = (): void => {
    // Node.js cannot reap orphans. As a container's first process, it would inherit every process that dies after its parent.
    if (process.pid === 1 && graceMs === 0) killLeaves(LEAF_ROUNDS);
    else terminate();
  };
  const killLeaves = (rounds: number): void => {
    for (const pid of leavesOf(child?.pid ?? 0)) sendSignal(pid, 'SIGKILL');
    killTimer = setTimeout(() => (rounds > 1 ? killLeaves(rounds - 1) : terminate()), LEAF_ROUND_MS);
  };
  const terminate = (): void => {
    kill('SIGTERM');
    const killAll = (): void => {
      kill('SIGKILL');
      killTimer = setTimeout(killAll, EXIT_POLL_MS);
    };
    killTimer = setTimeout(killAll, graceMs);
  };
  for (const name of forwarded) process.on(name, forwardSignal);
  if (holds !== undefined) process.on('SIGTSTP', refuseToSuspend);
  reportZombies(note);
  const watchdog = startWatchdog(graceMs, isAtTerminal ? environment : null);
  try {
    const [program = '', ...programArgs] =
      isUnderNohup && existsSync('/bin/sh') ? ['/bin/sh', '-c', NOHUP_SCRIPT, 'grove', ...command] : command;
    const started = spawn(program, programArgs, {
      stdio: options.stdio ?? 'inherit',
      env: { ...process.env, ...options.settings, ...environment },
      detached: !isAtTerminal,
    });
    child = started;
    if (started.pid === undefined) {
      const [error] = (await once(started, 'error')) as [NodeJS.ErrnoException];
      const candidates = file.includes('/') ? [file] : (process.env['PATH'] ?? '').split(delimiter).map((each) => join(each, file));
      const missing = candidates.some((each) => existsSync(each)) ? 'the interpreter in its #! line was not found' : 'command not found';
      note(`grove: ${file}: ${error.code === 'ENOENT' ? missing : formatError(error)}`);
      return error.code === 'ENOENT' ? 127 : 126;
    }
    job = isAtTerminal
      ? sharedSession(started.pid, () => started.exitCode === null && started.signalCode === null, environment)
      : ownSession(started.pid);
    watchdog.watch([isAtTerminal ? started.pid : -started.pid]);
    if (isAtTerminal) trackTimer = setInterval(() => watchdog.watch(job.targets()), TRACK_EVERY_MS);
    if (signal.aborted) end();
    else signal.addEventListener('abort', end, { once: true });
    const [code, endedBy] = (await once(started, 'exit')) as [number | null, NodeJS.Signals | null];
    options.onExit?.();
    await untilExited(job, (targets) => {
      const names = targets.map((target) => (target < 0 ? `process group ${-target}` : `process ${target}`)).join(', ');
      const waiting = holds === 'the lock' ? 'keeping the lock' : 'waiting';
      if (!signal.aborted) note(`grove: ${file} has exited; ${waiting} until the processes that it started have exited (${names})`);
    });
    return endedBy === null ? (code ?? 1) : 128 + constants.signals[endedBy];
  } finally {
    // A signal that `onSignal` has delayed must not reach a later process with the same ID.
    job = { targets: () => [] };
    watchdog.dismiss();
    clearTimeout(killTimer);
    clearInterval(trackTimer);
    signal.removeEventListener('abort', end);
    for (const name of forwarded) process.off(name, forwardSignal);
    process.off('SIGTSTP', refuseToSuspend);
  }
}

/** Waits until all of the job's processes have exited. Calls `onSlow` once if that takes longer than `QUIET_MS`. */
async function untilExited(job: JobProcesses, onSlow: (targets: readonly number[]) => void): Promise<void> {
  let reportAtMs = performance.now() + QUIET_MS;
  for (;;) {
    const targets = job.targets();
    // List the processes twice, because a listing is not atomic. If a process forks and then exits during a listing, that listing can miss
    // both the process and its child.
    if (targets.length === 0 && job.targets().length === 0) return;
    if (targets.length > 0 && performance.now() >= reportAtMs) {
      onSlow(targets);
      reportAtMs = Infinity;
    }
    await sleep(EXIT_POLL_MS);
  }
}

function sendSignal(target: number, name: NodeJS.Signals): void {
  try {
    process.kill(target, name);
  } catch {
    // Ignore the error, which means that the process has already exited.
  }
}
