import { setMaxListeners } from 'node:events';
import type { GroveClient } from '@grove/client';
import { HoldLostError } from './errors';
import type { LossReason } from './errors';
import { isSessionEnded } from './sessions';
import type { Sessions } from './sessions';
import { readAndWatch } from './waiting';
import { remove } from './znodes';

/**
 * A held lock, semaphore permit or leadership. It ends when `release` is called, when its `await using` block exits, or when it is lost. If
 * the session fails, `signal` is aborted before another client can acquire the lock.
 */
export class Hold implements AsyncDisposable {
  /**
   * Aborted with a {@link HoldLostError} when the hold is lost or released. `aborted` checks the clock on every read, so it is accurate
   * even right after a process pause, before timers have run.
   */
  readonly signal: AbortSignal;
  private readonly controller = new AbortController();
  private readonly stopListening: () => void;
  private removal: Promise<void> | null = null;
  private isLost = false;

  /**
   * Created by the recipes.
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
    this.signal = this.withLiveAbortCheck(this.controller.signal);
    // The signal may be passed to any number of concurrent operations.
    setMaxListeners(0, this.signal, client.closing);
    const check = (): void => this.checkSession();
    const removeStateListener = client.onState(check);
    client.closing.addEventListener('abort', check);
    this.stopListening = () => {
      removeStateListener();
      client.closing.removeEventListener('abort', check);
    };
    this.checkSession();
    void this.watchDeletion();
  }

  /** False once the hold is lost or released. It never becomes true again. */
  get isHeld(): boolean {
    return !this.signal.aborted;
  }

  /**
   * Releases the hold. Resolves once the lock node is deleted, or the session is SUSPENDED or has ended.
   * @throws {@link GroveError} NOAUTH if the deletion is denied; it is then retried in the background.
   */
  release(): Promise<void> {
    this.lose('released');
    this.removal ??= remove(this.sessions, this.client, this.znode);
    return this.removal;
  }

  /** Aborts the signal but keeps the lock node until `release`, so that running work can stop before the next holder starts. */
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
    if (this.isLost) return;
    const { state } = this.client;
    // Treat a pending close as a loss: the cluster grants the lock to the next waiter before it responds to the close.
    if (isSessionEnded(state) || this.client.closing.aborted) this.lose('session over');
    else if (state !== 'CONNECTED' && state !== 'CONNECTING') this.lose('in doubt');
  }

  private lose(reason: LossReason): void {
    if (this.isLost) return;
    this.isLost = true;
    this.stopListening();
    this.controller.abort(new HoldLostError(this.path, reason));
  }

  /** Detects deletion of the lock node by an operator or another client while the session is alive. */
  private async watchDeletion(): Promise<void> {
    try {
      while (!this.isLost) {
        const { changed } = await readAndWatch(this.client, this.znode, () => this.lose('access revoked'));
        if ((await changed) === 'deleted') this.lose('deleted');
      }
    } catch {
      // The lock node is unreadable or the session has ended. Loss of the session is still detected through its state.
    }
  }
}

/** Runs `work` under the acquired hold and then releases it. Rejects if the hold was lost before the work finished. */
export async function withHold<T>(acquired: Promise<Hold>, work: (hold: Hold) => Promise<T> | T): Promise<T> {
  const hold = await acquired;
  try {
    const result = await work(hold);
    hold.signal.throwIfAborted();
    return result;
  } finally {
    await hold.release();
  }
}
