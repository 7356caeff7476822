import { randomUUID } from 'node:crypto';
import { ErrorCode, decodeJson, type DataInput, type GroveClient } from '../index';
import { textOf } from './cached-znodes';
import { HoldLostError, endsSession, hasCode, inDoubtError, sessionOverError } from './errors';
import { acceptGrant, type Hold } from './hold';
import { keepWaiting } from './keep-waiting';
import { checkPutOptions, checkTakeArguments, type PutOptions, type TakeOptions } from './queue-options';
import { callAndCatchUp, callService, giveUp, untilHeld } from './service-calls';
import { isSessionEnded, isSessionValid, waitForZxid, type Sessions } from './sessions';
import { Deadline, abortable, waitOptionsOf, type WaitOptions } from './waiting';
import { checkedPath, createWithParents, nameOf } from './znodes';

export type { PutOptions, TakeOptions };

/** A queue item that this worker has claimed. Other workers cannot take it while the claim is held. */
export class TakenItem {
  /**
   * Only the queue constructs instances of this class.
   * @internal
   */
  constructor(
    /** The item's data. */
    readonly data: Uint8Array,
    private readonly hold: Hold,
    /** The attempt number, starting at 1. It includes attempts whose worker crashed, but not attempts by kazoo workers. */
    readonly attempt: number,
  ) {}

  /** The data, decoded as UTF-8. A byte order mark is ignored, and invalid bytes become U+FFFD. */
  get text(): string {
    return textOf(this.data);
  }

  /**
   * Parses the data as JSON. The value is not checked against `T`.
   * @throws {@link DataFormatError} if the data is not valid JSON.
   */
  // eslint-disable-next-line @typescript-eslint/no-unnecessary-type-parameters -- The caller asserts the type.
  json<T = unknown>(): T {
    return decodeJson(this.hold.path, this.data) as T;
  }

  /** A signal that is aborted when the claim is lost and another worker may take the item. See {@link Hold.signal}. */
  get signal(): AbortSignal {
    return this.hold.signal;
  }

  /** The fencing token. Later claims of the item have higher tokens. */
  get token(): number {
    return this.hold.token;
  }
}

interface Claim {
  readonly client: GroveClient;
  readonly hold: Hold;
  readonly taken: TakenItem;
  /** Identifies the claim to the server. */
  readonly key: { readonly path: string; readonly id: string; readonly token: number; readonly item: string };
}

/**
 * A priority queue with at-least-once delivery. Items are taken by priority, then oldest first, and are removed after their handler
 * succeeds. If a worker crashes, another one takes its item, so handlers must be idempotent.
 *
 * The znode layout is that of kazoo's LockingQueue, plus `delayed/` for items that are not due yet and `attempts/` for attempt counts and
 * backoff.
 */
export class Queue {
  private readonly entries: string;
  private readonly delayed: string;

  /**
   * Use {@link Recipes.queue} instead.
   * @internal
   */
  constructor(
    private readonly sessions: Sessions,
    /** The path of the queue. */
    readonly path: string,
  ) {
    checkedPath(path);
    this.entries = `${path}/entries`;
    this.delayed = `${path}/delayed`;
  }

  /**
   * Adds an item. A string is stored as UTF-8.
   * @throws RangeError if `priority` or `delayMs` is out of range.
   */
  async put(data: DataInput, options: PutOptions = {}): Promise<void> {
    checkPutOptions(options);
    const { priority = 100, delayMs = 0 } = options;
    // Unlike PutItem, a write on the session's stream keeps its order among the client's other writes.
    const prefix = `entry-${String(priority).padStart(3, '0')}-`;
    const path = delayMs === 0 ? `${this.entries}/${prefix}` : `${this.delayed}/${prefix}${Math.ceil(delayMs)}ms-`;
    const added = this.run(waitOptionsOf(options), async ({ signal }) => {
      const client = await abortable(signal, this.sessions.writer(this.path));
      await abortable(signal, createWithParents(this.sessions, client, path, data, { sequential: true, parents: true }));
    });
    await this.sessions.writes.track(added);
  }

  /** Returns the number of items, including claimed and delayed ones. */
  async size(options: WaitOptions = {}): Promise<number> {
    return this.run(options, async ({ signal }) => {
      const client = await abortable(signal, this.sessions.client());
      const [ready, delayed] = await abortable(signal, Promise.all([client.exists(this.entries), client.exists(this.delayed)]));
      return (ready?.numChildren ?? 0) + (delayed?.numChildren ?? 0);
    });
  }

  /**
   * Waits for an item, runs `work` on it and returns the result. The item is removed after `work` resolves. If `work` fails, the call
   * rejects with its error, and the item becomes available again after a backoff.
   * @throws {@link WaitTimeoutError} if no item is claimed within `timeoutMs`.
   * @throws {@link HoldLostError} if the claim is lost before the item is removed.
   */
  async take<T>(work: (item: TakenItem) => Promise<T> | T, options: TakeOptions = {}): Promise<T> {
    checkTakeArguments(work, options);
    const takeOne = async (deadline: Deadline): Promise<T> => {
      const claim = await this.claim(deadline);
      const { hold } = claim;
      let result: T;
      try {
        result = await hold.run(() => work(claim.taken));
        hold.signal.throwIfAborted();
      } catch (error) {
        hold.stopGuarding();
        hold.recall();
        await waitAfterWork(claim, deadline.signal, this.sessions.writes.track(this.release(claim, options))).catch(() => undefined);
        throw error;
      }
      hold.stopGuarding();
      await waitAfterWork(claim, deadline.signal, this.sessions.writes.track(this.complete(claim, options)));
      return result;
    };
    return this.run(waitOptionsOf(options), takeOne, this.sessions.draining);
  }

  private async run<T>(options: WaitOptions, body: (deadline: Deadline) => Promise<T>, closing = this.sessions.closed): Promise<T> {
    const deadline = new Deadline(this.path, options, closing);
    try {
      return await body(deadline);
    } finally {
      deadline.end();
    }
  }

  private claim(deadline: Deadline): Promise<Claim> {
    const { signal } = deadline;
    const { sessions, path } = this;
    return keepWaiting(sessions, deadline, (client) => {
      const id = randomUUID();
      return untilHeld(
        deadline,
        (waitMs) => callService(sessions, client, 'TakeItem', { path, id, waitMs, acl: sessions.acl }, signal),
        async (grant) => {
          const { item, znode, token, data, attempt } = grant;
          const hold = await acceptGrant(sessions, client, `${this.entries}/${nameOf(znode)}`, grant, signal);
          return { client, hold, taken: new TakenItem(data, hold, attempt), key: { path, id, token, item } };
        },
        () => void giveUp(sessions, () => callService(sessions, client, 'ReleaseItem', { path, id })),
      );
    });
  }

  private async complete(claim: Claim, options: TakeOptions): Promise<void> {
    const { client, hold, key } = claim;
    try {
      // The completion must not overtake writes that the handler has not awaited.
      await waitForZxid(client, 0);
      await callAndCatchUp(this.sessions, client, 'CompleteItem', key);
      hold.forget();
    } catch (error) {
      await this.release(claim, options);
      if (endsSession(error)) throw sessionOverError(hold.path, client);
      throw hasCode(error, ErrorCode.LOCKEXPIRED) ? new HoldLostError(hold.path, 'deleted') : error;
    }
  }

  private async release({ client, hold, key }: Claim, { retryDelayMs = 100, maxRetryDelayMs = 60_000 }: TakeOptions): Promise<void> {
    const request = { ...key, retryDelayMs: Math.ceil(retryDelayMs), maxRetryDelayMs: Math.ceil(maxRetryDelayMs) };
    await giveUp(this.sessions, () => waitForZxid(client, 0).then(() => callAndCatchUp(this.sessions, client, 'ReleaseItem', request)));
    hold.forget();
  }
}

/**
 * Waits for the writes that record whether an item was processed successfully. The wait continues after `signal` is aborted, as long as
 * the session is known to be alive. This prevents a graceful shutdown from causing a finished item to be processed again.
 */
async function waitAfterWork({ client, hold: { path } }: Claim, signal: AbortSignal, writes: Promise<void>): Promise<void> {
  const lost = new AbortController();
  const check = (): void => {
    const { state } = client;
    if (signal.aborted && !isSessionValid(state))
      lost.abort(isSessionEnded(state) ? sessionOverError(path, client) : inDoubtError(path, client));
  };
  const stopListening = client.onState(check);
  signal.addEventListener('abort', check);
  check();
  // The signal belongs to one call, so its listener need not be removed.
  await abortable(lost.signal, writes).finally(stopListening);
}
