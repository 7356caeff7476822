import { spawn } from 'node:child_process';

const RUN_MS = 120_000;

export interface Program {
  readonly file: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Text to write to the program's standard input. */
  readonly input?: string;
}

export interface ProgramEnd {
  /** The exit code, or null if a signal killed the process. */
  readonly code: number | null;
  /** Standard output and standard error, interleaved. */
  readonly output: string;
}

/** Runs a program to completion, and kills it on timeout. */
export function runProgram({ file, args, env, input }: Program): Promise<ProgramEnd> {
  return new Promise((resolve) => {
    const child = spawn(file, args, {
      env: { ...process.env, ...env },
      stdio: ['pipe', 'pipe', 'pipe'],
      timeout: RUN_MS,
      killSignal: 'SIGKILL',
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8');
      stream.on('data', (piece: string) => (output += piece));
    }
    child.once('error', (error) => resolve({ code: null, output: `${output}${error.message}` }));
    child.once('close', (code) => resolve({ code, output }));
    // Ignore EPIPE: a program that exits early reports its own error.
    child.stdin.on('error', () => undefined);
    child.stdin.end(input ?? '');
  });
}
