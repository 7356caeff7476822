import type { Terminal } from './terminal';
import { textOf, type Color, type Piece } from './piece';
import { renderTable, type Table } from './table';
import { textWidth } from './text-width';
import { textOfBytes, escapeControls, escapeControlsInLine } from './escape-controls';

/**
 * The output of a subcommand. A pipe receives the bytes unchanged. At a terminal, control characters are escaped, columns are aligned by
 * display width, and colors are applied.
 */
export interface Screen extends Omit<Terminal, 'out' | 'note' | 'drained'> {
  /** See {@link Terminal.drained}. */
  drained(): Promise<void>;
  out(...content: readonly (Piece | Uint8Array | Table)[]): void;
  /** Writes one line to stderr. */
  note(...line: readonly Piece[]): void;
  /**
   * Like `note`, for advice or a status that is no failure. Unless `showsHints` is true, it writes nothing, because cron and many scripts
   * treat any output on stderr as a failure.
   */
  hint(line: string): void;
  readonly showsHints: boolean;
  /** Erases a terminal and moves the cursor to the top. Does nothing if stdout is not a terminal. */
  clear(): void;
}

const CODES: Readonly<Record<Color, number>> = { red: 31, green: 32, yellow: 33, cyan: 36, grey: 90 };

export function screenOf(terminal: Terminal, forcesHints = false): Screen {
  const { ask } = terminal;
  const showsHints = forcesHints || terminal.isNoteInteractive === true;
  const paint = (piece: Piece, text: string): string =>
    typeof piece === 'string' || terminal.hasColors !== true ? text : `\x1b[${CODES[piece.color]}m${text}\x1b[0m`;
  const forTerminal = (part: Piece | Uint8Array | Table): string => {
    if (part instanceof Uint8Array) return escapeControls(textOfBytes(part));
    if (typeof part === 'string' || 'color' in part) return paint(part, escapeControls(textOf(part)));
    return renderTable(part, (cell) => {
      const text = escapeControlsInLine(textOf(cell));
      return { text: paint(cell, text), width: textWidth(text) };
    });
  };
  const forPipe = (part: Piece | Uint8Array | Table): string | Uint8Array => {
    if (typeof part === 'string' || part instanceof Uint8Array) return part;
    return 'color' in part ? part.text : renderTable(part, (cell) => ({ text: textOf(cell), width: textOf(cell).length }));
  };
  const note: Screen['note'] = (...line) => {
    terminal.note(
      line.map((piece) => (terminal.isNoteInteractive === true ? paint(piece, escapeControls(textOf(piece))) : textOf(piece))).join(''),
    );
  };
  return {
    out: (...content) => {
      for (const part of content) terminal.out(terminal.isInteractive ? forTerminal(part) : forPipe(part));
    },
    drained: terminal.drained ?? (() => Promise.resolve()),
    ...(terminal.requireOutput !== undefined && { requireOutput: terminal.requireOutput }),
    ...(terminal.outRequired !== undefined && { outRequired: terminal.outRequired }),
    ...(terminal.outputFiles !== undefined && { outputFiles: terminal.outputFiles }),
    note,
    hint: (line) => {
      if (showsHints) note(line);
    },
    showsHints,
    clear: () => {
      if (terminal.isInteractive) terminal.out('\x1b[H\x1b[J');
    },
    progress: (line) => terminal.progress(escapeControlsInLine(line)),
    isInteractive: terminal.isInteractive,
    isNoteInteractive: terminal.isNoteInteractive === true,
    hasColors: terminal.hasColors === true,
    readStdin: () => terminal.readStdin(),
    ...(terminal.readLines !== undefined && { readLines: terminal.readLines }),
    ask: ask && ((question) => ask(escapeControlsInLine(question))),
    interrupted: terminal.interrupted,
  };
}
