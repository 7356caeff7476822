import { setMaxListeners } from 'node:events';
import { ErrorCode, GroveError, checkOptions, optionTypes, type GroveClient, type Stat, type WatchEventType } from '../index';
import { afterAccessChange } from './access-changes';
import { WaitTimeoutError, closedError, hasCode } from './errors';
import { isSessionEnded } from './sessions';
import { abortable } from './abortable';

export { abortable };

/** How long a call with `timeoutMs: 0` waits for responses from the cluster. */
const NO_WAIT_RESPONSE_MS = 2_000;

/** Timeout and cancellation options for calls that wait. */
export interface WaitOptions {
  /** Aborts the call, which rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /**
   * Reject with a {@link WaitTimeoutError} after this many milliseconds. With 0, the call does not wait for other clients, and waits at
   * most 2 s for the cluster. Default: no timeout.
   */
  readonly timeoutMs?: number;
}

/** Validators for WaitOptions. `timeoutMs` has no validator here, because its range is checked separately. */
export const waitTypes = { timeoutMs: optionTypes.unchecked, signal: optionTypes.signal };

/** Returns the part of a call's options that a Deadline accepts. */
export function waitOptionsOf({ timeoutMs, signal }: { [Name in keyof WaitOptions]: WaitOptions[Name] | undefined }): WaitOptions {
  return { ...(timeoutMs !== undefined && { timeoutMs }), ...(signal !== undefined && { signal }) };
}

/** Records whether a call has begun to wait for other clients. From then on, a refusal is temporary rather than a mistake in the setup. */
export interface WaitProgress {
  isEstablished: boolean;
}

/** Combines the caller's timeout and abort signal into one signal. */
export class Deadline {
  readonly signal: AbortSignal;
  /** True if `timeoutMs` is 0, which means that the call must not wait for other clients. */
  readonly isImmediate: boolean;
  private readonly controller = new AbortController();
  private readonly timer: NodeJS.Timeout | undefined;
  private readonly giveUp = (): void => this.controller.abort(this.options.signal?.reason);
  private readonly onClosing = (): void => this.controller.abort(this.closing?.reason);

  constructor(
    readonly path: string,
    private readonly options: WaitOptions,
    /** A second signal that ends the wait. */
    private readonly closing?: AbortSignal,
    readonly progress: WaitProgress = { isEstablished: false },
  ) {
    checkOptions(options, waitTypes);
    const { signal, timeoutMs } = options;
    if (timeoutMs !== undefined && !(timeoutMs >= 0)) throw new RangeError(`timeoutMs must be a non-negative number, not ${timeoutMs}`);
    this.signal = this.controller.signal;
    // Remove the listener limit, because one signal may be shared by any number of waiters.
    setMaxListeners(0, this.signal, ...(signal === undefined ? [] : [signal]));
    this.isImmediate = timeoutMs === 0;
    if (timeoutMs !== undefined && (this.isImmediate || timeoutMs > 0) && timeoutMs < 2 ** 31) {
      this.timer = setTimeout(() => this.controller.abort(this.timeoutError()), this.isImmediate ? NO_WAIT_RESPONSE_MS : timeoutMs);
    }
    if (signal?.aborted === true) this.giveUp();
    else signal?.addEventListener('abort', this.giveUp, { once: true });
    if (closing?.aborted === true) this.onClosing();
    else closing?.addEventListener('abort', this.onClosing, { once: true });
  }

  /** Call this before waiting for other clients. Throws if the call must not wait. */
  beginWaiting(): void {
    if (this.isImmediate) throw this.timeoutError();
    this.progress.isEstablished = true;
  }

  timeoutError(): WaitTimeoutError {
    return new WaitTimeoutError(this.path, this.options.timeoutMs ?? 0);
  }

  end(): void {
    clearTimeout(this.timer);
    this.options.signal?.removeEventListener('abort', this.giveUp);
    this.closing?.removeEventListener('abort', this.onClosing);
  }
}

/** Like `abortable`, but also rejects if the session ends, because a pending watch would then never fire. */
export function whileAlive<T>(client: GroveClient, signal: AbortSignal, promise: Promise<T>): Promise<T> {
  let stop = (): void => undefined;
  const end = new Promise<never>((_, reject) => {
    const check = (): void => {
      if (!isSessionEnded(client.state)) return;
      reject(
        client.closing.aborted
          ? closedError()
          : new GroveError(ErrorCode.SESSIONEXPIRED, '', 'the session ended while the call was waiting'),
      );
    };
    stop = client.onState(check);
    check();
  });
  return abortable(signal, Promise.race([promise, end])).finally(stop);
}

/** Resolves once the session becomes CONNECTED. */
export function untilConfirmed(client: GroveClient): Promise<void> {
  return new Promise((resolve) => {
    const stop = client.onState((state) => {
      if (state !== 'CONNECTED') return;
      stop();
      resolve();
    });
  });
}

export interface WatchedRead {
  /** The znode's data and Stat. If the znode does not exist, this is null and no watch is set. */
  readonly node: { readonly data: Uint8Array; readonly stat: Stat } | null;
  /**
   * Resolves with the type of the znode's next change. It also resolves, with `dataChanged`, after a permission change that may have caused
   * an event to be withheld. It never settles if the session ends first.
   */
  readonly changed: Promise<WatchEventType>;
}

/**
 * Reads a znode and sets a watch on it. This uses `getData`, because `exists` would leave a watch behind if the znode has already been
 * deleted. `onDenied` is called if the session loses READ permission on the znode.
 */
export async function readAndWatch(client: GroveClient, path: string, onDenied?: () => void, minZxid = 0): Promise<WatchedRead> {
  const { promise: changed, resolve: resolveChanged } = Promise.withResolvers<WatchEventType>();
  const change = (type: WatchEventType): void => {
    stop();
    resolveChanged(type);
  };
  const stop = afterAccessChange(client, path, () => change('dataChanged'), onDenied);
  try {
    return { node: await client.getData(path, { minZxid, watch: ({ type }) => change(type) }), changed };
  } catch (error) {
    stop();
    if (!hasCode(error, ErrorCode.NONODE)) throw error;
    return { node: null, changed: Promise.resolve('deleted') };
  }
}

/** Called with the event type, or with the error if the watch could not be set. */
type Waiter = (type: WatchEventType | null, error?: unknown) => void;

const watched = new WeakMap<GroveClient, Map<string, Set<Waiter>>>();

/**
 * Resolves at the znode's next change, or immediately with `deleted` if the znode does not exist. All waiters for the same znode in a
 * session share one watch, and a waiter is removed when its `signal` is aborted, so repeated timeouts do not leak memory.
 */
export function nextChange(client: GroveClient, path: string, signal: AbortSignal): Promise<WatchEventType> {
  const paths = watched.getOrInsertComputed(client, () => new Map<string, Set<Waiter>>());
  return new Promise((resolve, reject) => {
    const waiter: Waiter = (type, error) => {
      signal.removeEventListener('abort', leave);
      if (type === null) reject(error instanceof Error ? error : new Error(String(error)));
      else resolve(type);
    };
    const leave = (): void => void waiters.delete(waiter);
    const waiters = paths.get(path) ?? watch(client, path, paths);
    waiters.add(waiter);
    signal.addEventListener('abort', leave, { once: true });
  });
}

function watch(client: GroveClient, path: string, paths: Map<string, Set<Waiter>>): Set<Waiter> {
  const waiters = new Set<Waiter>();
  const notify: Waiter = (type, error) => {
    paths.delete(path);
    for (const waiter of waiters) waiter(type, error);
  };
  paths.set(path, waiters);
  readAndWatch(client, path)
    .then(({ changed }) => changed)
    .then(notify, (error: unknown) => notify(null, error));
  return waiters;
}
