import type { DataInput, GroveClient, SessionState, StateListener } from '../index';
import { acquire, electionLock, type HoldOptions } from './acquire';
import { Barrier } from './barrier';
import { boundedCall, boundedStart } from './bounded-call';
import { Cache } from './cache';
import { checkedCloseOptions, type RecipesCloseOptions } from './close-options';
import { Counter } from './counter';
import { Discovery } from './discover';
import { doubleBarrier } from './double-barrier';
import { elect, leaderOf, type Leader } from './elect';
import { withHold, type Hold, type LockType } from './hold';
import { LeaderObserver } from './leader-observer';
import { once } from './once';
import { Queue } from './queue';
import { Registration } from './register';
import type { RecipeEvent, Sessions } from './sessions';
import type { WaitOptions } from './waiting';

/** A function that runs while a lock, permit or leadership is held. It should stop when `hold.signal` is aborted. */
export type Work<T> = (hold: Hold) => Promise<T> | T;

/**
 * Locks, leader election, barriers, service discovery, caches, counters and queues, created by {@link connectRecipes}. All recipes share
 * one session, which is replaced automatically if it ends.
 *
 * Calls that wait reject with a {@link WaitTimeoutError} after `timeoutMs`, or with the reason of `signal`.
 */
export class Recipes implements AsyncDisposable {
  /** A signal that is aborted as soon as `close` is called. Long-running work can use it to finish early while it still holds its lock. */
  readonly closing: AbortSignal;

  /**
   * Use {@link connectRecipes} instead.
   * @internal
   */
  constructor(private readonly sessions: Sessions) {
    this.closing = sessions.draining;
  }

  /**
   * The client of the current session, for direct operations. Do not store it: it changes when the session is replaced. Its listeners and
   * `addWatch` watches end with its session; `onState` and `cache` outlast it. Its writes fail with LOCKEXPIRED while a lost
   * lock is unreleased. If the session may have expired, for example after a freeze, new calls wait for its confirmation or replacement.
   */
  get client(): GroveClient {
    return this.sessions.forApplication;
  }

  /** The state of the current session. */
  get state(): SessionState {
    return this.sessions.state;
  }

  /**
   * Calls `listener` on every state change, across all sessions: for example, EXPIRED is followed by CONNECTED once the session has been
   * replaced. Returns a function that removes the listener.
   */
  onState(listener: StateListener): () => void {
    return this.sessions.onState(listener);
  }

  /** Calls `listener` when the session is replaced or a recipe must try again. Returns a function that removes the listener. */
  onEvent(listener: (event: RecipeEvent) => void): () => void {
    return this.sessions.onEvent(listener);
  }

  /**
   * Aborts the signals of all holders, and waits for their functions and for the pending writes of the client, queues, counters and
   * barriers. Then closes the session, which releases all locks, permits and leaderships and removes all service registrations.
   *
   * If a function is still running after 5 s, `close` resolves, and the session is closed after the function has ended. A queue
   * handler does not delay that: its item is handed back. If the cluster is unreachable, `close` resolves after a further 5 s; the cluster
   * then releases everything when the session expires.
   */
  async close(options?: RecipesCloseOptions): Promise<void> {
    await this.sessions.close(checkedCloseOptions(options));
  }

  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /**
   * Acquires an exclusive lock, runs `work`, releases the lock and returns the result. The lock is granted in request order and is not
   * reentrant.
   * @throws {@link HoldLostError} if the lock is lost before `work` finishes.
   * @throws {@link WaitTimeoutError} if the lock is not acquired within `timeoutMs`.
   * @throws {@link GroveError} BADARGUMENTS if the call is made inside the `work` of a lock that it would wait for.
   */
  lock<T>(path: string, work: Work<T>, options?: HoldOptions): Promise<T>;
  /** Acquires an exclusive lock and returns a {@link Hold}, which the caller must release. */
  lock(path: string, options?: HoldOptions): Promise<Hold>;
  lock<T>(path: string, work?: Work<T> | HoldOptions, options?: HoldOptions): Promise<T | Hold> {
    return this.hold(path, { kind: 'exclusive' }, work, options);
  }

  /** Like {@link Recipes.lock}, but shared with other readers. Waits for writers that are ahead in the queue. */
  readLock<T>(path: string, work: Work<T>, options?: HoldOptions): Promise<T>;
  /** Acquires a read lock and returns a {@link Hold}, which the caller must release. */
  readLock(path: string, options?: HoldOptions): Promise<Hold>;
  readLock<T>(path: string, work?: Work<T> | HoldOptions, options?: HoldOptions): Promise<T | Hold> {
    return this.hold(path, { kind: 'read' }, work, options);
  }

  /** Like {@link Recipes.lock}, for the write side of a read-write lock. Waits for earlier readers and writers, and blocks later ones. */
  writeLock<T>(path: string, work: Work<T>, options?: HoldOptions): Promise<T>;
  /** Acquires a write lock and returns a {@link Hold}, which the caller must release. */
  writeLock(path: string, options?: HoldOptions): Promise<Hold>;
  writeLock<T>(path: string, work?: Work<T> | HoldOptions, options?: HoldOptions): Promise<T | Hold> {
    return this.hold(path, { kind: 'write' }, work, options);
  }

  /**
   * Like {@link Recipes.lock}, but allows up to `permits` concurrent holders. If callers pass different numbers, the smallest one of the
   * holders and the earlier waiters applies.
   * @throws RangeError if `permits` is not a positive 32-bit integer.
   */
  semaphore<T>(path: string, permits: number, work: Work<T>, options?: HoldOptions): Promise<T>;
  /** Acquires one permit of a semaphore that has `permits` permits. Returns a {@link Hold}, which the caller must release. */
  semaphore(path: string, permits: number, options?: HoldOptions): Promise<Hold>;
  semaphore<T>(path: string, permits: number, work?: Work<T> | HoldOptions, options?: HoldOptions): Promise<T | Hold> {
    if (!Number.isInteger(permits) || permits < 1 || permits > 2 ** 31 - 1)
      return Promise.reject(new RangeError(`permits must be a positive 32-bit integer, not ${JSON.stringify(permits)}`));
    return this.hold(path, { kind: 'semaphore', permits }, work, options);
  }

  /**
   * Waits to become the leader, runs `lead` and returns its result. If leadership is lost before `lead` finishes, `hold.signal` is aborted.
   * In that case, the call waits for `lead` to return, campaigns again and reruns `lead`. Aborting `options.signal` gives up leadership.
   * @throws {@link WaitTimeoutError} if a campaign takes longer than `timeoutMs`.
   */
  elect<T>(path: string, lead: Work<T>, options?: HoldOptions): Promise<T> {
    return elect(this.sessions, path, lead, options);
  }

  /**
   * Waits until this process is the leader, once. The caller must release the result. `isRejoining` is true after an earlier term.
   * @internal
   */
  campaign(path: string, options?: HoldOptions, isRejoining = false): Promise<Hold> {
    return acquire(this.sessions, path, electionLock, options, { isEstablished: isRejoining });
  }

  /** Returns the current leader of an election, or null if there is none. */
  leader(path: string, options: WaitOptions = {}): Promise<Leader | null> {
    return boundedCall(path, options, () => leaderOf(this.sessions, path));
  }

  /** Returns a live view of the leader of an election. `options` apply only to the initial load. */
  observeLeader(path: string, options: WaitOptions = {}): Promise<LeaderObserver> {
    return boundedStart(
      path,
      options,
      () => new LeaderObserver(this.sessions, path),
      (observer) => observer.close(),
    );
  }

  /** Returns a handle to the barrier at `path`. This does not create the barrier's znode. */
  barrier(path: string): Barrier {
    return new Barrier(this.sessions, path);
  }

  /**
   * Starts `work` once `members` participants have arrived, and resolves once all of them have finished or crashed. `timeoutMs` applies
   * separately to the wait before `work` and the wait after it.
   * @throws {@link HoldLostError} if this participant loses its membership before `work` finishes.
   * @throws RangeError if `members` is not a positive integer.
   */
  doubleBarrier<T>(path: string, members: number, work: Work<T>, options?: WaitOptions): Promise<T> {
    return doubleBarrier(this.sessions, path, members, work, options);
  }

  /**
   * Registers this process as an instance of the service at `path`, until the registration is removed or the process exits. `options` apply
   * only to the initial registration.
   */
  register(path: string, data: DataInput | null, options: WaitOptions = {}): Promise<Registration> {
    return boundedStart(
      path,
      options,
      () => new Registration(this.sessions, path, data),
      (registration) => registration.remove(),
    );
  }

  /** Returns a live list of the instances of the service at `path`. `options` apply only to the initial load. */
  discover(path: string, options: WaitOptions = {}): Promise<Discovery> {
    return boundedStart(
      path,
      options,
      () => new Discovery(this.sessions, path),
      (discovery) => discovery.close(),
    );
  }

  /** Returns a live in-memory copy of the subtree at `path`. `options` apply only to the initial load. */
  cache(path: string, options: WaitOptions = {}): Promise<Cache> {
    return boundedStart(
      path,
      options,
      () => new Cache(this.sessions, path),
      (cache) => cache.close(),
    );
  }

  /**
   * Like {@link Recipes.cache}, but without the descendants of `path`.
   * @internal
   */
  cacheZnode(path: string, options: WaitOptions = {}): Promise<Cache> {
    return boundedStart(
      path,
      options,
      () => new Cache(this.sessions, path, 'root'),
      (cache) => cache.close(),
    );
  }

  /** Returns a handle to the counter at `path`. The znode is created by the first `add`. */
  counter(path: string): Counter {
    return new Counter(this.sessions, path);
  }

  /** Returns a handle to the queue at `path`. Its znodes are created on first use. */
  queue(path: string): Queue {
    return new Queue(this.sessions, path);
  }

  /**
   * Runs `work` under a lock, unless a result is already recorded at `path`. Returns the recorded result, which is stored as JSON. If the
   * process that runs `work` crashes, another caller runs `work` again.
   * @throws {@link HoldLostError} if the lock is lost before the result is recorded.
   */
  once<T>(path: string, work: Work<T>, options: HoldOptions = {}): Promise<T> {
    return once(this.sessions, path, work, options);
  }

  private hold<T>(
    path: string,
    type: LockType,
    work: Work<T> | HoldOptions | undefined,
    options: HoldOptions | undefined,
  ): Promise<T | Hold> {
    if (typeof work !== 'function' && (options !== undefined || (work !== undefined && typeof work !== 'object'))) {
      return Promise.reject(new TypeError(`invalid arguments for ${path}: pass the work function first, then the options`));
    }
    if (typeof work !== 'function') return acquire(this.sessions, path, type, work);
    return withHold(acquire(this.sessions, path, type, options), work);
  }
}
