import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode } from '@grove/typescript';
import type { Recipes } from '@grove/typescript/recipes';
import { explainNoSession } from '../client/connection-error';
import { longRunningOptions, type Context } from '../client/context';
import { reportingDelay } from '../client/session';
import { CliError, LOCAL_CLUSTER_HINT, formatError, hasCode } from '../errors/cli-error';
import { recipesPackage } from './load-recipes';
import type { CommandOptions } from './run-command';

/** The session of the subcommands that run a command: `lock`, `elect`, `register` and `watch`. It is replaced if it expires. */

const POLL_INTERVAL_MS = 2_000;
/** A shorter interruption is not reported. */
const OUTAGE_MS_MIN = 1_000;
/** A longer wait for the first connection is logged, because the address may be wrong. */
const LONG_WAIT_MS = 10_000;
const CLOSE_MS_MAX = 2_000;
/** A timer can fire slightly early. */
const TIMER_SLACK_MS = 50;

const FIXED_CREDENTIALS_HINT =
  '. If the credentials have changed, restart grove, which reads only a regular --auth-file or --token-file again';

/** Connects to the cluster. Rejects with the reason of `stopping` if that is aborted first. */
export async function openRecipes(context: Context, connectTimeoutMs: number, stopping: AbortSignal): Promise<Recipes> {
  const { connectRecipes } = await recipesPackage();
  stopping.throwIfAborted();
  const startMs = performance.now();
  const connecting = connectRecipes(longRunningOptions(context, { shuffleEndpoints: false, connectTimeoutMs })).catch(
    async (error: unknown) => {
      const hasTimedOut = performance.now() - startMs >= connectTimeoutMs - TIMER_SLACK_MS;
      const explained = await explainNoSession(context, error);
      throw hasTimedOut ? withWaitHint(context, explained) : explained;
    },
  );
  const interrupted = new Promise<never>((_, reject) => {
    stopping.addEventListener('abort', () => reject(stopping.reason as Error), { once: true });
  });
  interrupted.catch(() => undefined);
  const waiting = `grove: no replica at ${context.endpoints.join(', ')} has responded yet; retrying for up to ${connectTimeoutMs / 1_000} s`;
  const timer = connectTimeoutMs > LONG_WAIT_MS ? setTimeout(() => context.terminal.note(waiting), LONG_WAIT_MS) : undefined;
  return reportingDelay(context.terminal, Promise.race([connecting, interrupted])).finally(() => clearTimeout(timer));
}

/** These commands often start at boot, before the cluster does. */
function withWaitHint({ fallbackEndpoint }: Context, error: unknown): CliError {
  const message = fallbackEndpoint === null ? formatError(error).replace(LOCAL_CLUSTER_HINT, '') : formatError(error);
  return new CliError(`${message}. To wait for a cluster that is still starting, pass a longer --timeout, such as --timeout 10m`);
}

/** Closes the session, which deletes its ephemeral znodes. Returns false if no replica responded in time; the session then expires. */
export function closeRecipes(grove: Recipes): Promise<boolean> {
  const wasConnected = grove.state === 'CONNECTED';
  return Promise.race([grove.close().then(() => wasConnected), sleep(CLOSE_MS_MAX, false, { ref: false })]);
}

/** Returns the options of `runCommand` that are the same for every subcommand. */
export function commandOptions(context: Context, grove: Recipes): Pick<CommandOptions, 'settings' | 'graceMs' | 'note'> {
  return {
    // The paths that the command receives are relative to the chroot, so a `grove` command in the job must use the same chroot.
    settings: context.chroot === '/' && context.environment['GROVE_CHROOT'] === undefined ? {} : { GROVE_CHROOT: context.chroot },
    // If the session is about to expire, a lock's abort signal fires when a third of the session timeout is left. The command then gets a
    // quarter of the session timeout to exit before it is killed, so it stops before another client can acquire the lock.
    graceMs: grove.client.sessionTimeoutMs / 4,
    note: (line) => context.terminal.note(line),
  };
}

/**
 * Prints a message when the cluster becomes unreachable and when it is reachable again, because the command otherwise waits silently
 * through an outage. Returns a function that stops the messages.
 */
export function reportOutages({ terminal, endpoints }: Context, grove: Recipes, consequence: string): () => void {
  let wasReachable = true;
  let timer: NodeJS.Timeout | undefined;
  const report = (): void => {
    timer = undefined;
    const { state } = grove;
    // Neither is an outage: the recipes report rejected credentials, and only this process closes its session.
    if (state === 'AUTH_FAILED' || state === 'CLOSED') return;
    const isReachable = state === 'CONNECTED' || state === 'CONNECTING';
    if (isReachable === wasReachable) return;
    wasReachable = isReachable;
    terminal.note(`grove: ${isReachable ? 'reconnected' : `no replica at ${endpoints.join(', ')} is available; ${consequence}`}`);
  };
  const reportLater = (): void => void (timer ??= setTimeout(report, OUTAGE_MS_MIN));
  const stopListening = grove.onState(reportLater);
  reportLater();
  return () => {
    stopListening();
    clearTimeout(timer);
  };
}

/** Reports a failure that is retried: each new cause once, and then the recovery. */
export class RetryReport {
  private lastCause: string | null = null;
  private failedMs = 0;
  private readonly timer: NodeJS.Timeout;

  /** `action` completes "cannot …", as in "read /config". */
  constructor(
    private readonly context: Context,
    private readonly action: string,
    isRecovered: (sinceFailureMs: number) => boolean,
  ) {
    this.timer = setInterval(() => {
      if (this.lastCause === null || !isRecovered(performance.now() - this.failedMs)) return;
      this.lastCause = null;
      context.terminal.note(`grove: can ${action} again`);
    }, POLL_INTERVAL_MS);
  }

  failed(error: unknown): void {
    const isFixed = hasCode(error, ErrorCode.AUTHFAILED) && this.context.auth.every(({ credential }) => typeof credential !== 'function');
    const message = formatError(error) + (isFixed ? FIXED_CREDENTIALS_HINT : '');
    this.failedMs = performance.now();
    // The name of a lock node or registration has a new UUID at each attempt.
    const cause = message.replace(/_c_[0-9a-f-]+/g, '');
    if (cause !== this.lastCause) this.context.terminal.note(`grove: cannot ${this.action}; retrying every second: ${message}`);
    this.lastCause = cause;
  }

  stop(): void {
    clearInterval(this.timer);
  }
}
