import { checkFunction, optionTypes } from '../index';
import { Cache } from './cache';
import type { CachedZnode } from './cached-znodes';
import type { Sessions } from './sessions';
import type { WaitOptions } from './waiting';

/** A live list of the registered instances of a service. */
export class Discovery implements AsyncDisposable {
  private readonly cache: Cache;

  /**
   * Use {@link Recipes.discover} instead.
   * @internal
   */
  constructor(sessions: Sessions, path: string) {
    this.cache = new Cache(sessions, path, 'children');
  }

  /** Resolves after the initial load. {@link Recipes.discover} already waits for the initial load before it returns. */
  async ready(): Promise<this> {
    await this.cache.ready();
    return this;
  }

  /** The instances, oldest registration first, as a frozen array. While the cluster is unreachable, this is the last known list. */
  get instances(): readonly CachedZnode[] {
    return this.cache.contents.childrenByAge(this.cache.path);
  }

  /** False while the list may be stale. */
  get isLive(): boolean {
    return this.cache.isLive;
  }

  /** Calls `listener` with all instances after each change. Returns a function that removes the listener. */
  onChange(listener: (instances: readonly CachedZnode[]) => void): () => void {
    checkFunction(listener, 'the listener');
    return this.cache.onChange(() => listener(this.instances));
  }

  /**
   * Waits until at least `count` instances are registered, and returns all of them.
   * @throws {@link WaitTimeoutError} after `timeoutMs`.
   */
  async atLeast(count: number, options: WaitOptions = {}): Promise<readonly CachedZnode[]> {
    if (!optionTypes.number.accepts(count)) throw new TypeError('count must be a number');
    await this.cache.until(({ contents, path }) => contents.childCount(path) >= count, options);
    return this.instances;
  }

  /** Stops updating the list. Later reads fail. */
  close(): Promise<void> {
    return this.cache.close();
  }

  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
