import { AsyncLocalStorage } from 'node:async_hooks';
import { setMaxListeners } from 'node:events';
import type { GroveClient } from '../index';
import { boundedWait } from './bounded-call';
import { HoldLostError, inDoubtError, sessionOverError, type LossReason } from './errors';
import { isSessionEnded, isSessionValid, waitForZxid, type Sessions } from './sessions';
import { readAndWatch, untilConfirmed, whileAlive, type WaitOptions } from './waiting';
import { remove, retryThrottled } from './znodes';

/**
 * The fields of a Hold request that select the kind of lock.
 * @internal
 */
export interface LockType {
  readonly kind: 'exclusive' | 'read' | 'write' | 'semaphore';
  readonly permits?: number;
  readonly election?: boolean;
}

interface Grant {
  readonly znode: string;
  readonly token: number;
  readonly zxid: number;
}

/** The holds whose functions have started the running code, directly or through other asynchronous calls. */
const enclosing = new AsyncLocalStorage<readonly Hold[]>();

/**
 * A lock, semaphore permit or leadership that this process holds. It is held until `release` is called, its `await using` block exits, or
 * it is lost. If the session fails, `signal` is aborted before another client can acquire the lock. After a loss, the client's writes
 * fail with LOCKEXPIRED until the hold is released.
 */
export class Hold implements AsyncDisposable {
  /**
   * A signal that is aborted with a {@link HoldLostError} when the lock is lost or released. Its `aborted` property checks the clock on
   * every read, so it is accurate even right after a process pause, before timers have run.
   */
  readonly signal: AbortSignal;
  /**
   * True if the release found that the lock node had been deleted.
   * @internal
   */
  wasDeleted = false;
  private readonly controller = new AbortController();
  private readonly stopListening: () => void;
  private readonly stopCounting: () => void;
  private removal: Promise<void> | null = null;
  private isLost = false;
  private guardsWrites = true;

  /**
   * Only the recipes construct instances of this class.
   * @internal
   */
  constructor(
    private readonly sessions: Sessions,
    private readonly client: GroveClient,
    /** The path of the lock. */
    readonly path: string,
    /** The path of this holder's lock node. */
    readonly znode: string,
    /**
     * The fencing token: the creation zxid of the lock node. Later holders have higher tokens, so a protected resource should reject tokens
     * lower than the highest it has seen.
     */
    readonly token: number,
    /** Resolves if the lock node is deleted or becomes unreadable. */
    nodeLoss: Promise<LossReason>,
    private readonly type?: LockType,
  ) {
    this.stopCounting = sessions.holds.add(client);
    this.signal = this.withLiveAbortCheck(this.controller.signal);
    // Remove the listener limit, because the signal may be passed to any number of concurrent operations.
    setMaxListeners(0, this.signal, client.closing);
    const check = (): void => this.checkSession();
    const removeStateListener = client.onState(check);
    client.closing.addEventListener('abort', check);
    sessions.recalling.addEventListener('abort', check);
    this.stopListening = () => {
      removeStateListener();
      client.closing.removeEventListener('abort', check);
      sessions.recalling.removeEventListener('abort', check);
    };
    this.checkSession();
    void nodeLoss.then((reason) => this.lose(reason));
  }

  /** True while the lock is held. Once the lock is lost or released, this never becomes true again. */
  get isHeld(): boolean {
    return !this.signal.aborted;
  }

  /**
   * Releases the lock. Resolves once the lock node is deleted, the session is SUSPENDED or has ended, or 3 s after it has lost its
   * connection. That and `options` limit only the wait; the lock node is still deleted.
   * @throws {@link GroveError} NOAUTH if the deletion is denied. The deletion is then retried in the background.
   */
  release(options?: WaitOptions): Promise<void> {
    this.end();
    this.removal ??= remove(this.sessions, this.client, this.znode, () => (this.wasDeleted = true)).finally(this.stopCounting);
    return boundedWait(this.path, options, this.removal);
  }

  /**
   * Runs the holder's work. `Recipes.close` keeps the session, and so the lock, until the work has ended.
   * @internal
   */
  run<T>(work: () => Promise<T> | T): Promise<T> {
    const holds = [...(enclosing.getStore() ?? []).filter(({ removal }) => removal === null), ...(this.type ? [this] : [])];
    return this.sessions.tasks.track(new Promise<T>((resolve) => resolve(enclosing.run(holds, work))));
  }

  /**
   * Returns the kinds of the unreleased locks on `path` inside whose functions the caller runs.
   * @internal
   */
  static enclosing(sessions: Sessions, path: string): LockType[] {
    const holds = enclosing.getStore() ?? [];
    return holds
      .filter((hold) => hold.sessions === sessions && hold.path === path && hold.removal === null)
      .flatMap(({ type }) => type ?? []);
  }

  /**
   * Ends a hold whose lock node the holder has already deleted.
   * @internal
   */
  forget(): void {
    this.end();
    this.stopCounting();
  }

  /**
   * Makes the application's writes independent of this hold.
   * @internal
   */
  stopGuarding(): void {
    this.guardsWrites = false;
    this.sessions.holds.lost.delete(this);
  }

  /** Aborts the signal but keeps the lock node until `release` is called, so that running work can stop before the next holder starts. */
  recall(): void {
    this.lose('released');
  }

  /** Calls `release`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  private withLiveAbortCheck(signal: AbortSignal): AbortSignal {
    const isAborted = (): boolean => {
      this.checkSession();
      return this.isLost;
    };
    return Object.defineProperties(signal, {
      aborted: { get: isAborted },
      throwIfAborted: {
        value: () => {
          if (isAborted()) throw signal.reason;
        },
      },
    });
  }

  private checkSession(): void {
    const { state } = this.client;
    const isValid = isSessionValid(state);
    // This includes a recalled hold, whose work may write for as long as the lock is valid.
    if (!isValid) this.blockWrites();
    // Treat the lock as lost as soon as the client starts closing, because the cluster grants the lock to the next waiter before the client
    // receives the response to its close request.
    if (isSessionEnded(state) || this.isClosing) this.lose('session over');
    else if (!isValid) this.lose('in doubt');
  }

  private get isClosing(): boolean {
    return this.client.closing.aborted || this.sessions.recalling.aborted;
  }

  private blockWrites(): void {
    if (this.guardsWrites) this.sessions.holds.lost.add(this);
  }

  private end(): void {
    this.stopGuarding();
    this.stopListening();
    this.lose('released');
  }

  /**
   * Aborts the signal, unless it is aborted already.
   * @internal
   */
  lose(reason: LossReason): void {
    if (reason === 'deleted' || reason === 'access revoked') this.blockWrites();
    if (this.isLost) return;
    this.isLost = true;
    const { path, client } = this;
    if (reason === 'session over') this.controller.abort(sessionOverError(path, client, this.isClosing));
    else this.controller.abort(reason === 'in doubt' ? inDoubtError(path, client) : new HoldLostError(path, reason));
  }
}

/** Returns the hold for a response with the state HELD. The session's reads and caches then show the previous holder's writes (P12). */
export async function acceptGrant(
  sessions: Sessions,
  client: GroveClient,
  path: string,
  grant: Grant,
  signal: AbortSignal,
  type?: LockType,
): Promise<Hold> {
  const firstRead: PromiseWithResolvers<void> = Promise.withResolvers();
  const nodeLoss = Promise.withResolvers<LossReason>();
  void watchLockNode(sessions, client, grant, firstRead.resolve, nodeLoss.resolve);
  await whileAlive(client, signal, firstRead.promise);
  // The responses may predate a long pause of this process.
  while (!isSessionValid(client.state))
    await whileAlive(
      client,
      signal,
      untilConfirmed(client).then(() => waitForZxid(client, grant.zxid)),
    );
  return new Hold(sessions, client, path, grant.znode, grant.token, nodeLoss.promise, type);
}

/** Detects deletion of the lock node by an operator or another client while the session is alive. */
async function watchLockNode(
  sessions: Sessions,
  client: GroveClient,
  { znode, token, zxid }: Grant,
  onRead: () => void,
  onLoss: (reason: LossReason) => void,
): Promise<void> {
  try {
    for (;;) {
      const { node, changed } = await retryThrottled(sessions, () => readAndWatch(client, znode, () => onLoss('access revoked'), zxid));
      onRead();
      if (node?.stat.czxid !== token || (await changed) === 'deleted') break;
    }
    onLoss('deleted');
  } catch {
    // The lock node is unreadable, or the session has ended, which the hold detects itself. Even a denied read has waited for the zxid.
    onRead();
  }
}

/** Waits for the lock, runs `work` and then releases the lock. Rejects if the lock was lost before the work finished. */
export async function withHold<T>(acquired: Promise<Hold>, work: (hold: Hold) => Promise<T> | T): Promise<T> {
  const hold = await acquired;
  let result: T;
  try {
    result = await hold.run(() => work(hold));
    hold.signal.throwIfAborted();
  } finally {
    await hold.release();
  }
  if (hold.wasDeleted) throw new HoldLostError(hold.path, 'deleted');
  return result;
}
