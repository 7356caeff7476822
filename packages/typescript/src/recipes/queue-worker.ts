import { once } from 'node:events';
import { ErrorCode, pause } from '../index';
import { hasCode, messageOf } from './errors';
import { OpenCalls } from './open-calls';
import type { TakenItem } from './queue';
import type { WorkOptions } from './queue-options';

const PAUSE_MS_MIN = 1_000;
const PAUSE_MS_MAX = 30_000;

/** Takes and processes one item. `stop` ends the wait for it, and `interrupt` hands it back. `onStart` precedes the handler. */
type Take = (stop: AbortSignal, interrupt: AbortSignal, onStart: (item: TakenItem) => void) => Promise<unknown>;

/** Implements `Queue.work`, with one loop of takes per slot. `closing` is aborted when the client begins to close. */
export async function runWorker(path: string, take: Take, options: WorkOptions, closing: AbortSignal): Promise<void> {
  const onError = options.onError ?? ((error) => process.emitWarning(`grove: the worker of ${path} continues after: ${messageOf(error)}`));
  const [failure, interrupt] = [new AbortController(), new AbortController()];
  const stop = AbortSignal.any([failure.signal, closing, options.signal ?? closing]);
  const takes = new OpenCalls();

  /** Resolves to false if the take fails without an item. Otherwise, resolves once the item is no longer held, even if its handler hangs. */
  const takeNext = (): Promise<boolean> =>
    new Promise((resolve) => {
      let hasItem = false;
      const taking = take(stop, interrupt.signal, ({ signal }) => {
        hasItem = true;
        signal.addEventListener('abort', () => resolve(true));
      }).catch((error: unknown) => {
        if (!hasItem && hasCode(error, ErrorCode.BADARGUMENTS)) throw error;
        if (!stop.aborted) onError(error);
      });
      void takes.track(taking.catch((error: unknown) => failure.abort(error))).then(() => resolve(hasItem));
    });
  const runSlot = async (): Promise<void> => {
    for (let failures = 0; !stop.aborted;) {
      if (await takeNext()) failures = 0;
      else await pause(Math.min(PAUSE_MS_MAX, PAUSE_MS_MIN * 2 ** failures++), stop).catch(() => undefined);
    }
  };

  for (let slot = 0; slot < (options.concurrency ?? 1); slot++) void runSlot();
  if (!stop.aborted) await once(stop, 'abort');
  // A close has its own limits for the handlers.
  const timer = closing.aborted ? undefined : setTimeout(() => interrupt.abort(), options.stopTimeoutMs ?? 10_000);
  await takes.ended();
  clearTimeout(timer);
  failure.signal.throwIfAborted();
}
