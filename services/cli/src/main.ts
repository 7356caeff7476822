import { closeSync } from 'node:fs';
import { isatty } from 'node:tty';
import { endLookupHelper, isolateLookups } from '@grove/platform/system-lookup';
import { run } from './program';
import { flushUnlessStalled, onOutputError } from './output/standard-output';
import { processTerminal } from './output/terminal';

/** Entry point of the `grove` command. */
export function main(): void {
  process.stdout.on('error', onOutputError);
  // Ignore errors on stderr. Otherwise a failed write would kill `grove lock`, and its job would keep running without the lock.
  process.stderr.on('error', () => undefined);
  closeHungUpTerminalAtExit();
  isolateLookups();
  const terminal = processTerminal();
  let isInterrupted = false;
  void terminal.interrupted.then(() => (isInterrupted = true));
  void run(process.argv.slice(2), process.env, terminal).then(async (code) => {
    process.exitCode = code;
    await endLookupHelper();
    // A command that had finished must not report success for output that the signal cuts off.
    const codeIfCutOff = isInterrupted || code !== 0 ? code : 130;
    // Wait only for the output to be flushed before exiting. Other pending work, such as canceling a stream, is abandoned.
    if (await flushUnlessStalled(terminal.interrupted)()) process.exit(code);
    terminal.note('grove: the output is incomplete, because it was not being read');
    process.exit(codeIfCutOff);
  });
}

/**
 * Arranges for the file descriptors of a disconnected terminal to be closed at exit. Otherwise Node would try to restore the terminal's
 * settings, fail, and abort. Node skips that step for closed descriptors.
 */
function closeHungUpTerminalAtExit(): void {
  const terminals = [0, 1, 2].filter((descriptor) => isatty(descriptor));
  process.on('exit', () => terminals.filter((descriptor) => !isatty(descriptor)).forEach((descriptor) => closeSync(descriptor)));
}
