import type { Command } from 'commander';
import { explainForCommand, withFileRemedy } from '../client/command-remedies';
import { explainFailedCall, explainSessionless } from '../client/connection-error';
import type { Context } from '../client/context';
import { explainMissingChroot } from '../client/missing-chroot';
import { newContext, type GlobalOptions } from '../client/parse-options';
import { resolveCluster } from '../client/resolve-cluster';
import { awaitCluster, isSessionless } from '../diagnostics/await-cluster';
import { CliError, formatErrorLines } from '../errors/cli-error';
import { fullName } from '../errors/usage-hints';
import { checkIdentityArguments } from '../input/identity-mistakes';
import { Interrupted } from '../output/interrupt';
import { colored } from '../output/piece';
import { screenOf } from '../output/screen';
import type { Terminal } from '../output/terminal';
import type { ShellState } from './shell/shell';
import { applyChrootRule } from './chroot-rules';
import type { Environment, Handler } from './declaration';

/** The inputs of a context, other than the global options. */
export interface ContextInputs {
  readonly environment: Environment;
  readonly terminal: Terminal;
  /** Set if the command is a line of `grove shell`. */
  readonly shell?: ShellState;
}

/** Returns the context for the global options that `program` has parsed. */
export function contextOf(program: Command, { environment, terminal, shell }: ContextInputs): Context {
  const hasDefaultEndpoints = program.getOptionValueSource('endpoints') === 'default' && !environment['GROVE_ENDPOINTS'];
  return {
    ...newContext(program.opts<GlobalOptions>(), terminal, hasDefaultEndpoints, environment),
    hasDefaultTimeout: program.getOptionValueSource('timeout') === 'default',
    ...(shell !== undefined && {
      withShellClient: (resolved, work) => shell.sessions.use(sessionKeyOf(program), resolved, work),
      earlierWrites: shell.sessions.earlierWrites,
    }),
  };
}

function localContextOf({ output, json = false, hints = false, timeout }: GlobalOptions, { terminal }: ContextInputs): Context {
  return newContext({ endpoints: 'localhost:7410', auth: [], output, json, hints, timeout }, terminal);
}

/** Returns a key that is equal for command lines that connect to the same cluster with the same credentials. */
function sessionKeyOf(program: Command): string {
  const options = Object.entries(program.opts()).filter(([name]) => !['output', 'json', 'hints', 'timeout', 'readOnly'].includes(name));
  return JSON.stringify(options.sort());
}

/** Chooses the cluster, runs the handler, and adds remedies to its errors. `received` is what Commander passes to an action. */
export async function runAction(
  program: Command,
  inputs: ContextInputs,
  handler: Handler,
  mode: 'offline' | 'local' | undefined,
  received: readonly unknown[],
): Promise<unknown> {
  if (mode === 'local') return handler(localContextOf(program.opts<GlobalOptions>(), inputs), ...(received.slice(0, -1) as never[]));
  // Commander passes the arguments, then the options, then the command itself.
  const command = received.at(-1) as Command;
  const name = fullName(command).slice('grove '.length);
  const allowed = applyChrootRule(name, contextOf(program, inputs), program.opts<GlobalOptions>());
  checkIdentityArguments(name, command.args, command.opts<{ acl?: string }>().acl);
  const resolved = mode === 'offline' ? allowed : await resolveCluster(allowed, (chosen) => awaitCluster(name, chosen));
  try {
    return await handler(resolved, ...(received.slice(0, -1) as never[]));
  } catch (error) {
    if (mode === 'offline') throw error;
    const cause = isSessionless(name) ? await explainSessionless(resolved, error) : error;
    throw explainForCommand(name, resolved, await explainFailedCall(resolved, await explainMissingChroot(resolved, cause)));
  }
}

/** Prints the error and returns the exit code. */
export function reportError(error: unknown, terminal: Terminal): number {
  if (error instanceof Interrupted) return 130;
  screenOf(terminal).note(colored('red', 'grove:'), ` ${withFileRemedy(formatErrorLines(error))}`);
  return error instanceof CliError ? error.exitCode : 1;
}
