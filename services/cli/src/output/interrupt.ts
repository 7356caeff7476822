import { CliError } from '../errors/cli-error';
import type { Terminal } from './terminal';

/** Waits for `work`, but rejects with Interrupted on Ctrl-C. In that case `work` is not canceled; it stops when the process exits. */
export function unlessInterrupted<T>(terminal: Pick<Terminal, 'interrupted'>, work: Promise<T>): Promise<T> {
  const interrupted = terminal.interrupted.then(() => {
    throw new Interrupted();
  });
  interrupted.catch(() => {});
  return Promise.race([work, interrupted]);
}

/** Returns a signal that is aborted with Interrupted on Ctrl-C, for work that must clean up before the command ends. */
export function interruptSignal(terminal: Pick<Terminal, 'interrupted'>): AbortSignal {
  const controller = new AbortController();
  void terminal.interrupted.then(() => controller.abort(new Interrupted()));
  return controller.signal;
}

/** Thrown if Ctrl-C is pressed before the command has finished. */
export class Interrupted extends CliError {
  constructor() {
    super('interrupted');
  }
}
