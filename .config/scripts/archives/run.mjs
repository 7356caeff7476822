/** Runs the commands of an archive or release build, and stops them if the build is interrupted. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setImmediate as nextCheckPhase } from 'node:timers/promises';
import { repositoryRoot, SetupError } from '../setup.mjs';

const controller = new AbortController();
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT']) process.on(name, () => controller.abort(name));
process.stderr.on('error', () => controller.abort('SIGPIPE'));

/** Aborted when the process receives a termination signal. The reason is the signal's name. */
export const interruption = controller.signal;

/**
 * Rejects if a termination signal has arrived, even if its handler has not run yet.
 * @returns {Promise<void>}
 */
export async function throwIfInterrupted() {
  // Handlers run at the end of the event loop's poll phase, and only two check phases are certain to enclose one.
  await nextCheckPhase();
  await nextCheckPhase();
  interruption.throwIfAborted();
}

/**
 * Runs a command, and shows its standard error. Rejects if the command fails or the build is interrupted.
 * @param {string} command
 * @param {string[]} args
 * @param {{ cwd?: string, env?: Record<string, string>, showOutput?: boolean }} options `env` is added to this process's
 *   environment. `showOutput` also shows the command's standard output, on standard error.
 * @returns {Promise<void>}
 */
export async function run(command, args, { cwd = repositoryRoot, env = {}, showOutput = false } = {}) {
  await throwIfInterrupted();
  const stdio = ['ignore', showOutput ? process.stderr.fd : 'ignore', 'inherit'];
  // The command gets its own process group, so that an interruption also stops the processes that it has started.
  const child = spawn(command, args, { cwd, env: { ...process.env, ...env }, stdio, detached: true });
  const stop = () => child.pid !== undefined && process.kill(-child.pid, 'SIGKILL');
  interruption.addEventListener('abort', stop);
  const [code, signal] = await once(child, 'exit')
    .catch((error) => {
      throw new SetupError(`${command} could not be started (${error.message}). Install it, or add it to PATH.`);
    })
    .finally(() => interruption.removeEventListener('abort', stop));
  if (code !== 0) throw new SetupError(`\`${[command, ...args].join(' ')}\` failed with ${signal ?? `exit code ${code}`}.`);
}
