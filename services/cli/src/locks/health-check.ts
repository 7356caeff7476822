import { setTimeout as sleep } from 'node:timers/promises';
import { formatError } from '../errors/cli-error';
import { runCommand, type CommandOptions } from './run-command';

/** Until the first success, checks run at least this often, so that a service is registered soon after it has started. */
const STARTUP_INTERVAL_MS_MAX = 1_000;

export interface HealthCheck extends Pick<CommandOptions, 'settings' | 'note'> {
  /** A shell command. Exit code 0 means healthy. */
  readonly script: string;
  /** The time from the end of one check to the start of the next. */
  readonly intervalMs: number;
  readonly timeoutMs: number;
}

/**
 * Runs the check repeatedly until `signal` is aborted. Calls `onResult` after each check with the reason why it failed, or with null if it
 * passed. Resolves after the last check's processes have exited.
 */
export async function monitorHealth(check: HealthCheck, signal: AbortSignal, onResult: (failure: string | null) => void): Promise<void> {
  const isStopped = (): boolean => signal.aborted;
  let hasPassed = false;
  while (!isStopped()) {
    const failure = await runCheck(check, signal).catch((error: unknown) => formatError(error));
    if (isStopped()) return;
    onResult(failure);
    hasPassed ||= failure === null;
    const delayMs = hasPassed ? check.intervalMs : Math.min(check.intervalMs, STARTUP_INTERVAL_MS_MAX);
    await sleep(delayMs, undefined, { signal }).catch(() => undefined);
  }
}

async function runCheck({ script, timeoutMs, settings = {}, note }: HealthCheck, signal: AbortSignal): Promise<string | null> {
  const ending = new AbortController();
  const end = (): void => ending.abort();
  const timeout = `no result within ${timeoutMs / 1_000} s`;
  const timer = setTimeout(() => ending.abort(timeout), timeoutMs);
  signal.addEventListener('abort', end);
  try {
    const code = await runCommand(['/bin/sh', '-c', script], {
      environment: {},
      settings,
      note,
      signal: ending.signal,
      graceMs: 0,
      stdio: ['ignore', 'ignore', 'inherit'],
      isDetached: true,
      // Signals are meant for the service. A SIGHUP that reloads it must not fail its check.
      onSignal: () => undefined,
      onExit: end,
    });
    if (ending.signal.reason === timeout) return timeout;
    return code === 0 ? null : `exit code ${code}`;
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', end);
  }
}
