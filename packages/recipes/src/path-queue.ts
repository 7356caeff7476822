import type { TimerHandle } from '@grove/engine';
import {
  ErrorCode,
  WatchEventTypeNumber,
  decodeWatchResponse,
  type Child,
  type GetChildrenResponse,
  type Stat,
  type UnaryResponse,
} from '@grove/wire';
import { QueueSnapshot } from './queue-snapshot';
import type { Failure, RecipeServicePorts, Result, CallerAuth } from './ports';
import type { TreeCalls } from './tree-calls';

/** A subscriber to changes in the lock queue of a path. */
export interface QueueListener {
  onOrder(order: QueueSnapshot): void;
  /** Called when the subscription ends with an error, for example because the replica has lost its leader or is shutting down. */
  onFailure(failure: Failure): void;
}

/** All children of a lock path, with their data. */
export interface DetailedList {
  readonly children: readonly Child[];
  readonly zxid: number;
  /** Cache of the encoded responses for this list, keyed by the request's `limit`. All FollowHolders streams share it. */
  readonly messages: Map<number, Uint8Array>;
}

type ReadCallback = (result: Result<QueueSnapshot>) => void;

/**
 * Limits the CPU time spent on listing children. After each listing, the queue pauses for 1 ms for every CHILDREN_PER_PAUSE_MS children
 * that it listed.
 */
const CHILDREN_PER_PAUSE_MS = 200;
export const PAGE_CHILDREN = 10_000;
/** How long the watch is kept after the last waiter unsubscribes. The watch is kept because waiters usually call again immediately. */
const WATCH_KEPT_MS = 2_000;
const RELIST_INTERVAL_MS = 5_000;
const DETAILS_KEPT_MS = 1_000;
const WATCHED_EVENT_TYPES = [WatchEventTypeNumber.created, WatchEventTypeNumber.deleted, WatchEventTypeNumber.childrenChanged];
const NO_BYTES = new Uint8Array(0);

/**
 * The lock queue of one path, shared by all callers on this replica. Regardless of the number of waiters, it uses a single watch and lists
 * the children at most once per change. An uncontended lock needs no watch.
 */
export class PathQueue {
  private order: QueueSnapshot | null = null;
  /** True if no change has been observed since `order` was read. */
  private isCurrent = false;
  private listedMs = 0;
  /** The path's Stat, without any access check. It is never newer than `order`. */
  private pathStat: Stat | null = null;
  /** The version of the access policy under which `order` was read. */
  private policyZxid = 0;
  private pendingReads: ReadCallback[] = [];
  private isListing = false;
  private readonly listeners = new Set<QueueListener>();
  private watch: { cancel(): void } | null = null;
  /** True once the watch is established and reports every change. */
  private isWatching = false;
  private watchLingerTimer: TimerHandle | null = null;
  private detailed: { readonly list: DetailedList; readonly order: QueueSnapshot | null; readonly atMs: number } | null = null;

  /** `idle` is called when the queue is no longer in use and can be discarded. */
  constructor(
    private readonly path: string,
    private readonly auth: CallerAuth,
    /**
     * True if `auth` may hold only some of each caller's identities (none, for an anonymous read), so that different callers can share this
     * queue. Such a queue cannot be used once an access policy is enabled.
     */
    private readonly isShared: boolean,
    private readonly ports: RecipeServicePorts,
    private readonly calls: TreeCalls,
    private readonly idle: () => void,
  ) {}

  /** Passes the current lock queue to `done`. The result is at least as new as `zxid`, which this replica must already have applied. */
  read(zxid: number, done: ReadCallback): void {
    if (this.isValid && this.isWatching && this.order !== null && this.order.zxid >= zxid) {
      done({ ok: true, value: this.order });
      return;
    }
    this.pendingReads.push(done);
    this.list();
  }

  /** Notifies the listener of later changes. Must be called in the same event loop iteration as the preceding read. */
  subscribe(listener: QueueListener, auth: CallerAuth): void {
    this.listeners.add(listener);
    if (this.watchLingerTimer !== null) this.ports.clock.clearTimer(this.watchLingerTimer);
    this.watchLingerTimer = null;
    if (this.watch === null) this.openWatch(auth);
  }

  unsubscribe(listener: QueueListener): void {
    if (!this.listeners.delete(listener) || this.listeners.size > 0 || this.watch === null) return;
    this.watchLingerTimer ??= this.ports.clock.setTimer(WATCH_KEPT_MS, () => {
      this.watchLingerTimer = null;
      this.endWatch();
      this.releaseIfIdle();
    });
  }

  details(done: (result: Result<DetailedList>) => void): void {
    const { detailed, order } = this;
    const atMs = this.ports.clock.nowMs();
    if (detailed !== null && this.isValid && detailed.order === order && atMs - detailed.atMs < DETAILS_KEPT_MS) {
      done({ ok: true, value: detailed.list });
      return;
    }
    this.listAllPages(
      true,
      ({ entries }) => entries ?? [],
      (result) => {
        if (!result.ok) {
          done(result);
          return;
        }
        const { children, zxid } = result.value;
        const list = { children, zxid, messages: new Map<number, Uint8Array>() };
        this.detailed = { list, order, atMs };
        done({ ok: true, value: list });
      },
    );
  }

  private get isValid(): boolean {
    return this.isCurrent && this.policyZxid === this.ports.engine.policyZxid;
  }

  private openWatch({ caller: opener = { identities: [] } }: CallerAuth): void {
    const call = { path: this.path, recursive: false, startCursor: NO_BYTES, types: WATCHED_EVENT_TYPES, minZxid: 0, ...this.auth };
    let hasEnded = false;
    const watch = this.ports.engine.openWatch(
      { ...call, opener },
      {
        send: (response) => {
          // The first watch response has no events and marks the start of the watch. If a later response has no events, list the children
          // only if the policy has changed, or the last listing is at least RELIST_INTERVAL_MS old. That occasional listing detects a
          // changed ACL, for which there is no event.
          const hasEvents = decodeWatchResponse(response)?.events.length !== 0;
          const isOld = this.ports.clock.nowMs() - this.listedMs >= RELIST_INTERVAL_MS || this.policyZxid !== this.ports.engine.policyZxid;
          if (hasEnded || (this.isWatching && !hasEvents && !isOld)) return;
          this.isWatching = true;
          this.isCurrent = false;
          this.list();
        },
        backlogBytes: () => 0,
        end: (code, message, retryAfterMs = 0) => {
          if (hasEnded) return;
          hasEnded = true;
          this.fail({ ok: false, code: code === ErrorCode.OK ? ErrorCode.CONNECTIONLOSS : code, message, retryAfterMs });
        },
      },
    );
    if (hasEnded) return;
    this.watch = {
      cancel: () => {
        hasEnded = true;
        watch.cancel();
      },
    };
  }

  private endWatch(): void {
    this.watch?.cancel();
    this.watch = null;
    this.isWatching = false;
    this.isCurrent = false;
  }

  private fail(failure: Failure): void {
    this.endWatch();
    const listeners = [...this.listeners];
    this.listeners.clear();
    for (const listener of listeners) listener.onFailure(failure);
    this.releaseIfIdle();
  }

  /**
   * Schedules a single listing of the children for all pending readers. It runs at the end of this event loop iteration, or after the
   * listing that is in progress.
   */
  private list(minPauseMs = 0): void {
    if (this.isListing) return;
    this.isListing = true;
    const { clock } = this.ports;
    clock.defer(() => {
      if (this.dropReleased()) return;
      const pauseMs = Math.max(minPauseMs, (this.order?.length ?? 0) / CHILDREN_PER_PAUSE_MS);
      if (pauseMs < 1) this.listNow();
      else clock.setTimer(pauseMs, () => this.listNow());
    });
  }

  /**
   * Takes the place of a listing, and returns true, if the only changes are deletions at the front of the queue. That is the case if their
   * number equals the increase of the path's `cversion`. A handover then costs the same in a queue of any length.
   */
  private dropReleased(): boolean {
    const { order, pathStat: before } = this;
    const { engine } = this.ports;
    if (order === null || before === null || this.pendingReads.length > 0 || this.policyZxid !== engine.policyZxid) return false;
    const now = engine.diagnosis.stat(this.path);
    if (now?.czxid !== before.czxid || now.aversion !== before.aversion || now.cversion <= before.cversion) return false;
    const count = now.cversion - before.cversion;
    for (let index = 0; index < count; index++) {
      const node = order.at(index);
      if (node === undefined || node.isLatch || engine.diagnosis.stat(childOf(this.path, node.name)) !== null) return false;
    }
    this.pathStat = now;
    this.isCurrent = true;
    this.isListing = false;
    this.onListed(order.withoutFirst(count, engine.appliedZxid), []);
    this.releaseIfIdle();
    return true;
  }

  private listNow(): void {
    const { pendingReads } = this;
    this.pendingReads = [];
    this.isCurrent = true;
    this.policyZxid = this.ports.engine.policyZxid;
    this.listedMs = this.ports.clock.nowMs();
    this.pathStat = this.ports.engine.diagnosis.stat(this.path);
    const accessVersion = accessVersionOf(this.ports, this.pathStat);
    this.listAllPages(
      false,
      ({ children }) => children,
      (result) => {
        this.isListing = false;
        if (result.ok)
          this.onListed(QueueSnapshot.of(result.value.children, result.value.zxid, result.value.exists, accessVersion), pendingReads);
        else this.onListFailed(result, pendingReads);
        if (this.pendingReads.length > 0 || (this.isWatching && !this.isCurrent)) this.list(result.ok ? 0 : result.retryAfterMs);
        else this.releaseIfIdle();
      },
    );
  }

  private onListed(order: QueueSnapshot, pendingReads: readonly ReadCallback[]): void {
    const before = this.order;
    this.order = order;
    const listeners = before?.isSame(order) === true ? [] : [...this.listeners];
    for (const done of pendingReads) done({ ok: true, value: order });
    for (const listener of listeners) listener.onOrder(order);
  }

  private onListFailed(failure: Failure, pendingReads: readonly ReadCallback[]): void {
    this.isCurrent = false;
    this.pathStat = null;
    for (const done of pendingReads) done(failure);
    // If the listing was only throttled, do not fail the waiters, because they would all retry at once.
    if (failure.code !== ErrorCode.THROTTLEDOP && this.listeners.size > 0) this.fail(failure);
  }

  /**
   * Lists all children, newest first. A list that fits in one page is a consistent snapshot. A list of several pages includes every child
   * that existed throughout the listing. A listing of names is exempt from the rate limit, because a renewal can depend on it.
   */
  private listAllPages<T>(
    withDetails: boolean,
    take: (result: GetChildrenResponse) => readonly T[],
    done: (result: Result<{ readonly children: readonly T[]; readonly zxid: number; readonly exists: boolean }>) => void,
  ): void {
    if (this.isShared && this.ports.engine.policyZxid !== 0) {
      done({
        ok: false,
        code: ErrorCode.CONNECTIONLOSS,
        message: 'the call was interrupted because an access policy was just enabled; retry the call',
      });
      return;
    }
    const children: T[] = [];
    let firstZxid = 0;
    const read = (pageToken?: Uint8Array): void => {
      const page = {
        pageSize: PAGE_CHILDREN,
        withData: withDetails,
        withStat: withDetails,
        ...(pageToken === undefined ? {} : { pageToken }),
      };
      const onResponse = ({ code, message, retryAfterMs, zxid, result }: UnaryResponse<'getChildren'>): void => {
        if (firstZxid === 0) firstZxid = zxid;
        if (result === null) {
          if (code === ErrorCode.NONODE) done({ ok: true, value: { children: [], zxid, exists: false } });
          else done({ ok: false, code, message, retryAfterMs });
          return;
        }
        for (const child of take(result)) children.push(child);
        if (result.nextPageToken !== undefined) read(result.nextPageToken);
        else done({ ok: true, value: { children, zxid: firstZxid, exists: true } });
      };
      this.calls.do({ type: 'getChildren', path: this.path, watch: false, ...page }, this.auth, onResponse, { isExempt: !withDetails });
    };
    read();
  }

  private releaseIfIdle(): void {
    if (this.watch === null && !this.isListing && this.pendingReads.length === 0 && this.listeners.size === 0) this.idle();
  }
}

/** Returns a number that grows whenever the permissions on a znode may have changed. */
export function accessVersionOf({ engine }: RecipeServicePorts, stat: Stat | null): number {
  return engine.policyZxid + (stat?.aversion ?? 0);
}

export function childOf(path: string, name: string): string {
  return path === '/' ? `/${name}` : `${path}/${name}`;
}
