import type { SessionWatchEvent, WatchListener } from './watch-registry';

const observedChecks = new WeakMap<WatchListener, () => boolean>();

/**
 * Marks a watch listener of Grove's own, such as that of a cache. Its events need no `text` and `json` accessors. While `isObserved` returns
 * false, the listener must neither call the application nor settle a promise, so later items need not wait for continuations.
 * @internal
 */
export function internalListener(listener: (event: SessionWatchEvent) => void, isObserved: () => boolean): WatchListener {
  observedChecks.set(listener, isObserved);
  return listener;
}

export function needsAccessors(listener: WatchListener): boolean {
  return !observedChecks.has(listener);
}

export function reachesApplication(listener: WatchListener): boolean {
  return observedChecks.get(listener)?.() ?? true;
}
