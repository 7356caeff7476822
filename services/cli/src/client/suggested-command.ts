import { commandLine } from '../output/command-line';
import type { Context } from './context';

/** Returns a command for the user to run next, against the same cluster. In `grove shell`, it is a line for that shell. */
export function suggestedCommand({ withShellClient, connectionArguments }: Context, words: readonly string[]): string {
  return commandLine(withShellClient === undefined ? ['grove', ...words, ...connectionArguments] : words);
}
