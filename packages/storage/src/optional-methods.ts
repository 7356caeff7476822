import { LogKey } from './log-keys';
import type { Attempted, KeyValueStore } from './ports';

/** Calls one of the optional methods of a store. A store without the method has nothing to do. */
export function attempt(store: KeyValueStore, method: 'closeSegment' | 'erase', done: Attempted): void {
  if (store[method] !== undefined) store[method](done);
  // Read something, so that the callback is never synchronous.
  else store.get(LogKey.base, (error) => done(error, error === null));
}
