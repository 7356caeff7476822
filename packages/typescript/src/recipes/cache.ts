import { setMaxListeners } from 'node:events';
import { ErrorCode, GroveError, checkFunction } from '../index';
import type { CacheChange, CachedZnode, CachedZnodes } from './cached-znodes';
import type { Sessions } from './sessions';
import { SubtreeMirror, type Depth } from './subtree-mirror';
import { Deadline, abortable, type WaitOptions } from './waiting';
import { checkedPath } from './znodes';

/**
 * An in-memory copy of a subtree, kept current by one recursive watch. It never shows part of a multi. The cache reloads if the session is
 * replaced, the server no longer has the events that the cache missed, or the session's permissions change. The cache serves its previous
 * contents while it reloads.
 *
 * The cache uses the session's ordered stream, so a write made through the same session is visible in the cache as soon as the write
 * resolves.
 *
 * A read throws a {@link GroveError}: BADARGUMENTS for a path outside the subtree, and SESSIONEXPIRED if the cache or its client is closed.
 */
export class Cache implements AsyncDisposable {
  private readonly mirror: SubtreeMirror;
  private readonly closing = new AbortController();

  /**
   * Use {@link Recipes.cache} instead.
   * @internal
   */
  constructor(
    private readonly sessions: Sessions,
    /** The root of the cached subtree. */
    readonly path: string,
    depth: Depth = 'subtree',
  ) {
    if (path !== '/') checkedPath(path);
    setMaxListeners(0, this.closing.signal);
    this.mirror = new SubtreeMirror(sessions, path, depth);
  }

  /** Resolves after the initial load. {@link Recipes.cache} already waits for the initial load before it returns the cache. */
  async ready(): Promise<this> {
    try {
      await this.mirror.ready;
    } catch (error) {
      await this.close();
      throw error;
    }
    return this;
  }

  /**
   * False while the contents may be stale: the client is disconnected, a cached znode has become unreadable, or the cache is reloading.
   * The last known contents remain available.
   */
  get isLive(): boolean {
    return this.mirror.isLive;
  }

  /** The number of cached znodes. */
  get size(): number {
    return this.contents.size;
  }

  /** Returns the znode at an absolute path (default: the cache's root), or undefined if it does not exist. */
  get(path = this.path): CachedZnode | undefined {
    const znode = this.contents.get(path);
    if (znode === undefined) this.checkInside(path);
    return znode;
  }

  /** Returns the children of an absolute path (default: the cache's root), unsorted. */
  children(path = this.path): CachedZnode[] {
    this.checkInside(path);
    return this.contents.children(path);
  }

  /**
   * The current contents. A reload replaces this object.
   * @internal
   */
  get contents(): CachedZnodes {
    this.closing.signal.throwIfAborted();
    this.sessions.closed.throwIfAborted();
    return this.mirror.znodes;
  }

  /** Iterates over all cached znodes, in no particular order. */
  values(): IterableIterator<CachedZnode> {
    return this.contents.values();
  }

  /** Calls `listener` for each change, after the cache has applied all changes of that write. Returns a function that removes the listener. */
  onChange(listener: (change: CacheChange) => void): () => void {
    checkFunction(listener, 'the listener');
    this.mirror.listeners.add(listener);
    return () => this.mirror.listeners.delete(listener);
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

  /** Stops updating the cache. Later reads fail. */
  close(): Promise<void> {
    this.closing.abort(new GroveError(ErrorCode.SESSIONEXPIRED, this.path, 'the cache was closed'));
    this.mirror.stop();
    return Promise.resolve();
  }

  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private checkInside(path: string): void {
    const root = this.path;
    if (typeof (path as unknown) !== 'string') throw new TypeError(`the path must be a string, not ${typeof path}`);
    if (path === root) return;
    if (!path.startsWith(root === '/' ? root : `${root}/`))
      throw new GroveError(ErrorCode.BADARGUMENTS, path, `the path is outside the cached subtree ${root}; pass an absolute path inside it`);
    if (path.endsWith('/') || path.includes('//'))
      throw new GroveError(ErrorCode.BADARGUMENTS, path, 'the path has an empty name; remove the extra /');
  }
}
