import { setMaxListeners } from 'node:events';
import { ErrorCode, GroveError, checkOptions, optionTypes } from '@grove/client';
import type { GroveClient, Stat, WatchEventType } from '@grove/client';
import { afterAccessChange } from './access-changes';
import { WaitTimeoutError, hasCode } from './errors';
import { isOver } from './sessions';
import { unless } from './unless';

export { unless };

/** With `timeoutMs: 0`, a call still needs responses from the cluster. This bounds the wait for them. */
const NO_WAIT_ANSWER_MS = 2_000;

/** How long to wait, for whatever is waited for. */
export interface WaitOptions {
  /** Gives up when it fires; the call rejects with its reason. */
  readonly signal?: AbortSignal;
  /** Rejects with a WaitTimeoutError after this time. 0: does not wait for other clients, and waits at most 2 s for the cluster. Default: no timeout. */
  readonly timeoutMs?: number;
}

/** The range of `timeoutMs` is checked separately. */
const waitTypes = { timeoutMs: optionTypes.unchecked, signal: optionTypes.signal };

/** The caller's patience as one signal. */
export class Patience {
  readonly signal: AbortSignal;
  /** Not to wait for anybody. */
  readonly isNone: boolean;
  private readonly controller = new AbortController();
  private readonly timer: NodeJS.Timeout | undefined;
  private readonly giveUp = (): void => this.controller.abort(this.options.signal?.reason);

  constructor(
    private readonly path: string,
    private readonly options: WaitOptions,
  ) {
    checkOptions(options, waitTypes);
    const { signal, timeoutMs } = options;
    if (timeoutMs !== undefined && !(timeoutMs >= 0)) throw new RangeError(`timeoutMs is ${timeoutMs}`);
    this.signal = this.controller.signal;
    // Many may wait at once, and one signal may end them all.
    setMaxListeners(0, this.signal, ...(signal === undefined ? [] : [signal]));
    this.isNone = timeoutMs === 0;
    if (timeoutMs !== undefined && (this.isNone || timeoutMs > 0) && timeoutMs < 2 ** 31) {
      this.timer = setTimeout(() => this.controller.abort(this.timeoutError()), this.isNone ? NO_WAIT_ANSWER_MS : timeoutMs);
    }
    if (signal?.aborted === true) this.giveUp();
    else signal?.addEventListener('abort', this.giveUp, { once: true });
  }

  timeoutError(): WaitTimeoutError {
    return new WaitTimeoutError(this.path, this.options.timeoutMs ?? 0);
  }

  end(): void {
    clearTimeout(this.timer);
    this.options.signal?.removeEventListener('abort', this.giveUp);
  }
}

/** The same for what a watch settles, which never happens where the session ends before. */
export function whileAlive<T>(client: GroveClient, signal: AbortSignal, promise: Promise<T>): Promise<T> {
  let stop = (): void => undefined;
  const end = new Promise<never>((_, reject) => {
    const look = (): void => {
      if (isOver(client.state)) reject(new GroveError(ErrorCode.SESSIONEXPIRED, '', 'the session ended while something was waited for'));
    };
    stop = client.onState(look);
    look();
  });
  return unless(signal, Promise.race([promise, end])).finally(stop);
}

/** Resolves when the session is confirmed, or over. */
export function untilConfirmed(client: GroveClient): Promise<void> {
  return new Promise((resolve) => {
    const stop = client.onState((state) => {
      if (state !== 'CONNECTED' && !isOver(state)) return;
      stop();
      resolve();
    });
    if (client.state === 'CONNECTED' || isOver(client.state)) {
      stop();
      resolve();
    }
  });
}

export interface WatchedRead {
  /** Null: there is no such znode, and nothing is watched. */
  readonly node: { readonly data: Uint8Array; readonly stat: Stat } | null;
  /** Its next change; also `dataChanged` if an access change may have hidden one. Never settles where the session ends before. */
  readonly changed: Promise<WatchEventType>;
}

/** By `getData`, since `exists` would leave a watch behind where the znode is gone already. `onDenied` is called if READ is revoked. */
export async function readAndWatch(client: GroveClient, path: string, onDenied?: () => void): Promise<WatchedRead> {
  let resolveChanged: (type: WatchEventType) => void = () => undefined;
  const changed = new Promise<WatchEventType>((resolve) => (resolveChanged = resolve));
  const change = (type: WatchEventType): void => {
    stop();
    resolveChanged(type);
  };
  const stop = afterAccessChange(client, path, () => change('dataChanged'), onDenied);
  try {
    return { node: await client.getData(path, { watch: ({ type }) => change(type) }), changed };
  } catch (error) {
    stop();
    if (!hasCode(error, ErrorCode.NONODE)) throw error;
    return { node: null, changed: Promise.resolve('deleted') };
  }
}

/** Called with the type of the change, or with the error that kept it from being watched. */
type Waiter = (type: WatchEventType | null, error?: unknown) => void;

const watched = new WeakMap<GroveClient, Map<string, Set<Waiter>>>();

/**
 * Resolves at the next change of the znode, or with `deleted` at once if it is not there. All who wait for one znode in one session share one
 * watch, and `signal` takes a waiter away: trying again and again leaves no heap behind.
 */
export function nextChange(client: GroveClient, path: string, signal: AbortSignal): Promise<WatchEventType> {
  const paths = watched.get(client) ?? new Map<string, Set<Waiter>>();
  watched.set(client, paths);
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
  const tell: Waiter = (type, error) => {
    paths.delete(path);
    for (const waiter of waiters) waiter(type, error);
  };
  paths.set(path, waiters);
  readAndWatch(client, path)
    .then(({ changed }) => changed)
    .then(tell, (error: unknown) => tell(null, error));
  return waiters;
}
