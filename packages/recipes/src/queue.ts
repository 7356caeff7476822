import { ErrorCode, decodeJson } from '@grove/client';
import type { DataInput, GroveClient, WatchHandle } from '@grove/client';
import { afterAccessChange } from './access-changes';
import { acquire, listChildNames } from './acquire';
import { textOf } from './cached-znodes';
import { exclusiveLock } from './lock-types';
import { hasCode } from './errors';
import type { Hold } from './hold';
import { keepWaiting } from './keep-waiting';
import { QueueCall } from './queue-call';
import { Claim, readRecords } from './queue-claim';
import type { ClaimRequest } from './queue-claim';
import { ensureDirectories } from './queue-directories';
import { entryPrefix, inOrder } from './queue-entries';
import type { Entry } from './queue-entries';
import { memoryOf } from './queue-memory';
import { checkPutOptions, checkTakeArguments } from './queue-options';
import type { PutOptions, TakeOptions } from './queue-options';
import { backoffMs, claimOrder, remainingBackoffMs } from './queue-retries';
import type { AttemptRecord } from './queue-retries';
import type { Sessions } from './sessions';
import { whileAlive, waitOptionsOf } from './waiting';
import type { WaitOptions } from './waiting';
import { checkedPath, createWithParents, remove } from './znodes';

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

interface ClaimedItem {
  readonly claim: Claim;
  readonly data: Uint8Array;
}

/** How long a sample of the leader's clock stays valid. The sample must be refreshed because clocks drift and the leader may change. */
const CLOCK_VALID_MS = 60_000;
/** The number of untried entries that one search considers. It needs two: one to claim, and one that goes before a retry. */
const CANDIDATES_MAX = 4;
/** The number of due items that are read at once. */
const MOVES_MAX = 16;

/**
 * A priority queue with at-least-once delivery. Items are taken by priority, then oldest first, and are removed after their handler
 * succeeds. If a worker crashes, another one takes its item, so handlers must be idempotent.
 *
 * The znode layout is that of kazoo's LockingQueue, plus `delayed/` for items that are not due yet and `attempts/` for attempt counts and
 * backoff.
 */
export class Queue {
  private readonly entries: string;
  private readonly taken: string;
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
    this.taken = `${path}/taken`;
    this.delayed = `${path}/delayed`;
  }

  /**
   * Adds an item. A string is stored as UTF-8.
   * @throws RangeError if `priority` or `delayMs` is out of range.
   */
  async put(data: DataInput, options: PutOptions = {}): Promise<void> {
    checkPutOptions(options);
    const { priority = 100, delayMs = 0 } = options;
    const prefix = entryPrefix(priority);
    const path = delayMs === 0 ? `${this.entries}/${prefix}` : `${this.delayed}/${prefix}${Math.ceil(delayMs)}ms-`;
    const added = this.run(waitOptionsOf(options), async (call) => {
      const client = await call.wait(this.sessions.writer(this.path));
      await call.wait(ensureDirectories(this.sessions, client.unordered, this.path));
      await call.wait(createWithParents(this.sessions, client, path, data, { sequential: true, parents: true }));
    });
    await this.sessions.writes.track(added);
  }

  /** Returns the number of items, including claimed and delayed ones. */
  async size(options: WaitOptions = {}): Promise<number> {
    return this.run(options, async (call) => {
      const client = await call.client();
      const [ready, delayed] = await call.wait(Promise.all([client.exists(this.entries), client.exists(this.delayed)]));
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
    const takeOne = async (call: QueueCall): Promise<T> => {
      const { claim, data } = await this.next(call);
      const { client, hold, attempts } = claim;
      let result: T;
      try {
        result = await hold.run(() => work(new TakenItem(data, hold, attempts.count)));
        hold.signal.throwIfAborted();
      } catch (error) {
        const released = claim.backOff(backoffMs(attempts.count, options)).then(() => claim.release());
        hold.stopGuarding();
        hold.recall();
        await call.waitAfterWork(client, hold.path, released).catch(() => undefined);
        throw error;
      }
      hold.stopGuarding();
      const completed = claim.complete().finally(() => claim.release());
      await call.waitAfterWork(client, hold.path, completed);
      return result;
    };
    return this.run(waitOptionsOf(options), takeOne, this.sessions.draining);
  }

  private async run<T>(options: WaitOptions, body: (call: QueueCall) => Promise<T>, closing = this.sessions.closed): Promise<T> {
    const call = new QueueCall(this.sessions, this.path, options, closing);
    try {
      return await body(call);
    } finally {
      call.end();
    }
  }

  private next(call: QueueCall): Promise<ClaimedItem> {
    const { sessions, path } = this;
    const { signal, deadline } = call;
    return keepWaiting(sessions, deadline, async (client) => {
      await call.wait(ensureDirectories(sessions, client, path));
      // Only the first waiting worker searches for items, so that a new item does not wake all workers.
      const searchLock = deadline.isImmediate
        ? null
        : await acquire(sessions, `${path}/line`, exclusiveLock, { signal }, deadline.progress);
      searchLock?.stopGuarding();
      try {
        return await this.search(client, call);
      } finally {
        searchLock?.release().catch(() => undefined);
      }
    });
  }

  private async search(client: GroveClient, { signal, deadline }: QueueCall): Promise<ClaimedItem> {
    let watch: Promise<WatchHandle> | null = null;
    let wake = (): void => undefined;
    let change = new Promise<void>((resolve) => (wake = resolve));
    const stopListening = afterAccessChange(client, this.path, () => wake());
    try {
      for (;;) {
        const delayedMs = await whileAlive(client, signal, this.moveDue(client));
        const claiming = this.claimNext(client, signal);
        const found = await whileAlive(client, signal, claiming).catch((error: unknown) => {
          // If the claim succeeds after the caller has given up, release it.
          claiming.then((late) => ('claim' in late ? late.claim.release() : undefined)).catch(() => undefined);
          throw error;
        });
        if ('claim' in found) return found;
        deadline.beginWaiting();
        if (watch === null) {
          const options = { recursive: true, types: ['created', 'deleted'] as const, onLost: () => wake() };
          watch = client.addWatch(this.path, ({ path }) => path.startsWith(`${this.path}/line/`) || wake(), options);
          await whileAlive(client, signal, watch);
          // Search again, to find items that were added after the previous search but before the watch was set.
          continue;
        }
        const dueMs = Math.min(delayedMs, found.retryInMs);
        const timer = Number.isFinite(dueMs) ? setTimeout(wake, Math.min(dueMs, CLOCK_VALID_MS)) : undefined;
        try {
          await whileAlive(client, signal, change);
        } finally {
          clearTimeout(timer);
        }
        change = new Promise<void>((resolve) => (wake = resolve));
      }
    } finally {
      stopListening();
      watch?.then((handle) => handle.remove()).catch(() => undefined);
    }
  }

  /**
   * Claims the next available item. If there is none, returns the time until the earliest backoff ends, or Infinity if no item is in
   * backoff.
   */
  private async claimNext(client: GroveClient, signal: AbortSignal): Promise<ClaimedItem | { readonly retryInMs: number }> {
    const { ready } = memoryOf(client, this.path);
    const [readable, , takenNames] = await Promise.all([
      readRecords(client, this.path),
      ready.refresh(client),
      listChildNames(client, this.taken),
    ]);
    const records = readable ?? new Map<string, AttemptRecord>();
    const taken = new Set(takenNames);
    this.removeOrphans(client, records, (name) => taken.has(name) || ready.has(name));
    const first = await ready.firstExisting(client, CANDIDATES_MAX, ({ name }) => !taken.has(name) && !records.has(name));
    const names = [...first.map(({ name }) => name), ...[...records.keys()].filter((name) => ready.has(name))];
    const available: string[] = [];
    let retryInMs = Infinity;
    for (const name of inOrder(names)) {
      if (taken.has(name)) continue;
      const record = records.get(name);
      const leftMs = record === undefined || record.delayMs === 0 ? 0 : remainingBackoffMs(record, await this.leaderMs(client));
      if (leftMs === 0) available.push(name);
      else retryInMs = Math.min(retryInMs, leftMs);
    }
    const untried = new Set(available.filter((name) => !records.has(name)));
    for (const name of claimOrder(available, records)) {
      signal.throwIfAborted();
      untried.delete(name);
      const [yieldTo = null] = untried;
      const request = { queuePath: this.path, name, previous: records.get(name), yieldTo, isRecorded: readable !== null };
      const found = await this.claim(client, request);
      if (found !== null) return found;
    }
    // Other workers have claimed all candidates first, but there may be more entries.
    return first.length === CANDIDATES_MAX ? this.claimNext(client, signal) : { retryInMs };
  }

  /** Claims an entry. Returns null if another worker has already claimed or completed it. */
  private async claim(client: GroveClient, request: ClaimRequest): Promise<ClaimedItem | null> {
    const claim = await Claim.create(this.sessions, client, request);
    if (claim === null) return null;
    try {
      const { data, stat } = await client.getData(claim.hold.path);
      if (request.previous === undefined || request.previous.stat.czxid > stat.czxid) return { claim, data };
    } catch (error) {
      if (hasCode(error, ErrorCode.NONODE)) return claim.discard().then(() => null);
      await claim.backOff(backoffMs(claim.attempts.count, {}));
      await claim.release();
      throw error;
    }
    // Discard the attempt record, because it belongs to an earlier entry with the same name. Entry names are reused after `entries/` is
    // recreated.
    await claim.discard();
    return this.claim(client, { ...request, previous: undefined });
  }

  /** Deletes the attempt records of entries that were consumed by a client that does not maintain such records, such as kazoo. */
  private removeOrphans(client: GroveClient, records: ReadonlyMap<string, AttemptRecord>, isInUse: (name: string) => boolean): void {
    for (const name of records.keys()) {
      if (isInUse(name)) continue;
      const entryIsGone = { type: 'checkNotExists', path: `${this.entries}/${name}` } as const;
      client.multi([entryIsGone, { type: 'delete', path: `${this.path}/attempts/${name}`, version: null }]).catch(() => undefined);
    }
  }

  /**
   * Moves delayed items that are due into `entries/`. Returns the time until the next delayed item is due, or Infinity if there is none.
   */
  private async moveDue(client: GroveClient): Promise<number> {
    const { delayed } = memoryOf(client, this.path);
    await delayed.refresh(client);
    if (delayed.items.length === 0) return Infinity;
    const nowMs = await this.leaderMs(client);
    for (;;) {
      const due = delayed.items.slice(0, MOVES_MAX).filter(({ dueMs }) => dueMs <= nowMs);
      if (due.length === 0) return (delayed.items[0]?.dueMs ?? Infinity) - nowMs;
      const reads = await Promise.all(due.map((item) => this.readDelayed(client, item, nowMs)));
      for (const [at, item] of due.entries()) {
        const data = reads[at] ?? null;
        if (data !== null) await this.move(client, item, data);
        delayed.forget(item);
      }
    }
  }

  /** Returns null if the item is unreadable, was moved by another worker, or was replaced by one that is not due. */
  private async readDelayed(client: GroveClient, { name, delayMs }: Entry, nowMs: number): Promise<Uint8Array | null> {
    try {
      const { data, stat } = await client.getData(`${this.delayed}/${name}`);
      return stat.ctimeMs + delayMs <= nowMs ? data : null;
    } catch (error) {
      if (hasCode(error, ErrorCode.NOAUTH)) memoryOf(client, this.path).delayed.invalidate();
      else if (!hasCode(error, ErrorCode.NONODE)) throw error;
      return null;
    }
  }

  private async move(client: GroveClient, { name, priority }: Entry, data: Uint8Array): Promise<void> {
    const path = `${this.entries}/${entryPrefix(priority)}`;
    const acl = this.sessions.acl !== undefined && { acl: this.sessions.acl };
    try {
      await client.multi([
        { type: 'delete', path: `${this.delayed}/${name}`, version: null },
        { type: 'create', path, data, kind: 'persistent', sequential: true, parents: true, ...acl },
      ]);
    } catch (error) {
      // Ignore NONODE, which means that another worker has already moved the item.
      if (!hasCode(error, ErrorCode.NONODE)) throw error;
    }
  }

  /** Returns a lower bound on the leader's clock, extrapolated from the creation time of a temporary znode. */
  private async leaderMs(client: GroveClient): Promise<number> {
    const memory = memoryOf(client, this.path);
    if (memory.clock === null || performance.now() - memory.clock.atMs > CLOCK_VALID_MS) {
      const { path, stat } = await createWithParents(this.sessions, client, `${this.path}/line/clock-`, null, {
        ephemeral: true,
        sequential: true,
      });
      memory.clock = { leaderMs: stat.ctimeMs, atMs: performance.now() };
      remove(this.sessions, client, path).catch(() => undefined);
    }
    return memory.clock.leaderMs + performance.now() - memory.clock.atMs;
  }
}
