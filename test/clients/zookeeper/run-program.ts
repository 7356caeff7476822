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
  /** Standard output and standard error, in the order in which they were written. */
  readonly output: string;
}

/** Runs a program to completion, and kills it on timeout. */
export function runProgram({ file, args, env, input }: Program): Promise<ProgramEnd> {
  return new Promise((resolve) => {
    // Two pipes would lose the order between standard output and standard error.
    const child = spawn('/bin/sh', ['-c', 'exec "$@" 2>&1', 'sh', file, ...args], {
      env: { ...process.env, ...env },
      stdio: ['pipe', 'pipe', 'ignore'],
      timeout: RUN_MS,
      killSignal: 'SIGKILL',
    });
    let output = '';
    child.stdout.setEncoding('utf8').on('data', (piece: string) => (output += piece));
    child.once('error', (error) => resolve({ code: null, output: `${output}${error.message}` }));
    child.once('close', (code) => resolve({ code, output }));
    // Ignore EPIPE: a program that exits early reports its own error.
    child.stdin.on('error', () => undefined);
    child.stdin.end(input ?? '');
  });
}
