import type { ClientClock } from './ports';

/** Calls an application's listener, and passes an exception to `throwLater`. */
export function guard(clock: ClientClock, run: () => void): void {
  try {
    run();
  } catch (error) {
    throwLater(clock, error);
  }
}

/** Rethrows a listener's exception asynchronously, so that the rest of the frame is still processed. */
export function throwLater(clock: ClientClock, error: unknown): void {
  clock.defer(() => {
    throw error;
  });
}
