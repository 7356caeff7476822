import { setMaxListeners } from 'node:events';
import { Interrupted } from '../operator-error';
import type { Terminal } from './context';

/** Runs `work` with a signal that Ctrl-C aborts. If `work` fails after Ctrl-C, the error is always Interrupted. */
export async function interruptibly<T>(terminal: Pick<Terminal, 'interrupted'>, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  // Each remote server adds a listener.
  setMaxListeners(0, controller.signal);
  void terminal.interrupted.then(() => controller.abort(new Interrupted()));
  try {
    return await work(controller.signal);
  } catch (error) {
    controller.signal.throwIfAborted();
    throw error;
  }
}
