import type { Command } from 'commander';
import type { Context } from '../../client/context';
import { afterWordBreak, candidatesOf, completionOf } from './completion';
import { localFiles } from './local-files';
import { readLine } from './words';
import { ZnodePaths } from './znode-paths';

/** Returns the candidates, one per line, for the last word of `line`, or of `words` if there is no line. */
export async function complete(
  program: Command,
  context: () => Context,
  words: readonly string[],
  line: string | undefined,
): Promise<string> {
  const before = (line === undefined ? words : readLine(line, 'posix').words).slice(0, -1);
  // Parse the global options in the command line being completed, to find out which cluster to query.
  try {
    program.parseOptions([...before]);
  } catch {
    // Ignore the error, because an invalid option must not break tab completion.
  }
  await using paths = new ZnodePaths(context);
  const sources = { paths: paths.of, files: localFiles };
  const found =
    line === undefined
      ? await candidatesOf(program, words.length === 0 ? [''] : words, sources)
      : afterWordBreak(await completionOf(program, line, sources));
  return found.map((each) => `${each}\n`).join('');
}
