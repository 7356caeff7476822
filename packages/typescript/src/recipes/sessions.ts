import { setMaxListeners } from 'node:events';
import {
  ErrorCode,
  GroveError,
  checkFunction,
  conflictDelayMs,
  type Acl,
  type GroveClient,
  type SessionState,
  type StateListener,
} from '../index';
import type { RecipesCloseOptions } from './close-options';
import { closedError, endsSession } from './errors';
import { abortable } from './abortable';
import { DeferredCalls } from './deferred-calls';
import { OpenCalls } from './open-calls';
import { OpenHolds } from './open-holds';

/**
 * The I/O dependencies of {@link Sessions}. The simulator provides its own implementation.
 * @internal
 */
export interface SessionsPorts {
  /** Opens a session. May reject early if `signal` is aborted. */
  open(signal?: AbortSignal): Promise<GroveClient>;
  /** Sleeps for `ms` milliseconds. May resolve early if `signal` is aborted. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
  /** Returns a number from 0 up to 1. Default: `Math.random`. */
  random?(): number;
  /** True if `open` can use other credentials than before, so that it is worth retrying after a rejection. */
  readonly hasRenewableCredentials?: boolean;
}

/**
 * An event from {@link Recipes.onEvent}: the session was replaced (`renewed`), or something could not be restored and is
 * tried again (`failed`).
 */
export type RecipeEvent =
  /** The session ended and was replaced. All locks, permits and leaderships are lost; registrations and caches are being restored. */
  | { readonly type: 'renewed'; readonly sessionId: number; readonly previousSessionId: number }
  /**
   * A registration, cache or waiting call could not be restored, or a recipe's write stays throttled, and it tries again. `path` is `/` if
   * the session could not be replaced, and that of the write if it is throttled.
   */
  | { readonly type: 'failed'; readonly path: string; readonly error: unknown };

/** `close` waits for writing calls and for holders' tasks until none has ended for this long. */
const IDLE_MS = 5_000;
const RETRY_MS_MIN = 50;
const RETRY_MS_MAX = 2_000;
/** The delay before a recipe repeats something that the cluster has refused. */
export const REFUSED_RETRY_MS = 1_000;
/** The longest delay between logins that no call waits for. Each wrong password costs a replica 0.25 s of CPU time. */
const LOGIN_RETRY_MS_MAX = 4_000;
/** The maximum delay that `setTimeout` supports. */
const TIMER_MS_MAX = 2 ** 31 - 1;

export function isSessionEnded(state: SessionState): boolean {
  return state === 'EXPIRED' || state === 'CLOSED' || state === 'AUTH_FAILED';
}

/** Returns true if the session's locks are valid in this state. */
export function isSessionValid(state: SessionState): boolean {
  return state === 'CONNECTED' || state === 'CONNECTING';
}

/**
 * Holds the current session and replaces it when it ends. A new session never sees an older state than the previous session saw, and no
 * write of the previous session takes effect after the new one is in use.
 * @internal
 */
export class Sessions {
  private opening: Promise<GroveClient> | null = null;
  private deferred: DeferredCalls | null = null;
  /** True if an attempt to replace the current session has failed. Its calls then fail instead of waiting. */
  private hasRenewalFailed = false;
  isClosed = false;
  private readonly closing = new AbortController();
  private readonly closeRequest = new AbortController();
  /** A signal that is aborted when `close` is called. It ends the waits for locks and queue items. */
  readonly draining: AbortSignal = this.closeRequest.signal;
  readonly holds = new OpenHolds();
  /** The calls that take several requests to write, such as `Queue.put`. */
  readonly writes = new OpenCalls();
  /** The functions that run under a lock, permit, leadership or queue claim. */
  readonly tasks = new OpenCalls();
  /** The takes of queue items, each from its first request until its outcome is recorded. */
  readonly takes = new OpenCalls();
  private readonly abandon = new AbortController();
  /** A signal that is aborted when `close` has stopped waiting for the handlers of queue items. */
  readonly abandoning: AbortSignal = this.abandon.signal;
  private readonly recall = new AbortController();
  /** A signal that is aborted when `close` tells the holders to stop. */
  readonly recalling: AbortSignal = this.recall.signal;
  /** A signal that is aborted when `close` has stopped waiting for holders. */
  readonly closed: AbortSignal = this.closing.signal;
  private readonly listeners = new Set<(event: RecipeEvent) => void>();
  private readonly stateListeners = new Set<StateListener>();
  private reportedState: SessionState;

  constructor(
    private current: GroveClient,
    private readonly ports: SessionsPorts,
    /** The ACL of every znode that the recipes create. Default: the ACL of its nearest existing ancestor. */
    readonly acl?: readonly Acl[],
  ) {
    setMaxListeners(0, this.closed, this.draining, this.recalling, this.abandoning);
    this.reportedState = current.state;
    this.follow(current);
  }

  /** The options of every create of a recipe. */
  get createOptions(): { readonly forRecipe: true; readonly acl?: readonly Acl[] } {
    return { forRecipe: true, ...(this.acl !== undefined && { acl: this.acl }) };
  }

  get hasRenewableCredentials(): boolean {
    return this.ports.hasRenewableCredentials === true;
  }

  /** The state of the current session, or CLOSED after `close`. */
  get state(): SessionState {
    const { state } = this.current;
    return this.isClosed && isSessionEnded(state) ? 'CLOSED' : state;
  }

  /** The most recent client, even if its session has ended. */
  get latest(): GroveClient {
    return this.current;
  }

  /** The most recent client, for the application's own calls. */
  get forApplication(): GroveClient {
    return this.deferral()?.client ?? this.current;
  }

  /** Returns where new calls must wait because the session may have expired, or null. */
  private deferral(): DeferredCalls | null {
    const { current } = this;
    if (this.deferred !== null || !current.session.mayHaveExpired) return this.deferred;
    if (this.hasRenewalFailed || this.draining.aborted || current.closing.aborted) return null;
    return (this.deferred ??= new DeferredCalls(current, (path) => this.checkWrite(path)));
  }

  private resumeCalls(): void {
    const { deferred } = this;
    this.deferred = null;
    deferred?.resume(this.current);
  }

  /**
   * Returns a client whose session is not known to have ended, opening a new session if necessary. Its reads are unordered, because
   * the recipes share the session with each other and with the application, whose writes must not make them fail.
   */
  client(): Promise<GroveClient> {
    if (this.isClosed) return Promise.reject(closedError());
    if (!isSessionEnded(this.current.state))
      return this.deferral()?.resumed.then(() => this.client()) ?? Promise.resolve(this.current.unordered);
    this.opening ??= this.renew().finally(() => (this.opening = null));
    return this.opening;
  }

  /** Like `client`, for a write that a recipe makes for the application, such as `Counter.add`. Read through its `unordered`. */
  async writer(path: string): Promise<GroveClient> {
    // After a pause, this makes the holds notice their loss.
    this.deferral();
    this.checkWrite(path);
    await this.client();
    return this.current;
  }

  /** The client cannot tell which lock protects a write of the application, so each depends on all of them (P12). */
  checkWrite(path: string): void {
    if (this.holds.lost.size === 0 || this.isClosed) return;
    const [hold] = this.holds.lost;
    throw new GroveError(ErrorCode.LOCKEXPIRED, path, `this client has lost the lock ${hold?.path}; stop the work, and release that lock`);
  }

  /** Sleeps after a compare-and-set has failed for the first time (0) or again. */
  backOff(conflicts: number): Promise<void> {
    return this.sleep(conflictDelayMs(conflicts, this.ports.random?.()));
  }

  sleep(ms: number): Promise<void> {
    return this.ports.sleep(ms, this.closed);
  }

  onEvent(listener: (event: RecipeEvent) => void): () => void {
    checkFunction(listener, 'the listener');
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  onState(listener: StateListener): () => void {
    checkFunction(listener, 'the listener');
    this.stateListeners.add(listener);
    return () => this.stateListeners.delete(listener);
  }

  notify(event: RecipeEvent): void {
    for (const listener of [...this.listeners]) listener(event);
  }

  async close({ waitForHoldersMs = 0, signal }: RecipesCloseOptions = {}): Promise<void> {
    this.closeRequest.abort(closedError());
    this.resumeCalls();
    if (waitForHoldersMs > 0 && signal?.aborted !== true) await this.untilReleased(waitForHoldersMs, signal);
    this.recall.abort();
    // Closing the session admits the next holders, so it must wait for the tasks however long they take. The caller need not, and may be
    // such a task itself.
    if (!this.tasks.isEmpty) await this.untilFinished(this.tasks, signal);
    this.abandon.abort();
    // Even after `signal`, the hand-backs precede the end of the session, which the server would count as a failed attempt.
    const isStalled = !this.takes.isEmpty && !(await this.untilFinished(this.takes));
    if (this.tasks.isEmpty) await this.closeSession(signal, isStalled);
    else void this.tasks.ended().then(() => this.closeSession(signal));
  }

  private async closeSession(signal: AbortSignal | undefined, isStalled = false): Promise<void> {
    isStalled ||= !this.writes.isEmpty && !(await this.untilFinished(this.writes, signal));
    this.isClosed = true;
    this.closing.abort(closedError());
    // Do not wait a second time for a cluster that is unreachable.
    await this.current.close(isStalled && this.current.state !== 'CONNECTED' ? 0 : {});
    this.reportState('CLOSED');
  }

  /**
   * Guards the writes of a session, reports its states, and replaces it when it ends. A session that the application has closed is
   * replaced on demand.
   */
  private follow(client: GroveClient): void {
    client.guardWrites((path) => this.checkWrite(path));
    const stop = client.onState((state) => {
      if (client === this.current) {
        if (state !== 'SUSPENDED' && (state !== 'EXPIRED' || client.closing.aborted)) this.resumeCalls();
        this.reportState(state);
      }
      if (!isSessionEnded(state)) return;
      stop();
      if (!client.closing.aborted) void this.replace(client);
    });
  }

  private async replace(ended: GroveClient): Promise<void> {
    const isWanted = (): boolean => this.current === ended && !this.draining.aborted && !ended.closing.aborted;
    for (let delayMs = REFUSED_RETRY_MS; isWanted(); delayMs = Math.min(LOGIN_RETRY_MS_MAX, delayMs * 2)) {
      try {
        await this.client();
      } catch (error) {
        if (!isWanted()) return;
        this.notify({ type: 'failed', path: '/', error });
        await this.sleep(delayMs);
      }
    }
  }

  private reportState(state: SessionState): void {
    const previous = this.reportedState;
    if (state === previous) return;
    this.reportedState = state;
    for (const listener of [...this.stateListeners]) {
      try {
        listener(state, previous);
      } catch (error) {
        // The error is uncaught, as from any event listener, but must not interrupt the replacement of the session.
        queueMicrotask(() => {
          throw error;
        });
      }
    }
  }

  /** Waits for running calls. Returns false if they have stalled. */
  private async untilFinished(calls: OpenCalls, signal = new AbortController().signal): Promise<boolean> {
    const finished = calls.finished((stop) => this.ports.sleep(IDLE_MS, stop));
    return abortable(signal, finished).catch(() => true);
  }

  /** Resolves once the current session has no holds or has ended, or after the timeout or abort. */
  private untilReleased(timeoutMs: number, signal: AbortSignal | undefined): Promise<void> {
    const client = this.current.unordered;
    return new Promise((resolve) => {
      const finish = (): void => {
        clearTimeout(timer);
        signal?.removeEventListener('abort', finish);
        for (const stop of stops) stop();
        resolve();
      };
      const check = (): void => {
        if (this.holds.countOf(client) === 0 || isSessionEnded(client.state)) finish();
      };
      const timer = setTimeout(finish, Math.min(timeoutMs, TIMER_MS_MAX));
      const stops = [this.holds.onRelease(check), client.onState(check)];
      signal?.addEventListener('abort', finish);
      check();
    });
  }

  private async renew(): Promise<GroveClient> {
    const previous = this.current;
    for (let delayMs = RETRY_MS_MIN; ; delayMs = Math.min(RETRY_MS_MAX, delayMs * 2)) {
      this.closed.throwIfAborted();
      let client: GroveClient | null = null;
      try {
        client = await this.ports.open(this.closed);
        await abortable(this.closed, waitForZxid(client, previous.lastZxid));
        if (previous.hasAbandonedWrites) await this.supersede(client, previous);
        if (isSessionEnded(client.state)) continue;
        this.current = client;
        this.hasRenewalFailed = false;
        this.follow(client);
        this.resumeCalls();
        this.reportState(client.state);
        this.notify({ type: 'renewed', sessionId: client.sessionId, previousSessionId: previous.sessionId });
        return client.unordered;
      } catch (error) {
        if (client !== this.current) {
          void client?.close();
          this.hasRenewalFailed = true;
          this.resumeCalls();
        }
        if (this.isClosed || !endsSession(error)) throw error;
      }
      await this.sleep(delayMs);
    }
  }

  /** Closes the previous session. That deletes its lock nodes, so its holders first get up to a session timeout to stop. */
  private async supersede(client: GroveClient, previous: GroveClient): Promise<void> {
    for (let waitedMs = 0; this.holds.countOf(previous.unordered) > 0 && waitedMs < previous.sessionTimeoutMs; waitedMs += RETRY_MS_MIN) {
      this.closed.throwIfAborted();
      await this.sleep(RETRY_MS_MIN);
    }
    await abortable(this.closed, client.supersede(previous));
  }
}

/** Waits for the session's earlier requests, and until its replica has applied `zxid`. The session never sees an older state after that. */
export async function waitForZxid(client: GroveClient, zxid: number): Promise<void> {
  try {
    await client.exists('/', { minZxid: zxid });
  } catch (error) {
    // Ignore NOAUTH: the replica waits for the zxid before it checks permissions, so even a denied read shows that the zxid has been
    // applied.
    if (!(error instanceof GroveError && error.code === ErrorCode.NOAUTH)) throw error;
  }
}
