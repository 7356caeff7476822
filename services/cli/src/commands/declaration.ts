import { InvalidArgumentError, Option, type Command } from 'commander';
import type { Context } from '../client/context';

/**
 * The implementation of a subcommand. The arguments are untyped, because Commander passes whatever arguments the subcommand declares. If
 * the handler returns a number, that number becomes the exit code.
 */
export type Handler = (context: Context, ...args: never[]) => Promise<unknown>;

/**
 * Adapts a handler to commander's `action`. By default, the endpoints are checked before the handler runs. An 'offline' command skips that,
 * and a 'local' one also ignores all options that describe a cluster.
 */
export type ToAction = (handler: Handler, mode?: 'offline' | 'local') => (...args: unknown[]) => Promise<void>;

export type Environment = Readonly<Record<string, string | undefined>>;

/** Loads a handler when its command runs, so that its modules do not add to the startup time of other commands. */
export function lazily<Args extends unknown[], Result>(
  load: () => Promise<(...args: Args) => Result | Promise<Result>>,
): (...args: Args) => Promise<Result> {
  return async (...args) => (await load())(...args);
}

/** Adds --recursive, which every command accepts as both -r and -R. The help shows the letter `shown`. */
export function addRecursiveOption(command: Command, description: string, shown: '-r' | '-R' = '-r'): Command {
  return command
    .option(`${shown}, --recursive`, description)
    .addOption(new Option(shown === '-r' ? '-R' : '-r').implies({ recursive: true }).hideHelp());
}

export function parseInteger(text: string): number {
  const number = Number(text);
  if (!/^-?\d+$/.test(text) || !Number.isSafeInteger(number)) throw new InvalidArgumentError('Expected an integer.');
  return number;
}

export function parsePositiveInteger(text: string): number {
  const number = parseInteger(text);
  if (number < 1) throw new InvalidArgumentError('Expected a positive integer.');
  return number;
}

export const skipHiddenOption = ['--skip-hidden', 'proceed without the znodes that the access policy hides from you'] as const;

export const ignoreDenialsOption = [
  '--ignore-denials',
  'proceed even if a denial of the access policy does not apply at the destination',
] as const;
