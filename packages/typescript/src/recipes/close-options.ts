import { checkOptions, isObjectLiteral, optionTypes } from '../index';

/** Options for {@link Recipes.close}. */
export interface RecipesCloseOptions {
  /**
   * Before aborting the holders' signals, wait up to this many milliseconds for the locks, permits, leaderships and queue items that are held to be
   * released. Calls that wait for one of those reject immediately. Default: 0.
   */
  readonly waitForHoldersMs?: number;
  /** Stops waiting for holders, and for the calls of queues, counters and barriers. The session is still closed, after the holders' functions have ended. */
  readonly signal?: AbortSignal;
}

/** Validates the options. Any value other than an object literal counts as no options, because `close` is often passed as an event listener. */
export function checkedCloseOptions(options: unknown): RecipesCloseOptions {
  if (!isObjectLiteral(options)) return {};
  checkOptions(options, { waitForHoldersMs: optionTypes.number, signal: optionTypes.signal });
  const { waitForHoldersMs = 0 } = options as RecipesCloseOptions;
  if (waitForHoldersMs < 0) throw new RangeError(`waitForHoldersMs must be a non-negative number, not ${waitForHoldersMs}`);
  return options;
}
