import { firstConnectionMs, type Context } from '../../client/context';
import { usageError } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { commandOptions, openRecipes } from '../../locks/recipe-session';
import { STOP_SIGNALS, runCommand } from '../../locks/run-command';
import { ServiceInstance } from '../../locks/service-instance';
import { interruptSignal, unlessInterrupted } from '../../output/interrupt';

export interface RegisterOptions {
  readonly check?: string;
  /** In seconds, like `checkTimeout`. */
  readonly checkInterval: number;
  readonly checkTimeout: number;
}

/** Implements `grove register`. Returns the command's exit code. */
export async function register(
  context: Context,
  path: string,
  argument: string,
  command: readonly string[],
  { check, checkInterval, checkTimeout }: RegisterOptions,
): Promise<number> {
  if (checkPath(path) === '/') throw usageError('the root cannot be used as a service; specify a path such as /services/web');
  if (check?.trim() === '') throw usageError('--check is empty, so it would always pass; give it a shell command, or omit it');
  const { terminal } = context;
  // This signal applies only until the command starts. It includes SIGHUP, which is then only forwarded.
  const interrupted = interruptSignal(terminal);
  const data = argument === '-' ? await unlessInterrupted(terminal, terminal.readStdin()) : Buffer.from(argument);
  const grove = await openRecipes(context, firstConnectionMs(context), interrupted);
  const instance = new ServiceInstance(context, grove, path, data);
  try {
    if (check === undefined) await instance.add(interrupted);
    interrupted.throwIfAborted();
    const shared = commandOptions(context, grove);
    const terminating = new AbortController();
    let isStopping = false;
    const running = runCommand(command, {
      ...shared,
      environment: {},
      signal: terminating.signal,
      holds: 'the registration',
      isService: true,
      isDetached: true,
      onSignal: (name, forward) => {
        isStopping ||= STOP_SIGNALS.has(name);
        if (STOP_SIGNALS.has(name)) void instance.end().then(forward);
        else forward();
      },
      // The leftovers of a crashed service would keep grove running, and so prevent a restart. After a stop signal they may take their
      // time, because a wrapper script often exits before the service has finished its graceful shutdown.
      onExit: () => void instance.end().then(() => isStopping || terminating.abort()),
    }).finally(() => instance.end());
    if (check === undefined) return await running;
    const checking = instance.followHealth({
      ...shared,
      script: check,
      intervalMs: checkInterval * 1_000,
      timeoutMs: checkTimeout * 1_000,
    });
    checking.catch(() => terminating.abort());
    await Promise.allSettled([running, checking]);
    await checking;
    return await running;
  } finally {
    await instance.end();
  }
}
