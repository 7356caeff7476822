import { ErrorCode } from '@grove/wire';
import { unlessAborted } from './abort-listeners';
import { checkFunction, checkOptions, isObjectLiteral } from './argument-checks';
import type { AddWatchOptions, WatchHandle } from './client-options';
import { abortTypes, addWatchTypes } from './option-types';
import { noOptions, signalOf, type RequestSender } from './request-sender';
import { done } from './result-mappers';
import { GroveError, TransactionListener, type PersistentListener, type SessionCore, type WatchListener } from './session';

/** Implements `GroveClient.addWatch`. */
export async function addPersistentWatch(
  core: SessionCore,
  sender: RequestSender,
  path: string,
  listener: WatchListener | TransactionListener,
  options: AddWatchOptions,
): Promise<WatchHandle> {
  if (!(listener instanceof TransactionListener)) checkFunction(listener, 'the listener');
  checkOptions(options, addWatchTypes);
  const isRecursive = options.recursive ?? false;
  const { types = [], withData = false, withPreviousData = false } = options;
  const eventOptions = {
    ...(types.length > 0 && { types }),
    ...(withData && { withData }),
    ...(withPreviousData && { withPreviousData }),
  };
  const lose = (code: number, detail: string): void => {
    const error = new GroveError(code, path, detail);
    if (options.onLost) options.onLost(error);
    else process.emitWarning(`grove: a watch without an onLost handler has ended: ${error.message}`);
  };
  const persistent: PersistentListener = {
    options: eventOptions,
    onEvent: listener,
    onLost: (code) => lose(code, 'the watch missed events; read the current state, then add the watch again'),
    onSessionEnded: (code) => lose(code, 'the watch ended with its session; add it again in a new session, or use a cache'),
  };
  const mode = isRecursive ? 'persistentRecursive' : 'persistent';
  const register = (): void => core.watches.addPersistent(path, isRecursive, persistent);
  await sender.call({ type: 'addWatch', path, mode, ...eventOptions }, path, signalOf(options), done, 'generator', register);
  const remove = async (): Promise<void> => {
    if (!core.watches.removePersistent(path, isRecursive, persistent) || sender.requestedWatches.postponeRemoval(mode, path)) return;
    try {
      await sender.call({ type: 'removeWatches', path, watcherType: mode }, path, noOptions, done, 'generator');
    } catch (error) {
      // NOWATCHER is expected if the client reconnected in the meantime and did not restore the watch.
      if (!(error instanceof GroveError && error.code === ErrorCode.NOWATCHER)) throw error;
    }
  };
  const startRemoval = (): Promise<void> => {
    const removal = remove();
    removal.catch(() => undefined);
    return removal;
  };
  return {
    remove: async (removeOptions) => {
      if (isObjectLiteral(removeOptions)) checkOptions(removeOptions, abortTypes);
      const removal = startRemoval();
      return unlessAborted(signalOf(removeOptions).signal, () => removal);
    },
    [Symbol.asyncDispose]: () => {
      void startRemoval();
      return Promise.resolve();
    },
  };
}
