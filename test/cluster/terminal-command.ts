import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { repositoryRoot } from './repository';
import { until } from './until';

const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');
const SHOWN_MS = 20_000;

export interface TerminalOptions {
  readonly environment?: Readonly<Record<string, string>>;
  readonly columns?: number;
}

/** An interactive program running in a pseudo-terminal. */
export interface TerminalCommand {
  /** Returns all terminal output so far. */
  readonly screen: () => string;
  /**
   * Types the keys, then waits for `shown` to appear in the output that follows the previous match. Colours and cursor movements are
   * ignored.
   */
  type(keys: string, shown: RegExp | string): Promise<void>;
  /** Resolves with the exit code when the program exits. */
  readonly ended: Promise<number | null>;
  kill(): void;
}

export const keys = { tab: '\t', enter: '\r', up: '\x1b[A', left: '\x1b[D', ctrlC: '\x03', ctrlD: '\x04' } as const;

/** Runs a command in a pseudo-terminal, using the Linux `script` utility. */
export function runInTerminal(command: string, { environment = {}, columns = 120 }: TerminalOptions = {}): TerminalCommand {
  const child = spawn('script', ['--quiet', '--return', '--command', `stty cols ${columns} rows 40; exec ${command}`, '/dev/null'], {
    env: { ...process.env, TERM: 'xterm-256color', NO_COLOR: '', ...environment },
  });
  let screen = '';
  /** The offset in the output up to which text has been matched. */
  let seen = 0;
  child.stdout.on('data', (data) => (screen += String(data)));
  return {
    screen: () => screen,
    type: async (typed, shown) => {
      child.stdin.write(typed);
      await until(`${String(shown)} appears after typing ${JSON.stringify(typed)}`, SHOWN_MS, () => {
        const more = stripEscapes(screen).slice(seen);
        const found = typeof shown === 'string' ? more.indexOf(shown) : more.search(shown);
        if (found < 0) throw new Error(JSON.stringify(more));
        seen += found + (typeof shown === 'string' ? shown : (shown.exec(more)?.[0] ?? '')).length;
        return true;
      });
    },
    ended: new Promise((resolve) => child.once('close', resolve)),
    kill: () => void child.kill('SIGKILL'),
  };
}

/** The shell command that runs `grove`. */
export const groveCommand = `'${process.execPath}' '${GROVE}'`;

function stripEscapes(screen: string): string {
  return screen.replace(/\x1b\[[\d;?]*[A-Za-z]/g, '');
}
