import type { AddWatchRequest, EventDetails, SetWatchesRequest, WatchEventType, WatchMode, WatcherType } from '@grove/wire';
import type { EventAccessors } from './data-accessors';
import type { TransactionListener } from './transactions';

/** A change reported by one of the session's watches. Listeners receive it with {@link EventAccessors}. */
export interface SessionWatchEvent extends EventDetails {
  /** The type of change. */
  readonly type: WatchEventType;
  /** The path of the znode that changed. */
  readonly path: string;
  /** The zxid of the change. */
  readonly zxid: number;
}

/** Receives watch events. If the listener throws, the exception is rethrown asynchronously as an uncaught exception. */
export type WatchListener = (event: SessionWatchEvent & EventAccessors) => void;

/** The event options of a persistent watch. */
export type PersistentOptions = Pick<AddWatchRequest, 'types' | 'withData' | 'withPreviousData'>;

/**
 * The callbacks of a persistent watch. `onLost` reports that events were missed and the watch was removed (COMPACTED).
 * @internal
 */
export interface PersistentListener {
  readonly options?: PersistentOptions;
  readonly onEvent: WatchListener | TransactionListener;
  readonly onLost: (code: number) => void;
  /** Called if the session ends although the application has not closed it. */
  readonly onSessionEnded?: (code: number) => void;
}

/** A listener that is due to receive an event, provided that it is still in `listeners`. */
export interface PersistentTarget {
  readonly listener: PersistentListener;
  readonly listeners: ReadonlySet<PersistentListener>;
}

export type OneShotKind = 'data' | 'exists' | 'child';

type Registry<L> = Map<string, Set<L>>;

type PathList = 'dataPaths' | 'existsPaths' | 'childPaths' | 'persistentPaths' | 'persistentRecursivePaths';

/** The maximum total size of the paths in one SetWatches request. It keeps the request below the server's message size limit. */
const PATH_BYTES_PER_REQUEST = 256 * 1024;

function add<L>(registry: Registry<L>, path: string, listener: L): Set<L> {
  const listeners = registry.get(path) ?? new Set();
  registry.set(path, listeners.add(listener));
  return listeners;
}

/** Removes all listeners of a path. Returns false if there were none. */
function drop(registry: Registry<unknown>, path: string): boolean {
  registry.get(path)?.clear();
  return registry.delete(path);
}

/** Moves the one-shot listeners of a path from `registry` to `found`. */
function fire(registry: Registry<WatchListener>, path: string, found: WatchListener[]): void {
  const listeners = registry.size === 0 ? undefined : registry.get(path);
  if (listeners === undefined) return;
  registry.delete(path);
  found.push(...listeners);
}

/** Merges the options of all listeners. Returns null if the result equals the defaults. */
function unionOf(listeners: Iterable<PersistentListener>): PersistentOptions | null {
  let types: Set<WatchEventType> | null = new Set();
  let withData = false;
  let withPreviousData = false;
  for (const { options } of listeners) {
    if (options?.withData === true) withData = true;
    if (options?.withPreviousData === true) withPreviousData = true;
    const requestedTypes = options?.types ?? [];
    if (requestedTypes.length === 0) types = null;
    else for (const type of requestedTypes) types?.add(type);
  }
  if (types === null && !withData && !withPreviousData) return null;
  return { ...(types !== null && { types: [...types] }), ...(withData && { withData }), ...(withPreviousData && { withPreviousData }) };
}

/**
 * The client's copy of the session's watches, used to dispatch events and to restore the watches after a reconnect. One-shot watches are
 * kept until they fire, persistent watches until they are removed.
 */
export class WatchRegistry {
  private readonly oneShot: Readonly<Record<OneShotKind, Registry<WatchListener>>> = {
    data: new Map(),
    exists: new Map(),
    child: new Map(),
  };
  private readonly persistent: Registry<PersistentListener> = new Map();
  private readonly recursive: Registry<PersistentListener> = new Map();
  /** The lengths of the paths in `recursive`, and of some former ones, longest first. Only these prefixes of a path are looked up. */
  private recursiveLengths: number[] = [];
  /**
   * Counts how many times each event has been delivered to persistent watches during the replay of missed events after a reconnect. The
   * counts include deliveries from earlier replays that were interrupted. Null if no replay is in progress. Counts are needed because one
   * zxid can produce several identical events.
   */
  private deliveredCounts: Map<string, number> | null = null;
  /**
   * Counts how many times the server has replayed each event for the current SetWatches request. The server replays all missed events for
   * each request, even if it already replayed them for an earlier request.
   */
  private readonly replayedCounts = new Map<string, number>();
  private lastReplayedZxid = 0;
  /** The number of outstanding SetWatches requests for persistent watches. */
  private unanswered = 0;
  /**
   * Events up to this zxid have already been replayed to persistent watches. If the server replays such an event again, it is delivered
   * only to one-shot watches.
   */
  private replayedUpToZxid = 0;

  private lastAdded: PersistentTarget | null = null;

  get isEmpty(): boolean {
    const { data, exists, child } = this.oneShot;
    return data.size + exists.size + child.size + this.persistent.size + this.recursive.size === 0;
  }

  has(path: string, type: WatcherType): boolean {
    return this.registriesOf(type).some((registry) => registry.has(path));
  }

  addOneShot(kind: OneShotKind, path: string, listener: WatchListener): void {
    add(this.oneShot[kind], path, listener);
  }

  addPersistent(path: string, isRecursive: boolean, listener: PersistentListener): void {
    if (this.recursive.size === 0) this.recursiveLengths = [];
    if (isRecursive && !this.recursiveLengths.includes(path.length))
      this.recursiveLengths = [...this.recursiveLengths, path.length].sort((one, other) => other - one);
    this.lastAdded = { listener, listeners: add(isRecursive ? this.recursive : this.persistent, path, listener) };
  }

  /** Runs `work`, and returns the persistent listener that it has added, if any. */
  addedBy(work: () => void): PersistentTarget | null {
    const before = this.lastAdded;
    work();
    return this.lastAdded === before ? null : this.lastAdded;
  }

  /**
   * Removes a listener of a persistent watch. Returns true if it was the last listener for the path and mode, in which case the server's
   * watch can be removed.
   */
  removePersistent(path: string, isRecursive: boolean, listener: PersistentListener): boolean {
    const registry = isRecursive ? this.recursive : this.persistent;
    const listeners = registry.get(path);
    if (listeners?.delete(listener) !== true) return false;
    if (listeners.size > 0) return false;
    registry.delete(path);
    return true;
  }

  /** Removes the watches of the given type from a path. Returns false if there were none. */
  removePath(path: string, type: WatcherType = 'any'): boolean {
    const removed = this.registriesOf(type).map((registry) => drop(registry, path));
    return removed.includes(true);
  }

  private registriesOf(type: WatcherType): readonly Registry<unknown>[] {
    const { data, exists, child } = this.oneShot;
    const byType = {
      children: [child],
      data: [data, exists],
      persistent: [this.persistent],
      persistentRecursive: [this.recursive],
      any: [data, exists, child, this.persistent, this.recursive],
    } as const;
    return byType[type];
  }

  /** Removes all watches, and returns the listeners of the persistent ones. */
  clear(): PersistentListener[] {
    const removed = [...this.persistent.values(), ...this.recursive.values()].flatMap((listeners) => [...listeners]);
    for (const registry of [this.persistent, this.recursive]) for (const path of [...registry.keys()]) drop(registry, path);
    for (const registry of Object.values(this.oneShot)) registry.clear();
    return removed;
  }

  /** Starts deduplicating replayed events. The server may replay a change once for each watch that covers it. */
  startReplay(): void {
    this.deliveredCounts ??= new Map();
    this.replayedCounts.clear();
  }

  endReplay(): void {
    this.deliveredCounts = null;
    this.replayedCounts.clear();
  }

  /** Removes the one-shot watches that an event triggers, and returns their listeners. */
  takeOneShot(event: SessionWatchEvent): WatchListener[] {
    const found: WatchListener[] = [];
    const { data, exists, child } = this.oneShot;
    if (event.type !== 'childrenChanged') {
      fire(data, event.path, found);
      fire(exists, event.path, found);
    }
    if (event.type === 'childrenChanged' || event.type === 'deleted') fire(child, event.path, found);
    return found;
  }

  /** Returns the persistent listeners for an event, unless they have already received it. */
  targetsOf(event: SessionWatchEvent): PersistentTarget[] {
    const found: PersistentTarget[] = [];
    const covering = this.covering(event);
    if (event.zxid > this.replayedUpToZxid && !this.isRepeat(event, covering.length > 0)) {
      for (const listeners of covering) {
        for (const listener of listeners) {
          const types = listener.options?.types ?? [];
          if (types.length === 0 || types.includes(event.type)) found.push({ listener, listeners });
        }
      }
    }
    return found;
  }

  /** Builds the requests that restore all watches from `relativeZxid`: persistent watches first, then one-shot watches. */
  setWatches(relativeZxid: number, cursor?: Uint8Array): SetWatchesRequest[] {
    const lists: Record<PathList, string[]>[] = [];
    const watches: AddWatchRequest[][] = [];
    let bytes = 0;
    const listFor = (path: string): Record<PathList, string[]> => {
      let list = lists[lists.length - 1];
      if (list === undefined || bytes >= PATH_BYTES_PER_REQUEST) {
        list = { dataPaths: [], existsPaths: [], childPaths: [], persistentPaths: [], persistentRecursivePaths: [] };
        lists.push(list);
        watches.push([]);
        bytes = 0;
      }
      bytes += path.length * 3 + 16;
      return list;
    };
    const put = (key: PathList, paths: Iterable<string>): void => {
      for (const path of paths) listFor(path)[key].push(path);
    };
    const putPersistent = (key: PathList, mode: WatchMode, registry: Registry<PersistentListener>): void => {
      for (const [path, listeners] of registry) {
        const options = unionOf(listeners);
        const list = listFor(path);
        if (options === null) list[key].push(path);
        else watches[watches.length - 1]?.push({ type: 'addWatch', path, mode, ...options });
      }
    };
    putPersistent('persistentPaths', 'persistent', this.persistent);
    putPersistent('persistentRecursivePaths', 'persistentRecursive', this.recursive);
    this.unanswered = lists.length;
    // Put one-shot watches in a separate request, so that they are not lost if the request for the persistent watches fails with COMPACTED.
    // The server does not need its event history to restore one-shot watches.
    bytes = PATH_BYTES_PER_REQUEST;
    put('dataPaths', this.oneShot.data.keys());
    put('existsPaths', this.oneShot.exists.keys());
    put('childPaths', this.oneShot.child.keys());
    return lists.map((list, index) => {
      const persistentWatches = (watches[index] ?? []).map((watch) => ({ watch }));
      return {
        type: 'setWatches',
        relativeZxid,
        ...list,
        ...(cursor !== undefined && { cursor }),
        ...(persistentWatches.length > 0 && { persistentWatches }),
      };
    });
  }

  /** Records that a SetWatches request completed at `zxid`. */
  answered(request: SetWatchesRequest, zxid: number): void {
    this.replayedCounts.clear();
    const hasPersistent =
      request.persistentPaths.length + request.persistentRecursivePaths.length + (request.persistentWatches?.length ?? 0) > 0;
    if (!hasPersistent) return;
    this.unanswered -= 1;
    if (this.unanswered === 0) this.replayedUpToZxid = zxid;
  }

  /** Removes the persistent watches of a failed SetWatches request and returns their listeners. */
  lose(request: SetWatchesRequest): PersistentListener[] {
    const lost: PersistentListener[] = [];
    const lose = (registry: Registry<PersistentListener>, path: string): void => {
      lost.push(...(registry.get(path) ?? []));
      drop(registry, path);
    };
    for (const path of request.persistentPaths) lose(this.persistent, path);
    for (const path of request.persistentRecursivePaths) lose(this.recursive, path);
    for (const { watch } of request.persistentWatches ?? [])
      lose(watch.mode === 'persistent' ? this.persistent : this.recursive, watch.path);
    return lost;
  }

  private covering(event: SessionWatchEvent): Set<PersistentListener>[] {
    const found: Set<PersistentListener>[] = [];
    const exact = this.persistent.get(event.path);
    if (exact !== undefined) found.push(exact);
    if (event.type === 'childrenChanged' || this.recursive.size === 0) return found;
    const { path } = event;
    for (const length of this.recursiveLengths) {
      if (length > path.length || (length > 1 && length < path.length && path[length] !== '/')) continue;
      const listeners = this.recursive.get(path.slice(0, length));
      if (listeners !== undefined) found.push(listeners);
    }
    return found;
  }

  private isRepeat(event: SessionWatchEvent, isCovered: boolean): boolean {
    const { deliveredCounts, replayedCounts } = this;
    if (deliveredCounts === null || !isCovered) return false;
    // If the zxid goes backward, the preceding events were not part of this replay: they were live events for watches that an earlier
    // request restored. Restart the replay counts.
    if (event.zxid < this.lastReplayedZxid) replayedCounts.clear();
    this.lastReplayedZxid = event.zxid;
    const key = `${event.zxid} ${event.type} ${event.path}`;
    const times = (replayedCounts.get(key) ?? 0) + 1;
    replayedCounts.set(key, times);
    if (times <= (deliveredCounts.get(key) ?? 0)) return true;
    deliveredCounts.set(key, times);
    return false;
  }
}
