import { closeSync } from 'node:fs';
import { isatty } from 'node:tty';
import { run } from './program';
import { exitOnOutputError, outputFlushed } from './output/standard-output';
import { processTerminal } from './output/terminal';

/** Entry point of the `grove` command. */
export function main(): void {
  process.stdout.on('error', exitOnOutputError);
  // A failed write to stderr must not kill `grove lock`, because its job would keep running without the lock.
  process.stderr.on('error', () => undefined);
  closeHungUpTerminalAtExit();
  void run(process.argv.slice(2), process.env, processTerminal()).then(async (code) => {
    process.exitCode = code;
    // Other pending work, such as a stream being cancelled, is not awaited.
    await outputFlushed();
    process.exit(code);
  });
}

/**
 * Closes the descriptors of a disconnected terminal at exit. Node aborts if it cannot restore a terminal's settings, but it skips closed
 * descriptors.
 */
function closeHungUpTerminalAtExit(): void {
  const terminals = [0, 1, 2].filter((descriptor) => isatty(descriptor));
  process.on('exit', () => terminals.filter((descriptor) => !isatty(descriptor)).forEach((descriptor) => closeSync(descriptor)));
}
