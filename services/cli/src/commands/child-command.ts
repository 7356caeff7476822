import type { Command } from 'commander';

/**
 * Fails with a usage error unless `words` are exactly the words after the first `--`. Otherwise a missing or extra argument would change
 * which word is run as a program.
 */
export function requireSeparator(command: Command, words: readonly string[], usage: string): void {
  const rawArgs = rawArgumentsOf(command);
  const separator = rawArgs.indexOf('--');
  if (separator === -1) command.error(`error: put -- before the command to run, as in \`${usage}\``);
  if (rawArgs.length - separator - 1 !== words.length) command.error(`error: wrong number of arguments before --; expected \`${usage}\``);
  if ((words[0] ?? '') === '') command.error('error: the command after -- is empty; check the variable that should name it');
}

/** Returns the arguments as they were typed. Commander removes `--` from the parsed ones, and its type declarations omit `rawArgs`. */
export function rawArgumentsOf(command: Command): readonly string[] {
  return (command.parent as Command & { readonly rawArgs: readonly string[] }).rawArgs;
}
