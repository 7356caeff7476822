import { homedir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Interface } from 'node:readline';
import type { Command } from 'commander';
import type { Context } from '../client/context';
import { usageError } from '../errors/cli-error';
import { screenOf } from '../output/screen';
import { failOnClosedPipe } from '../output/standard-output';
import type { Terminal } from '../output/terminal';
import { afterLastSlash, completionOf } from './completion';
import { HISTORY_MAX, History } from './history';
import { localFiles } from './local-files';
import { readLine, wordsOf } from './words';
import { ZnodePaths } from './znode-paths';

const PROMPT = 'grove> ';
const CONTINUATION_PROMPT = '> ';
const USAGE_ERROR = 2;

/** Runs one line as a separate command and returns its exit code. */
export type RunLine = (words: readonly string[], terminal: Terminal) => Promise<number>;

/**
 * Runs the interactive shell. Ctrl-C interrupts the running command or clears the line. Ctrl-D, `exit` and `quit` leave the shell. Returns
 * the exit code of the last command.
 */
export async function shell(terminal: Terminal, context: () => Context, program: Command, runLine: RunLine): Promise<number> {
  const { stdin, stdout } = process;
  const { note } = screenOf(terminal);
  const isTyped = stdin.isTTY && stdout.isTTY;
  await using paths = new ZnodePaths(context);
  const history = new History(join(homedir(), '.grove_history'));
  const lines = createInterface({
    input: stdin,
    output: stdout,
    terminal: isTyped,
    prompt: isTyped ? PROMPT : '',
    history: history.read(),
    historySize: HISTORY_MAX,
    removeHistoryDuplicates: true,
    completer: (line: string, done: (error: null, result: [string[], string]) => void) => {
      void completionOf(program, line, { paths: paths.of, files: localFiles })
        .then(afterLastSlash)
        .then(({ typed, found }) => done(null, [found, typed]));
    },
  });
  let isOpen = true;
  lines.once('close', () => (isOpen = false));
  let interrupt = (): void => undefined;
  /** The text entered so far for a multi-line command whose last line ended with a backslash. Null if no command is being continued. */
  let continued = null as string | null;
  const continueWith = (beginning: string | null): void => {
    continued = beginning;
    if (isTyped) lines.setPrompt(beginning === null ? PROMPT : CONTINUATION_PROMPT);
  };
  if (!isTyped) failOnClosedPipe('the remaining commands were not run');
  lines.on('SIGINT', () => {
    dropLine(lines);
    continueWith(null);
    lines.prompt();
  });
  process.on('SIGINT', () => interrupt());
  for (const signal of ['SIGTERM', 'SIGHUP'] as const) {
    process.once(signal, () => {
      interrupt();
      lines.close();
    });
  }
  let exitCode = 0;
  let isLeft = false;
  lines.prompt();
  for await (const typed of lines) {
    // Strip the byte order mark that a script may start with.
    const line = continued === null ? typed.replace(/^\ufeff/, '') : continued + typed;
    continueWith(readLine(line).isContinued ? line.slice(0, -1) : null);
    if (continued !== null) {
      if (isOpen) lines.prompt();
      continue;
    }
    const words = wordsOf(line);
    const [subcommand] = words ?? [];
    isLeft = subcommand === 'exit' || subcommand === 'quit';
    if (isLeft) break;
    if (words === null) {
      note('grove: unterminated quote; close it or escape it with \\');
      exitCode = USAGE_ERROR;
    } else if (subcommand === 'shell') note('grove: already in the shell');
    else if (subcommand !== undefined) {
      history.add(line);
      // Leave raw mode while the command runs, so that Ctrl-C arrives as SIGINT.
      if (isOpen) lines.pause();
      if (isTyped) stdin.setRawMode(false);
      const interrupted = new Promise<void>((resolve) => (interrupt = resolve));
      exitCode = await runLine(subcommand === 'help' ? [...words.slice(1), '--help'] : words, atPrompt(terminal, interrupted));
      interrupt = () => undefined;
      if (isTyped && isOpen) stdin.setRawMode(true);
      if (isOpen) lines.resume();
    }
    if (isOpen) lines.prompt();
  }
  lines.close();
  // After Ctrl-D, the cursor is still on the prompt line, so print a newline before exiting.
  if (isTyped && !isLeft) stdout.write('\n');
  if (continued === null) return exitCode;
  note('grove: the input ends after a backslash, so the last command was not run; write \\\\ for a literal backslash');
  return USAGE_ERROR;
}

/** Discards the current input but leaves it on screen, using the same method as Node's REPL. */
function dropLine(lines: Interface): void {
  (lines as Interface & { readonly clearLine: () => void }).clearLine();
}

/** Returns a terminal for one command. The command cannot read stdin, which belongs to the shell. */
function atPrompt(terminal: Terminal, interrupted: Promise<void>): Terminal {
  return {
    ...terminal,
    hasInput: false,
    readStdin: () => Promise.reject(usageError('standard input is not available in the shell; pass the data as an argument or in a file')),
    interrupted,
  };
}
