import type { Json } from '@grove/wire';
import { stream, type CallError } from './calls';
import { watchResumed, watchInterrupted, watchEnded } from './connection';

export interface ChangeListener {
  /** Called with each batch of events. Every event is delivered once, in order. */
  onEvents(events: readonly Json.WatchEvent[]): void;
  /**
   * Called when the watch starts, and whenever events were missed. Changes after `zxid` will be delivered. Data that the listener read
   * earlier may be stale and must be reloaded.
   */
  onReset(zxid: string): void;
  /** Called on a permanent failure, such as denied access to the path. */
  onFailure(error: CallError): void;
}

/** Interval between bookmarks (heartbeats on the watch stream). A replica is considered dead after three intervals without a message. */
const bookmarkIntervalMs = 1_000;
const pauseMsMin = 50;
const pauseMsMax = 2_000;
const retryableCodes = new Set(['unavailable', 'deadline_exceeded', 'resource_exhausted', 'unknown', 'internal']);

/**
 * Watches a subtree for events of the given types, across replica failovers. Browsers allow only six connections per server, shared by all
 * tabs. The watch therefore pauses while the tab is hidden, and resumes from its cursor when the tab is visible again. Returns a function
 * that cancels the watch.
 */
export function followChanges(path: string, types: readonly Json.EventType[], listener: ChangeListener): () => void {
  let cursor = '';
  let pauseMs = pauseMsMin;
  let stop: (() => void) | null = null;
  let timer: ReturnType<typeof setTimeout> | undefined;

  const onMessage = (message: Json.WatchResponse): void => {
    pauseMs = pauseMsMin;
    watchResumed(listener);
    if (cursor === '') listener.onReset(message.zxid);
    cursor = message.cursor;
    if (message.events.length > 0) listener.onEvents(message.events);
  };
  const onEnd = (error: CallError | null): void => {
    stop = null;
    if (error !== null && !retryableCodes.has(error.code)) {
      if (cursor === '') {
        watchEnded(listener);
        listener.onFailure(error);
        return;
      }
      // The watch cannot resume, because the history at its cursor was compacted or the cursor belongs to another cluster. Restart the
      // watch and reload the data.
      cursor = '';
    } else {
      watchInterrupted(listener, error?.message ?? 'the replica closed the stream');
    }
    timer = setTimeout(start, pauseMs);
    pauseMs = Math.min(pauseMs * 2, pauseMsMax);
  };
  const start = (): void => {
    if (stop !== null || document.hidden) return;
    const request = { path, recursive: true, types, bookmarkIntervalMs, ...(cursor !== '' && { startCursor: cursor }) };
    stop = stream('Watch', request, onMessage, { onEnd });
  };
  const pause = (): void => {
    clearTimeout(timer);
    stop?.();
    stop = null;
  };
  const onVisibility = (): void => (document.hidden ? pause() : start());

  document.addEventListener('visibilitychange', onVisibility);
  start();
  return () => {
    document.removeEventListener('visibilitychange', onVisibility);
    pause();
    watchEnded(listener);
  };
}
