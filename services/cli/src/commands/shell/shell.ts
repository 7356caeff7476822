import { join } from 'node:path';
import { clearLine, createInterface, cursorTo } from 'node:readline';
import type { Interface } from 'node:readline';
import { Readable } from 'node:stream';
import type { Command } from 'commander';
import { NOT_TEXT } from '@grove/wire/dist/encoding/text-file';
import type { Context } from '../../client/context';
import { usageError } from '../../errors/cli-error';
import { homeDirectory } from '../../files/home-directory';
import { escapeControlsInLine } from '../../output/escape-controls';
import { screenOf } from '../../output/screen';
import { failOnClosedPipe, flushUnlessStalled } from '../../output/standard-output';
import type { Terminal } from '../../output/terminal';
import { askInShell } from './ask-in-shell';
import { withoutComment } from './comments';
import { afterLastSlash, completionOf } from './completion';
import { HISTORY_MAX, History } from './history';
import { localFiles } from './local-files';
import { ScriptInput } from './script-input';
import { ShellSessions } from './shell-sessions';
import { readLine, wordsOf } from './words';
import { WorkingDirectory } from './working-directory';
import { ZnodePaths } from './znode-paths';

const CONTINUATION_PROMPT = '> ';
const USAGE_ERROR = 2;
const AMBIGUOUS_COMMENT = '# could begin an argument or a comment; quote the argument, or move the comment to its own line';
const INVALID_ENCODING = `the input ${NOT_TEXT}`;

/** The state that lasts from one line of the shell to the next. */
export interface ShellState {
  readonly directory: WorkingDirectory;
  readonly sessions: ShellSessions;
}

/** The CLI as the shell sees it, with the global options that were given to `grove shell`. */
export interface ShellProgram {
  /** Returns the declared commands, for completion. */
  describe(state: ShellState): Command;
  /** Runs one line as a separate command and returns its exit code. */
  run(words: readonly string[], terminal: Terminal, state: ShellState): Promise<number>;
}

/**
 * Runs the interactive shell. Ctrl-C interrupts the running command or clears the line. Ctrl-D, `exit` and `quit` leave the shell. Returns
 * the exit code of the last command.
 */
export async function shell(terminal: Terminal, context: () => Context, program: ShellProgram): Promise<number> {
  const { stdin, stdout } = process;
  const { note } = screenOf(terminal);
  const isTyped = stdin.isTTY && stdout.isTTY;
  await using paths = new ZnodePaths(context);
  let isRunning = false;
  const directory = new WorkingDirectory();
  const sessions = new ShellSessions((line) => {
    const isAtPrompt = isTyped && isOpen && !isRunning;
    if (isAtPrompt) {
      cursorTo(stdout, 0);
      clearLine(stdout, 0);
    }
    note(line);
    if (isAtPrompt) lines.prompt(true);
  });
  const state = { directory, sessions };
  const commands = program.describe(state);
  const prompt = (): string => `grove:${escapeControlsInLine(directory.current)}> `;
  const home = homeDirectory();
  const history = home === null ? null : new History(join(home, '.grove_history'));
  const script = new ScriptInput();
  const lines = createInterface({
    input: stdin.isTTY ? stdin : Readable.from(script.decode(stdin)),
    ...(!isTyped && { crlfDelay: Infinity }),
    output: stdout,
    terminal: isTyped,
    prompt: isTyped ? prompt() : '',
    history: history?.read() ?? [],
    historySize: HISTORY_MAX,
    removeHistoryDuplicates: true,
    completer: (line: string, done: (error: null, result: [string[], string]) => void) => {
      void completionOf(commands, line, {
        paths: directory.completer(paths.of),
        files: localFiles,
        hasRelativePaths: true,
        closesQuotes: true,
      })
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
    if (isTyped) lines.setPrompt(beginning === null ? prompt() : CONTINUATION_PROMPT);
  };
  if (!isTyped) failOnClosedPipe('the remaining commands were not run');
  // A terminal that hangs up fails every read and every change of mode. The shell must still close its sessions.
  for (const source of [stdin, lines]) source.on('error', () => undefined);
  lines.on('SIGINT', () => {
    // A running command receives the key, instead of the signal, only while it asks a question.
    if (isRunning) {
      interrupt();
      return;
    }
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
  const flush = flushUnlessStalled(terminal.interrupted);
  let lineNumber = 0;
  lines.prompt();
  for await (const typed of untilError(lines)) {
    lineNumber += 1;
    // Strip the byte order mark of each script, if several are concatenated.
    const line = withoutComment(commands, continued === null ? typed.replace(/^\ufeff/, '') : continued + typed);
    if (line === null || script.isCorrupted(line)) {
      note(`grove: ${line === null ? AMBIGUOUS_COMMENT : INVALID_ENCODING}${isTyped ? '' : `. The script stopped at line ${lineNumber}`}`);
      exitCode = USAGE_ERROR;
      continueWith(null);
      if (!isTyped) break;
      if (isOpen) lines.prompt();
      continue;
    }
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
      history?.add(line);
      // Leave raw mode while the command runs, so that Ctrl-C arrives as SIGINT.
      if (isOpen) lines.pause();
      if (isTyped) stdin.setRawMode(false);
      const interrupted = new Promise<void>((resolve) => (interrupt = resolve));
      isRunning = true;
      const lineTerminal = atPrompt(terminal, interrupted, isTyped ? lines : null);
      exitCode = await program.run(subcommand === 'help' ? [...words.slice(1), '--help'] : words, lineTerminal, state);
      isRunning = false;
      interrupt = () => undefined;
      if (!isTyped && !(await flush())) {
        exitCode = 130;
        break;
      }
      if (subcommand === 'cd' && exitCode !== 0 && !isTyped) {
        note('grove: the remaining commands were not run, because their relative paths would refer to other znodes');
        break;
      }
      continueWith(null);
      if (isTyped && isOpen) stdin.setRawMode(true);
      if (isOpen) lines.resume();
    }
    if (isOpen) lines.prompt();
  }
  lines.close();
  await sessions.close();
  // After Ctrl-D, the cursor is still on the prompt line, so print a newline before exiting.
  if (isTyped && !isLeft) stdout.write('\n');
  if (continued === null) return exitCode;
  note('grove: the input ends after a backslash, so the last command was not run; write \\\\ for a literal backslash');
  return USAGE_ERROR;
}

/** Yields the lines that are typed. A terminal that hangs up ends the input. */
async function* untilError(lines: Interface): AsyncGenerator<string, void, undefined> {
  try {
    yield* lines;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EIO') throw error;
  }
}

/** Discards the current input but leaves it on screen, using the same method as Node's REPL. */
function dropLine(lines: Interface): void {
  (lines as Interface & { readonly clearLine: () => void }).clearLine();
}

/** Returns a terminal for one command. The command cannot read stdin, which belongs to the shell. */
function atPrompt(terminal: Terminal, interrupted: Promise<void>, typedLines: Interface | null): Terminal {
  const ask = (lines: Interface, question: string): Promise<string | null> => {
    terminal.progress('');
    return askInShell(lines, question, interrupted);
  };
  return {
    ...terminal,
    ask: typedLines === null ? undefined : (question) => ask(typedLines, question),
    readLines: undefined,
    readStdin: () => Promise.reject(usageError('standard input is not available in the shell; pass the data as an argument or in a file')),
    interrupted,
  };
}
