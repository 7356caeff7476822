import { Deadline, abortable } from './waiting';
import type { WaitOptions } from './waiting';

/** Runs `call` within the caller's timeout and signal. `call` receives a signal that is aborted when the caller gives up. */
export async function boundedCall<T>(path: string, options: WaitOptions, call: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const deadline = new Deadline(path, options);
  try {
    deadline.signal.throwIfAborted();
    return await abortable(deadline.signal, call(deadline.signal));
  } finally {
    deadline.end();
  }
}

/** Starts a long-lived recipe and waits until it is ready. If the caller gives up first, `stop` runs in the background. */
export function boundedStart<T extends { ready(): Promise<T> }>(
  path: string,
  options: WaitOptions,
  create: () => T,
  stop: (recipe: T) => Promise<void>,
): Promise<T> {
  return boundedCall(path, options, (signal) => {
    const recipe = create();
    // The caller has already received its error. If `stop` fails, the recipe is cleaned up when the session ends.
    signal.addEventListener('abort', () => void stop(recipe).catch(() => undefined), { once: true });
    return recipe.ready();
  });
}
