import { isObjectLiteral } from '../index';
import { Deadline, abortable, type WaitOptions } from './waiting';

/**
 * Runs `call` subject to the timeout and abort signal in `options`. `call` receives a signal that is aborted when the timeout elapses or
 * the caller aborts.
 */
export async function boundedCall<T>(path: string, options: WaitOptions, call: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const deadline = new Deadline(path, options);
  try {
    deadline.signal.throwIfAborted();
    return await abortable(deadline.signal, call(deadline.signal));
  } finally {
    deadline.end();
  }
}

/** Waits for work that has already started and that continues after a timeout or abort. */
export function boundedWait(path: string, options: WaitOptions | undefined, started: Promise<void>): Promise<void> {
  // Such methods are often passed as callbacks, so ignore an argument that is not an options object.
  if (!isObjectLiteral(options)) return started;
  started.catch(() => undefined);
  return boundedCall(path, options, () => started);
}

/** Starts a long-lived recipe and waits until it is ready. If the call times out or is aborted first, `stop` runs in the background. */
export function boundedStart<T extends { ready(): Promise<T> }>(
  path: string,
  options: WaitOptions,
  create: () => T,
  stop: (recipe: T) => Promise<void>,
): Promise<T> {
  return boundedCall(path, options, (signal) => {
    const recipe = create();
    // Ignore a failure of `stop`. The caller has already received the timeout or abort error, and the recipe is cleaned up when the session
    // ends.
    signal.addEventListener('abort', () => void stop(recipe).catch(() => undefined), { once: true });
    return recipe.ready();
  });
}
