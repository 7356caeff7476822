import { join } from 'node:path';
import { clearLine, createInterface, cursorTo, type Interface } from 'node:readline';
import { Readable } from 'node:stream';
import type { Command } from 'commander';
import type { Context } from '../../client/context';
import { CliError, usageError } from '../../errors/cli-error';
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
import { readScript } from './script-input';
import { ShellSessions } from './shell-sessions';
import { readLine, type TypedLine } from './words';
import { WorkingDirectory } from './working-directory';
import { ZnodePaths } from './znode-paths';

const CONTINUATION_PROMPT = '> ';
const USAGE_ERROR = 2;
const AMBIGUOUS_COMMENT = '# could begin an argument or a comment; quote the argument, or move the comment to its own line';
const INTERRUPTED = 130;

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
 * the exit code of the last command, or in a script that of the first command that failed.
 */
export async function shell(terminal: Terminal, context: () => Context, program: ShellProgram, keepsGoing: boolean): Promise<number> {
  const { stdin, stdout } = process;
  const { note } = screenOf(terminal);
  const isTyped = stdin.isTTY && stdout.isTTY;
  const isScript = !stdin.isTTY;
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
  const lines = createInterface({
    input: isScript ? Readable.from(readScript()) : stdin,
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
        dialect: 'grove',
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
  let exitCode = 0;
  const stop = (): void => {
    if (isScript) exitCode = INTERRUPTED;
    interrupt();
    lines.close();
  };
  if (isScript) void terminal.interrupted.then(stop);
  else for (const signal of ['SIGTERM', 'SIGHUP'] as const) process.once(signal, stop);
  const flush = flushUnlessStalled(terminal.interrupted);
  const refuse = (problem: string): number => {
    note(`grove: ${problem}`);
    return USAGE_ERROR;
  };
  /** Returns the exit code of a complete line. */
  const runLine = async (line: string, { words, quote, hasDoubleBackslash }: TypedLine): Promise<number> => {
    const [subcommand] = words;
    if (quote !== null) return refuse('unterminated quote; close it or escape it with \\');
    if (hasDoubleBackslash) return refuse('\\\\ could mean one backslash or two; put the text in single quotes');
    if (subcommand === 'shell') return refuse('already in the shell');
    if (subcommand === 'exit' || subcommand === 'quit') return refuse(`${subcommand} takes no arguments`);
    history?.add(line);
    // Leave raw mode while the command runs, so that Ctrl-C arrives as SIGINT.
    if (isOpen) lines.pause();
    if (isTyped) stdin.setRawMode(false);
    const interrupted = new Promise<void>((resolve) => (interrupt = resolve));
    isRunning = true;
    const lineTerminal = atPrompt(terminal, interrupted, isTyped ? lines : null);
    const code = await program.run(subcommand === 'help' ? [...words.slice(1), '--help'] : words, lineTerminal, state);
    isRunning = false;
    interrupt = () => undefined;
    if (isTyped && isOpen) stdin.setRawMode(true);
    if (isOpen) lines.resume();
    return isTyped || (await flush()) ? code : INTERRUPTED;
  };
  let isLeft = false;
  let lineNumber = 0;
  lines.prompt();
  try {
    for await (const typed of untilError(lines)) {
      if (isScript && (exitCode === INTERRUPTED || (sessions.hasLostZnodes && !keepsGoing))) break;
      lineNumber += 1;
      // Strip the byte order mark of each script, if several are concatenated.
      const line = withoutComment(commands, continued === null ? typed.replace(/^\ufeff/, '') : continued + typed);
      const parsed = readLine(line ?? '');
      const [subcommand] = parsed.words;
      continueWith(line !== null && parsed.isContinued ? line.slice(0, -1) : null);
      isLeft = !parsed.isContinued && parsed.words.length === 1 && (subcommand === 'exit' || subcommand === 'quit');
      if (isLeft) break;
      if (line === null || (subcommand !== undefined && !parsed.isContinued)) {
        const code = line === null ? refuse(AMBIGUOUS_COMMENT) : await runLine(line, parsed);
        if (!isScript || exitCode === 0) exitCode = code;
        // After a failed cd, relative paths would refer to other znodes.
        if (isScript && code !== 0 && (!keepsGoing || line === null || subcommand === 'cd')) {
          note(`grove: the script stopped at line ${lineNumber}`);
          break;
        }
        continueWith(null);
      }
      if (isOpen) lines.prompt();
    }
  } finally {
    lines.close();
    await sessions.close();
  }
  // After Ctrl-D, the cursor is still on the prompt line, so print a newline before exiting.
  if (isTyped && !isLeft) stdout.write('\n');
  if (isScript && exitCode === 0 && sessions.hasLostZnodes) throw new CliError('SESSIONEXPIRED: the script lost its ephemeral znodes');
  if (continued === null || (isScript && exitCode !== 0)) return exitCode;
  return refuse('the input ends after a backslash, so the last command was not run; put a literal backslash in single quotes');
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
