import { encodeOperation, type WatcherType } from '@grove/wire';
import type { SessionCore } from './session';

export type WatchType = Exclude<WatcherType, 'any'>;

/**
 * Counts the outstanding requests that set a watch. The server keeps one watch per type and path, so a watch that has lost its listener can
 * be removed only if no other listener uses it and no such request is outstanding.
 */
export class RequestedWatches {
  private readonly byKey = new Map<string, { outstanding: number; isOrphaned: boolean }>();

  constructor(private readonly core: SessionCore) {}

  /**
   * Records a request. Call the returned function once, after the request has completed and its listener has been registered. `isOrphaned`
   * means that the server has set the watch, but the caller has aborted.
   */
  begin(type: WatchType, path: string): (isOrphaned: boolean) => void {
    const key = `${type} ${path}`;
    const entry = this.byKey.getOrInsert(key, { outstanding: 0, isOrphaned: false });
    entry.outstanding += 1;
    return (isOrphaned) => {
      entry.isOrphaned ||= isOrphaned;
      if (--entry.outstanding > 0) return;
      this.byKey.delete(key);
      if (!entry.isOrphaned || this.core.watches.has(path, type)) return;
      // Ignore the response: the watch may have fired already, or a reconnect may have dropped it.
      const removal = encodeOperation({ type: 'removeWatches', path: this.core.chroot?.toServer(path) ?? path, watcherType: type });
      this.core.submit('removeWatches', false, removal, 0, 0, () => undefined);
    };
  }

  /** If a request for this watch is outstanding, postpones the watch's removal until that request completes, and returns true. */
  postponeRemoval(type: WatchType, path: string): boolean {
    const entry = this.byKey.get(`${type} ${path}`);
    if (entry !== undefined) entry.isOrphaned = true;
    return entry !== undefined;
  }
}
