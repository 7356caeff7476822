import { setMaxListeners } from 'node:events';
import {
  ErrorCode,
  GroveError,
  checkFunction,
  internalListener,
  type GroveClient,
  type SessionWatchEvent,
  type WatchHandle,
} from '../index';
import { CachedZnodes, type CacheChange, type CachedZnode } from './cached-znodes';
import { hasCode } from './errors';
import type { Sessions } from './sessions';
import { SetupLoop } from './setup-loop';
import { Deadline, abortable, type WaitOptions } from './waiting';
import { checkedPath } from './znodes';

/** The maximum number of concurrent child listings. */
const CONCURRENT_LISTINGS_MAX = 100;

/**
 * An in-memory copy of a subtree, kept current by one recursive watch. The cache reloads only if the session is replaced, the server no
 * longer has the events that the cache missed, or the session's permissions change. The cache serves its previous contents while it
 * reloads.
 *
 * The cache uses the session's ordered stream, so a write made through the same session is visible in the cache as soon as the write
 * resolves.
 */
export class Cache implements AsyncDisposable {
  private znodes = new CachedZnodes();
  private readonly setupLoop: SetupLoop;
  private readonly listeners = new Set<(change: CacheChange) => void>();
  private watch: WatchHandle | null = null;
  private isLoaded = false;
  /** True if a reload was requested after the most recent load began. */
  private isStale = false;
  private removeAccessListener = (): void => undefined;
  private readonly closing = new AbortController();

  /**
   * Use {@link Recipes.cache} instead.
   * @internal
   */
  constructor(
    private readonly sessions: Sessions,
    /** The root of the cached subtree. */
    readonly path: string,
    /** If false, only the root is cached. */
    private readonly isRecursive = true,
  ) {
    if (path !== '/') checkedPath(path);
    setMaxListeners(0, this.closing.signal);
    this.setupLoop = new SetupLoop(sessions, path, (client) => this.load(client));
  }

  /** Resolves after the initial load. {@link Recipes.cache} already waits for the initial load before it returns the cache. */
  async ready(): Promise<this> {
    try {
      await this.setupLoop.ready;
    } catch (error) {
      await this.close();
      throw error;
    }
    return this;
  }

  /**
   * False while the contents may be stale: the client is disconnected, the path is unreadable, or the cache is reloading. The last known
   * contents remain available.
   */
  get isLive(): boolean {
    return this.isLoaded && !this.isStale && this.sessions.latest.state === 'CONNECTED';
  }

  /** The number of cached znodes. */
  get size(): number {
    return this.znodes.size;
  }

  /** Returns the znode at an absolute path (default: the cache's root), or undefined if it does not exist. */
  get(path = this.path): CachedZnode | undefined {
    return this.znodes.get(path);
  }

  /** Returns the children of an absolute path (default: the cache's root), unsorted. */
  children(path = this.path): CachedZnode[] {
    return this.znodes.children(path);
  }

  /**
   * The current contents. A reload replaces this object.
   * @internal
   */
  get contents(): CachedZnodes {
    return this.znodes;
  }

  /** Iterates over all cached znodes, in no particular order. */
  values(): IterableIterator<CachedZnode> {
    return this.znodes.values();
  }

  /** Calls `listener` after each change. Returns a function that removes the listener. */
  onChange(listener: (change: CacheChange) => void): () => void {
    checkFunction(listener, 'the listener');
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /**
   * Resolves as soon as `check` returns true. `check` is called immediately and after each change.
   * @throws {@link WaitTimeoutError} after `timeoutMs`.
   */
  async until(check: (cache: this) => boolean, options: WaitOptions = {}): Promise<void> {
    if (check(this)) return;
    const deadline = new Deadline(this.path, options);
    let stop = (): void => undefined;
    // Calling `end` settles the inner promises after a timeout, so that they remove their abort listeners.
    const { promise: ended, resolve: end }: PromiseWithResolvers<void> = Promise.withResolvers();
    try {
      if (deadline.isImmediate) throw deadline.timeoutError();
      const matched = new Promise<void>((resolve, reject) => {
        stop = this.onChange(() => {
          try {
            if (check(this)) resolve();
          } catch (error) {
            reject(error instanceof Error ? error : new Error(String(error)));
          }
        });
      });
      await abortable(deadline.signal, abortable(this.closing.signal, abortable(this.sessions.closed, Promise.race([matched, ended]))));
    } finally {
      stop();
      end();
      deadline.end();
    }
  }

  /** Stops updating the cache. The last contents remain readable. */
  close(): Promise<void> {
    this.isLoaded = false;
    this.closing.abort(new GroveError(ErrorCode.SESSIONEXPIRED, this.path, 'the cache was closed'));
    this.setupLoop.stop();
    this.listeners.clear();
    this.removeAccessListener();
    removeWatch(this.watch);
    return Promise.resolve();
  }

  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private reload(): void {
    this.isStale = true;
    this.setupLoop.rerun();
  }

  private async load(client: GroveClient): Promise<void> {
    this.isLoaded = false;
    this.isStale = false;
    this.removeAccessListener();
    if (this.closing.signal.aborted) return;
    this.removeAccessListener = client.onAccessChange(() => this.reload());
    const next = new CachedZnodes();
    const listener = internalListener(
      (event) => this.apply(client, next, event),
      () => this.listeners.size > 0,
    );
    const watch = await client.addWatch(this.path, listener, {
      recursive: this.isRecursive,
      types: ['created', 'dataChanged', 'deleted'],
      withData: true,
      onLost: () => this.reload(),
    });
    try {
      await readSubtree(client, this.path, next, this.isRecursive);
      this.closing.signal.throwIfAborted();
    } catch (error) {
      removeWatch(watch);
      throw error;
    }
    // Remove the previous watch only after the reload has finished, because that watch keeps the old contents up to date in the meantime.
    removeWatch(this.watch);
    this.watch = watch;
    const changes = this.znodes.changesTo(next);
    this.znodes = next;
    this.isLoaded = true;
    for (const change of changes) this.notify(change);
  }

  private apply(client: GroveClient, znodes: CachedZnodes, event: SessionWatchEvent): void {
    const { type, path, data, stat } = event;
    if (type === 'deleted') this.changed(znodes, znodes.delete(path));
    else if (data !== undefined && stat !== undefined) this.changed(znodes, znodes.put(path, data, stat));
    else void this.fetch(client, znodes, path);
  }

  /** Reads a znode whose watch event arrived without data, because the server no longer retained that data. */
  private async fetch(client: GroveClient, znodes: CachedZnodes, path: string): Promise<void> {
    try {
      const { data, stat } = await client.getData(path);
      this.changed(znodes, znodes.put(path, data, stat));
    } catch {
      // A failed read is safe to ignore: a deletion produces its own event, unreadable znodes are not cached, and a new session reloads the
      // cache.
    }
  }

  private changed(znodes: CachedZnodes, change: CacheChange | null): void {
    // Notify listeners only of changes to the current copy of the subtree, not of changes to a new copy that is still loading.
    if (change !== null && znodes === this.znodes) this.notify(change);
  }

  private notify(change: CacheChange): void {
    if (this.listeners.size === 0) return;
    for (const listener of [...this.listeners]) listener(change);
  }
}

/** Removes the watch without waiting for the replica's response, because the cluster may be down. The listener is removed immediately. */
function removeWatch(watch: WatchHandle | null): void {
  watch?.remove().catch(() => undefined);
}

async function readSubtree(client: GroveClient, path: string, znodes: CachedZnodes, isRecursive: boolean): Promise<void> {
  let parents: string[] = [];
  try {
    const { data, stat } = await client.getData(path);
    znodes.put(path, data, stat);
    if (isRecursive && stat.numChildren > 0) parents = [path];
  } catch (error) {
    // The root does not exist yet, so the cache starts empty. The watch will report when the root is created.
    if (hasCode(error, ErrorCode.NONODE)) return;
    throw error;
  }
  while (parents.length > 0) {
    const found = await Promise.all(
      parents.splice(0, CONCURRENT_LISTINGS_MAX).map((parent) => readChildren(client, parent, parent === path, znodes)),
    );
    parents.push(...found.flat());
  }
}

/** Caches the children of `parent` and returns the paths of those that have children of their own. */
async function readChildren(client: GroveClient, parent: string, isRoot: boolean, znodes: CachedZnodes): Promise<string[]> {
  const parents: string[] = [];
  try {
    for await (const { name, data, stat } of client.children(parent, { withData: true })) {
      // Skip unreadable znodes.
      if (stat === null) continue;
      const path = parent === '/' ? `/${name}` : `${parent}/${name}`;
      znodes.put(path, data, stat);
      if (stat.numChildren > 0) parents.push(path);
    }
  } catch (error) {
    // If the root has become unreadable since it was read, the load must fail. Otherwise all its descendants would appear as deleted.
    if (!hasCode(error, ErrorCode.NONODE) && (isRoot || !hasCode(error, ErrorCode.NOAUTH))) throw error;
  }
  return parents;
}
