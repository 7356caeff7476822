import { checkFunction, withAccessors } from '../index';
import { Cache } from './cache';
import { isCandidate, type Leader } from './elect';
import type { Sessions } from './sessions';
import type { WaitOptions } from './waiting';
import { checkedPath, nameOf } from './znodes';

/** A live view of the leader of an election. It does not take part in the election. */
export class LeaderObserver implements AsyncDisposable {
  private readonly cache: Cache;

  /**
   * Use {@link Recipes.observeLeader} instead.
   * @internal
   */
  constructor(sessions: Sessions, path: string) {
    this.cache = new Cache(sessions, checkedPath(path), 'children');
  }

  /** Resolves after the initial load. {@link Recipes.observeLeader} already waits for the initial load before it returns. */
  async ready(): Promise<this> {
    await this.cache.ready();
    return this;
  }

  /** The leader, or null if there is none. While the cluster is unreachable, this is the last known leader. */
  get leader(): Leader | null {
    const { contents, path } = this.cache;
    const first = contents.childrenByAge(path).find((znode) => isCandidate(nameOf(znode.path)));
    return first === undefined ? null : withAccessors({ data: first.data, token: first.czxid }, first.path);
  }

  /** False while `leader` may be stale. */
  get isLive(): boolean {
    return this.cache.isLive;
  }

  /** Calls `listener` each time that the leader changes. Returns a function that removes the listener. */
  onChange(listener: (leader: Leader | null) => void): () => void {
    checkFunction(listener, 'the listener');
    let reportedToken = this.leader?.token;
    return this.cache.onChange(() => {
      const { leader } = this;
      if (leader?.token === reportedToken) return;
      reportedToken = leader?.token;
      listener(leader);
    });
  }

  /**
   * Waits until there is a leader, and returns it.
   * @throws {@link WaitTimeoutError} after `timeoutMs`.
   */
  async elected(options: WaitOptions = {}): Promise<Leader> {
    for (;;) {
      const { leader } = this;
      if (leader !== null) return leader;
      await this.cache.until(() => this.leader !== null, options);
    }
  }

  /** Stops following the election. Later reads fail. */
  close(): Promise<void> {
    return this.cache.close();
  }

  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
