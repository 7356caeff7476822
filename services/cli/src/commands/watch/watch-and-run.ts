import { closeSync, fstatSync, writeSync } from 'node:fs';
import { posix } from 'node:path';
import type { Cache, Recipes } from '@grove/typescript/recipes';
import { firstConnectionMs, type Context } from '../../client/context';
import { CliError, formatError, usageError } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { ChangeFlag } from '../../locks/change-flag';
import { openInputFile } from '../../locks/input-file';
import { RetryReport, closeRecipes, commandOptions, openRecipes, reportOutages } from '../../locks/recipe-session';
import { CONTROL_SIGNALS, FORWARDED_SIGNALS, STOP_SIGNALS, runCommand } from '../../locks/run-command';
import { jsonData } from '../../output/format';
import { Interrupted } from '../../output/interrupt';
import type { WatchCommandOptions } from './watch';

const RETRY_MS_MIN = 1_000;
const RETRY_MS_MAX = 30_000;
/** A shell's exit codes for a command that is not executable or not found. */
const NOT_STARTED: readonly number[] = [126, 127];
const KILLED_BY_SIGPIPE = 141;

interface Watching {
  readonly context: Context;
  readonly grove: Recipes;
  readonly cache: Cache;
  readonly command: readonly string[];
  readonly options: WatchCommandOptions;
  readonly stopping: AbortSignal;
}

/** Implements `grove watch PATH -- COMMAND`. Returns the exit code. */
export async function watchAndRun(
  context: Context,
  path: string,
  command: readonly string[],
  options: WatchCommandOptions,
): Promise<number> {
  checkPath(path);
  if (options.previous === true || options.time === true)
    throw usageError('--previous and --time describe events, but a command receives the current state; remove the option');
  const stopping = new AbortController();
  const stop = (): void => stopping.abort(new Interrupted());
  void context.terminal.interrupted.then(stop);
  // Handle these signals between runs too, so that whether a signal ends grove does not depend on when it arrives.
  const onSignal = (name: NodeJS.Signals): void => {
    if (STOP_SIGNALS.has(name)) stop();
  };
  for (const name of [...FORWARDED_SIGNALS, ...CONTROL_SIGNALS]) process.on(name, onSignal);
  let grove: Recipes | undefined;
  try {
    const { signal } = stopping;
    grove = await openRecipes(context, firstConnectionMs(context), signal);
    const cache = await (options.recursive === true ? grove.cache(path, { signal }) : grove.cacheZnode(path, { signal }));
    return await withReports({ context, grove, cache, command, options, stopping: signal });
  } catch (error) {
    // With --count, a script waits for the runs to finish, so an interruption must not look like success.
    if (error instanceof Interrupted && options.count === undefined) return 0;
    throw error;
  } finally {
    if (grove !== undefined) await closeRecipes(grove);
    for (const name of [...FORWARDED_SIGNALS, ...CONTROL_SIGNALS]) process.off(name, onSignal);
  }
}

async function withReports(watching: Watching): Promise<number> {
  const { context, grove, cache } = watching;
  const stopReporting = reportOutages(context, grove, `still watching ${cache.path}`);
  const retries = new RetryReport(context, `read ${cache.path}`, () => cache.isLive);
  grove.onEvent((event) => {
    if (event.type === 'failed') retries.failed(event.error);
  });
  try {
    return await runAfterChanges(watching);
  } finally {
    stopReporting();
    retries.stop();
  }
}

async function runAfterChanges(watching: Watching): Promise<number> {
  const { context, cache, command, options, stopping } = watching;
  const { terminal } = context;
  const changed = new ChangeFlag();
  cache.onChange(() => changed.set());
  let retryMs = RETRY_MS_MIN;
  let existed = true;
  for (let runs = 0; ;) {
    stopping.throwIfAborted();
    changed.clear();
    const [input, exists] = [inputOf(watching), cache.get() !== undefined];
    // A script waits for the runs, and would hang on a mistyped path.
    if (input === undefined && runs === 0 && options.count !== undefined)
      throw new CliError(`NONODE: ${cache.path} does not exist; create it, or pass --json to run the command anyway`);
    const action = input === undefined ? 'waiting until it is created' : 'running the command with GROVE_WATCH_EXISTS=false';
    if (existed && !exists) terminal.note(`grove: ${cache.path} does not exist; ${action}`);
    existed = exists;
    if (input === undefined) {
      await changed.wait(stopping);
      continue;
    }
    runs++;
    // A mistake in the setup ends the watch. Later, the same error is probably temporary, such as a script that is being replaced.
    const code = await runOnce(watching, input, exists).catch((error: unknown) => {
      if (runs === 1) throw error;
      terminal.note(`grove: ${formatError(error)}`);
      return 1;
    });
    stopping.throwIfAborted();
    if (runs === options.count || (runs === 1 && NOT_STARTED.includes(code))) return code;
    if (code !== 0 && isOutputClosed()) return KILLED_BY_SIGPIPE;
    if (code !== 0)
      terminal.note(`grove: ${command[0]} failed with exit code ${code}; retrying in ${retryMs / 1_000} s, or after a change`);
    await changed.wait(stopping, code === 0 ? undefined : retryMs);
    retryMs = code === 0 ? RETRY_MS_MIN : Math.min(RETRY_MS_MAX, 2 * retryMs);
  }
}

/** Returns true if the reader of standard output has exited. Only a write reveals that, so a pipe that is open gets an empty line. */
function isOutputClosed(): boolean {
  try {
    const output = fstatSync(1);
    if (output.isFIFO()) writeSync(1, '\n');
    else if (output.isSocket()) writeSync(1, '');
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPIPE';
  }
}

async function runOnce({ context, grove, cache, command }: Watching, input: Uint8Array, exists: boolean): Promise<number> {
  const descriptor = openInputFile(input);
  try {
    return await runCommand(command, {
      ...commandOptions(context, grove),
      environment: { GROVE_WATCH_PATH: cache.path, GROVE_WATCH_EXISTS: String(exists) },
      // Only a forwarded signal interrupts a run.
      signal: new AbortController().signal,
      stdio: [descriptor, 'inherit', 'inherit'],
      isDetached: true,
    });
  } finally {
    closeSync(descriptor);
  }
}

/**
 * Returns the command's standard input: the znode's data or, with --recursive or --json, a JSON object. Only JSON can describe a missing
 * znode: the command would take empty input for the data.
 */
function inputOf({ context, cache, options }: Watching): Uint8Array | undefined {
  const isRecursive = options.recursive === true;
  if (!isRecursive && context.output !== 'json') return cache.get()?.data;
  const jsonOf = (path: string): object => {
    const znode = cache.get(path);
    const children = cache.children(path).map((child) => child.path);
    return {
      path,
      name: posix.basename(path),
      ...(znode === undefined ? { data: null } : jsonData(znode.data)),
      ...(isRecursive && { children: children.sort().map(jsonOf) }),
    };
  };
  return Buffer.from(`${JSON.stringify(jsonOf(cache.path))}\n`);
}
