import { setMaxListeners } from 'node:events';
import type { GroveClient } from '../index';
import { boundedWait } from './bounded-call';
import { HoldLostError, sessionOverError, type LossReason } from './errors';
import { isSessionEnded, type Sessions } from './sessions';
import { readAndWatch, type WaitOptions } from './waiting';
import { afterThrottling, remove } from './znodes';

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
    void this.watchDeletion();
  }

  /** True while the lock is held. Once the lock is lost or released, this never becomes true again. */
  get isHeld(): boolean {
    return !this.signal.aborted;
  }

  /**
   * Releases the lock. Resolves once the lock node is deleted, or the session is SUSPENDED or has ended. `options` limit only the wait; the
   * lock node is still deleted.
   * @throws {@link GroveError} NOAUTH if the deletion is denied. The deletion is then retried in the background.
   */
  release(options?: WaitOptions): Promise<void> {
    this.end();
    this.removal ??= remove(this.sessions, this.client, this.znode).finally(this.stopCounting);
    return boundedWait(this.path, options, this.removal);
  }

  /**
   * Runs the holder's work. `Recipes.close` keeps the session, and so the lock, until the work has ended.
   * @internal
   */
  run<T>(work: () => Promise<T> | T): Promise<T> {
    return this.sessions.tasks.track(new Promise<T>((resolve) => resolve(work())));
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
   * Makes the application's writes independent of this hold, because none of its code runs under the hold any more.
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
    const isValid = state === 'CONNECTED' || state === 'CONNECTING';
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

  private lose(reason: LossReason): void {
    if (reason === 'deleted' || reason === 'access revoked') this.blockWrites();
    if (this.isLost) return;
    this.isLost = true;
    this.controller.abort(
      reason === 'session over' ? sessionOverError(this.path, this.client, this.isClosing) : new HoldLostError(this.path, reason),
    );
  }

  /** Detects deletion of the lock node by an operator or another client while the session is alive. */
  private async watchDeletion(): Promise<void> {
    try {
      while (!this.isLost) {
        const read = await readAndWatch(this.client, this.znode, () => this.lose('access revoked')).catch((error: unknown) =>
          afterThrottling(this.sessions, error),
        );
        const isReplaced = (read?.node?.stat.czxid ?? this.token) !== this.token;
        if (isReplaced || (await read?.changed) === 'deleted') this.lose('deleted');
      }
    } catch {
      // Stop watching, because the lock node is unreadable or the session has ended. The session state listener still detects the loss of
      // the session.
    }
  }
}

/** Waits for the lock, runs `work` and then releases the lock. Rejects if the lock was lost before the work finished. */
export async function withHold<T>(acquired: Promise<Hold>, work: (hold: Hold) => Promise<T> | T): Promise<T> {
  const hold = await acquired;
  try {
    const result = await hold.run(() => work(hold));
    hold.signal.throwIfAborted();
    return result;
  } finally {
    await hold.release();
  }
}
