import { randomUUID } from 'node:crypto';
import { ErrorCode, decodeJson, numberOf, type DataInput, type GroveClient, type MultiPartInput } from '../index';
import { textOf } from './cached-znodes';
import {
  HoldLostError,
  PROCESSING_TIMED_OUT,
  WaitTimeoutError,
  endsSession,
  hasCode,
  inDoubtError,
  messageOf,
  sessionOverError,
} from './errors';
import { acceptGrant, type Hold } from './hold';
import { keepWaiting } from './keep-waiting';
import { checkPutOptions, checkTakeArguments, type PutOptions, type TakeOptions, type WorkOptions } from './queue-options';
import { runWorker } from './queue-worker';
import { callAndCatchUp, callService, giveUp, untilHeld } from './service-calls';
import { isSessionEnded, isSessionValid, waitForZxid, type Sessions } from './sessions';
import { Deadline, abortable, waitOptionsOf, type WaitOptions } from './waiting';
import { checkedPath, createWithParents, nameOf } from './znodes';

export type { PutOptions, TakeOptions, WorkOptions };

/** The server keeps no more of an error's message. */
const ERROR_CHARS_MAX = 200;

/** A queue item that this worker has claimed. Other workers cannot take it while the claim is held. */
export class TakenItem {
  /**
   * What the handler has requested. It is final once `hasEnded` is true.
   * @internal
   */
  readonly ending = { parts: [] as Uint8Array[], isHandedBack: false, hasEnded: false };

  /**
   * Only the queue constructs instances of this class.
   * @internal
   */
  constructor(
    /** The item's data. */
    readonly data: Uint8Array,
    private readonly hold: Hold,
    private readonly client: GroveClient,
    /** The attempt number, starting at 1. It includes attempts whose worker crashed, but neither hand-backs nor attempts by kazoo. */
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
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- The caller asserts the type.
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

  /**
   * Adds operations, as for {@link GroveClient.multi}, to the write that completes the item, so that they take effect exactly once. If one
   * of them fails, none is applied, and the attempt fails with a {@link MultiError}.
   * @throws Error if the handler has ended.
   */
  onCompletion(...operations: readonly MultiPartInput[]): void {
    this.openEnding().parts.push(...this.client.recipeCalls.encodeParts(operations));
  }

  /**
   * Makes the item available again when the handler ends, instead of completing or failing it. That counts as no attempt.
   * @throws Error if the handler has ended.
   */
  handBack(): void {
    this.openEnding().isHandedBack = true;
  }

  private openEnding(): TakenItem['ending'] {
    if (this.ending.hasEnded) throw new Error(`the handler of ${this.hold.path} has ended; make this call before it returns`);
    return this.ending;
  }
}

interface Claim {
  readonly client: GroveClient;
  readonly hold: Hold;
  readonly taken: TakenItem;
  /** Identifies the claim to the server. */
  readonly key: { readonly path: string; readonly id: string; readonly token: number; readonly item: string };
  /** Lets `close` continue, after the outcome has been recorded. */
  readonly onRecorded: () => void;
}

/**
 * A priority queue with at-least-once delivery. Items are taken by priority, then oldest first, and are removed after their handler
 * succeeds. If a worker crashes, another one takes its item, so handlers must be idempotent. Kazoo's LockingQueue can share the queue.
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

  /** Returns the number of items, including claimed and delayed ones, but not dead letters. */
  async size(options: WaitOptions = {}): Promise<number> {
    return this.run(options, async ({ signal }) => {
      const client = await abortable(signal, this.sessions.client());
      const [ready, delayed] = await abortable(signal, Promise.all([client.exists(this.entries), client.exists(this.delayed)]));
      return (ready?.numChildren ?? 0) + (delayed?.numChildren ?? 0);
    });
  }

  /**
   * Waits for an item, runs `work` on it and returns the result. The item is completed after `work` resolves. If `work` fails, the call
   * rejects with its error, and the item becomes available again after a backoff. If it fails after `signal` was aborted or the client has
   * begun to close, the item is handed back instead.
   * @throws {@link WaitTimeoutError} if no item is claimed within `timeoutMs`.
   * @throws {@link HoldLostError} if the claim is lost before the item is completed. After `processingTimeoutMs`, the call does not wait
   * for `work`.
   * @throws {@link MultiError} if an operation of {@link TakenItem.onCompletion} fails.
   */
  async take<T>(work: (item: TakenItem) => Promise<T> | T, options: TakeOptions = {}): Promise<T> {
    checkTakeArguments('take', work, options);
    const takeOne = async (deadline: Deadline): Promise<T> => this.process(await this.claim(deadline, options), work, options, deadline);
    return this.run(waitOptionsOf(options), takeOne, this.sessions.draining);
  }

  /**
   * Runs `handler` on one item after another, as `take` does, and resolves after `signal` or the client's `close` has stopped it. Errors go
   * to `onError`. After an error of the take itself, such as NOAUTH, the worker pauses for 1 s, which doubles up to 30 s. The handler of a
   * lost item no longer counts towards `concurrency`.
   * @throws {@link GroveError} BADARGUMENTS if the server rejects the path.
   */
  async work(handler: (item: TakenItem) => unknown, options: WorkOptions = {}): Promise<void> {
    checkTakeArguments('work', handler, options);
    const take = (signal: AbortSignal, interrupt: AbortSignal, onStart: (item: TakenItem) => void): Promise<unknown> =>
      this.run({ signal }, async (deadline) => {
        // The worker reports every refusal, also of a take that has begun to wait.
        const claim = await this.claim(deadline, options, { isEstablished: false });
        onStart(claim.taken);
        return this.process(claim, handler, { ...options, signal }, deadline, interrupt);
      });
    await runWorker(this.path, take, options, this.sessions.draining);
  }

  private async run<T>(options: WaitOptions, body: (deadline: Deadline) => Promise<T>, closing = this.sessions.closed): Promise<T> {
    const deadline = new Deadline(this.path, options, closing);
    try {
      return await body(deadline);
    } finally {
      deadline.end();
    }
  }

  private claim(deadline: Deadline, options: TakeOptions, progress = deadline.progress): Promise<Claim> {
    const { signal } = deadline;
    const { sessions, path } = this;
    const limits = { maxAttempts: numberOf(options.maxAttempts ?? 0), processingTimeoutMs: numberOf(options.processingTimeoutMs ?? 0) };
    return keepWaiting(sessions, { path, signal, progress }, (client) => {
      const id = randomUUID();
      const { promise: recorded, resolve: onRecorded }: PromiseWithResolvers<void> = Promise.withResolvers();
      void sessions.takes.track(recorded);
      return untilHeld(
        deadline,
        (waitMs) => callService(sessions, client, 'TakeItem', { path, id, waitMs, acl: sessions.acl, ...limits }, signal),
        async (grant) => {
          const { item, znode, token, data, attempt } = grant;
          const hold = await acceptGrant(sessions, client, `${this.entries}/${nameOf(znode)}`, grant, signal);
          // The loss of one item must not fail the writes of other handlers.
          hold.stopGuarding();
          return { client, hold, taken: new TakenItem(data, hold, client, attempt), key: { path, id, token, item }, onRecorded };
        },
        () => void giveUp(sessions, () => callService(sessions, client, 'ReleaseItem', { path, id })).then(onRecorded),
      );
    });
  }

  /** Runs the handler, and records the outcome. The processing timeout, `interrupt` and the end of `close` abandon a running handler. */
  private async process<T>(
    claim: Claim,
    work: (item: TakenItem) => Promise<T> | T,
    options: TakeOptions,
    deadline: Deadline,
    interrupt?: AbortSignal,
  ): Promise<T> {
    const { sessions } = this;
    const { hold, taken } = claim;
    const { ending } = taken;
    const limit = new Deadline(
      this.path,
      waitOptionsOf({ timeoutMs: options.processingTimeoutMs, signal: interrupt }),
      sessions.abandoning,
    );
    const record = (outcome: Promise<void>): Promise<void> => waitAfterWork(claim, deadline.signal, outcome.finally(claim.onRecorded));
    const handle = (): Promise<T> => Promise.try(work, taken).finally(() => (ending.hasEnded = true));
    let result: T;
    try {
      result = await hold.run(() => abortable(limit.signal, handle())).finally(() => limit.end());
      hold.signal.throwIfAborted();
      // Like any write of the application, its own operations depend on its locks (P12).
      if (ending.parts.length > 0 && !ending.isHandedBack) sessions.checkWrite(this.path);
    } catch (error) {
      const isOverdue = limit.signal.reason instanceof WaitTimeoutError;
      const isCancelled = !isOverdue && (options.signal?.aborted === true || sessions.draining.aborted);
      hold.lose(isOverdue ? 'timed out' : 'released');
      const failure = ending.isHandedBack || isCancelled ? null : messageOf(isOverdue ? PROCESSING_TIMED_OUT : error);
      await record(this.release(claim, options, failure)).catch(() => undefined);
      throw limit.signal.aborted ? hold.signal.reason : error;
    }
    await record(ending.isHandedBack ? this.release(claim, options, null) : this.complete(claim, options));
    return result;
  }

  private async complete(claim: Claim, options: TakeOptions): Promise<void> {
    const { client, hold, key, taken } = claim;
    try {
      // The completion must not overtake writes that the handler has not awaited.
      await waitForZxid(client, 0);
      await callAndCatchUp(this.sessions, client, 'CompleteItem', { ...key, parts: taken.ending.parts });
      hold.forget();
    } catch (error) {
      await this.release(claim, options, messageOf(error));
      if (endsSession(error)) throw sessionOverError(hold.path, client);
      throw hasCode(error, ErrorCode.LOCKEXPIRED) ? new HoldLostError(hold.path, 'deleted') : error;
    }
  }

  /** Reports a failed attempt, or hands the item back if `failure` is null. */
  private async release({ client, hold, key }: Claim, options: TakeOptions, failure: string | null): Promise<void> {
    const { retryDelayMs = 100, maxRetryDelayMs = 60_000 } = options;
    const outcome = failure === null ? { token: 0 } : { error: failure.slice(0, ERROR_CHARS_MAX).toWellFormed() };
    const request = { ...key, ...outcome, retryDelayMs: Math.ceil(retryDelayMs), maxRetryDelayMs: Math.ceil(maxRetryDelayMs) };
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
