import { fstatSync, type BigIntStats } from 'node:fs';
import { createInterface } from 'node:readline';
import { isatty } from 'node:tty';
import { survivesHangup } from './hangup';
import { truncateToWidth } from './text-width';
import { failOnClosedPipe, hangUpOnClosedPipe, outputFlushed, writeNote, writeOutput } from './standard-output';

/** The I/O of a command: the process's standard streams, or fakes in tests. */
export interface Terminal {
  out(text: string | Uint8Array): void;
  /**
   * Resolves after the readers of stdout and stderr have accepted everything written so far. A command that prints as it reads must wait
   * for this before it reads more, because `out` and `note` buffer without limit. Ctrl-C does not end the wait.
   */
  readonly drained?: () => Promise<void>;
  /**
   * Writes to stdout like `out`, but is meant for output that is useless if truncated. Unlike `out`, this function applies backpressure and
   * treats a closed pipe as a failure.
   */
  readonly outRequired?: (bytes: Uint8Array) => Promise<void>;
  /** Treats a closed stdout pipe as a failure from now on. `loss` is appended to the message of any output error. */
  readonly requireOutput?: (loss: string) => void;
  /** Delivers a closed stdout pipe as SIGHUP from now on, for a command that must stop its child processes before it exits. */
  readonly hangUpOnClosedPipe?: () => void;
  /** Returns the files behind stdout and stderr. */
  readonly outputFiles?: () => { readonly out: BigIntStats; readonly err: BigIntStats };
  /** Writes one line to stderr. */
  note(line: string): void;
  /** Shows a status line on stderr, replacing the previous one. Does nothing unless stderr is a TTY. */
  progress(line: string): void;
  /** True if stdout is a TTY. */
  readonly isInteractive: boolean;
  /** True if stderr is a TTY. */
  readonly isNoteInteractive?: boolean;
  /** True if colors are supported and not disabled. */
  readonly hasColors?: boolean;
  readStdin(): Promise<Uint8Array>;
  /** Returns the lines of stdin as they arrive. Absent if the command does not own stdin, as in `grove shell`. */
  readonly readLines?: (() => AsyncIterable<string>) | undefined;
  /** Asks a question and returns the answer, or null if the input ends. Absent unless stdin and stderr are TTYs. */
  readonly ask?: ((question: string) => Promise<string | null>) | undefined;
  /** Resolves at the first SIGINT or SIGTERM, or at a SIGHUP unless this process runs under `nohup` or has no terminal. */
  readonly interrupted: Promise<void>;
}

export function processTerminal(): Terminal {
  let hasProgress = false;
  const clear = (): void => {
    if (hasProgress) process.stderr.write('\r\x1b[K');
    hasProgress = false;
  };
  return {
    out: (text) => {
      clear();
      writeOutput(text);
    },
    drained: outputFlushed,
    requireOutput: failOnClosedPipe,
    hangUpOnClosedPipe,
    outputFiles: () => ({ out: fstatSync(1, { bigint: true }), err: fstatSync(2, { bigint: true }) }),
    outRequired: (bytes) => {
      failOnClosedPipe('the output is incomplete');
      writeOutput(bytes);
      return outputFlushed();
    },
    note: (line) => {
      clear();
      writeNote(`${line}\n`);
    },
    progress: (line) => {
      if (!process.stderr.isTTY) return;
      clear();
      // Truncate the progress line to the terminal's width, because a line that wraps cannot be erased by the next update.
      process.stderr.write(truncateToWidth(line, (process.stderr.columns || 80) - 1));
      hasProgress = line !== '';
    },
    isInteractive: process.stdout.isTTY,
    isNoteInteractive: process.stderr.isTTY,
    // Use colors only if NO_COLOR is not set (see no-color.org) and the terminal type supports them.
    hasColors: process.stdout.isTTY && !process.env['NO_COLOR'] && process.stdout.hasColors(),
    readStdin: async () => {
      const pieces: Buffer[] = [];
      for await (const piece of process.stdin) pieces.push(Buffer.from(piece as Uint8Array));
      return Buffer.concat(pieces);
    },
    readLines: () => createInterface({ input: process.stdin, crlfDelay: Infinity }),
    ask:
      isatty(0) && process.stderr.isTTY
        ? (question) => {
            clear();
            return askAtTerminal(question);
          }
        : undefined,
    interrupted: new Promise((resolve) => {
      for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => resolve());
      const onHangup = (): void => {
        if (survivesHangup()) return;
        process.off('SIGHUP', onHangup);
        resolve();
      };
      process.on('SIGHUP', onHangup);
    }),
  };
}

/** The terminal stays in line mode, so that Ctrl-C arrives as SIGINT. */
function askAtTerminal(question: string): Promise<string | null> {
  process.stderr.write(question);
  const lines = createInterface({ input: process.stdin, terminal: false });
  return new Promise<string | null>((resolve) => {
    lines.once('line', resolve);
    for (const event of ['close', 'error']) lines.once(event, () => resolve(null));
  }).finally(() => lines.close());
}
