import type { TimerHandle } from '@grove/engine';
import { ErrorCode, WatchEventTypeNumber, decodeWatchResponse, type Stat } from '@grove/wire';
import type { Failure, RecipeServicePorts } from './ports';
import { awaiting, fail, type Task } from './task';

/** What a replica keeps in memory about the znodes of one recipe. */
export interface Index {
  /** The znodes whose children are indexed. */
  readonly directories: readonly string[];
  /** Records the current Stat of a child, which is null if the child does not exist. */
  apply?(directory: string, name: string, stat: Stat | null): void;
  /** Returns how soon the passing of time alone can end a wait. */
  wakeInMs?(): number;
}

interface Waiter {
  /** Returns true if the wait is over. */
  readonly poll: () => boolean;
  resume: () => void;
}

const ZNODES_PER_TICK = 1_000;
/** An unused index is kept for longer the more it cost to load. */
const KEPT_MS = { min: 2_000, perZnode: 100, max: 600_000 };
const WAKE_MS_MAX = 60_000;
const EVENT_TYPES = [WatchEventTypeNumber.created, WatchEventTypeNumber.deleted, WatchEventTypeNumber.dataChanged];

/**
 * Keeps an index up to date, and lets calls wait for a condition on it. All callers on a replica share it, so it reads without checking
 * permissions. It only suggests what to write: each caller makes a conditional write with its own permissions.
 */
export class LiveIndex<I extends Index> {
  private users = 0;
  /** The number of znodes read so far. */
  private znodes = 0;
  /** The index has every change up to this zxid. */
  private zxid = -1;
  private reportedZxid = 0;
  private failure: Failure | null = null;
  /** The directories that remain to be listed, the next of them last. */
  private readonly unlisted: { readonly path: string; readonly pageToken?: Uint8Array }[];
  private readonly changed = new Set<string>();
  private readonly waiters = new Map<string, Set<Waiter>>();
  private isScheduled = false;
  /** Wakes the waiters or, if there is no user, ends the index. */
  private timer: TimerHandle | null = null;
  private watch: { cancel(): void } | null = null;

  constructor(
    private readonly ports: RecipeServicePorts,
    private readonly path: string,
    readonly index: I,
    private readonly onEnd: () => void,
  ) {
    this.unlisted = index.directories.map((each) => ({ path: each }));
  }

  /** Runs `body` once the index has every change up to `zxid`. That must be the zxid of a change below the path, or an earlier one. */
  *use<T>(zxid: number, body: () => Task<T>): Task<T> {
    this.users += 1;
    try {
      if (this.users === 1) this.setTimer(Infinity);
      this.watch ??= this.openWatch();
      yield* this.until(`${zxid}`, Infinity, () => this.zxid >= zxid);
      return yield* body();
    } finally {
      this.users -= 1;
      if (this.users === 0) this.setTimer(Math.min(KEPT_MS.max, KEPT_MS.min + KEPT_MS.perZnode * this.znodes));
    }
  }

  /**
   * Waits until `poll` returns true, or until the deadline. Waiters with the same `key` are served in order, and must
   * share the condition. `charge` is called only if the call has to wait.
   */
  *until(key: string, deadlineMs: number, poll: () => boolean, charge?: () => () => void): Task<void> {
    const { clock } = this.ports;
    if (this.failure === null && !poll() && clock.nowMs() < deadlineMs) {
      const release = charge?.();
      const group = this.waiters.get(key) ?? new Set();
      const waiter: Waiter = { poll, resume: () => undefined };
      const timer = deadlineMs === Infinity ? null : clock.setTimer(deadlineMs - clock.nowMs(), () => waiter.resume());
      this.waiters.set(key, group.add(waiter));
      this.setTimer(this.index.wakeInMs?.() ?? Infinity);
      try {
        yield* awaiting<undefined>((resume) => (waiter.resume = () => resume(undefined)));
      } finally {
        release?.();
        if (timer !== null) clock.clearTimer(timer);
        if (group.delete(waiter) && group.size === 0) this.waiters.delete(key);
      }
    }
    if (this.failure !== null) fail(this.failure);
  }

  /** Reads znodes again without waiting for their events, so that a call does not repeat a write that has just failed. */
  refresh(paths: readonly string[]): void {
    for (const path of paths) this.read(path);
    this.update();
  }

  /** Reads changed znodes, and polls the waiters, at the end of this tick. */
  update(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    this.ports.clock.defer(() => {
      this.isScheduled = false;
      if (this.failure === null && this.readSome()) this.update();
      else this.zxid = this.reportedZxid;
      if (this.unlisted.length === 0 || this.failure !== null) this.wake();
    });
  }

  private openWatch(): { cancel(): void } {
    const call = { path: this.path, recursive: true, startCursor: new Uint8Array(0), types: EVENT_TYPES, minZxid: 0, isOwn: true };
    return this.ports.engine.openWatch(call, {
      send: (bytes) => {
        const response = decodeWatchResponse(bytes);
        for (const { path } of response?.events ?? []) this.changed.add(path);
        this.reportedZxid = response?.zxid ?? this.reportedZxid;
        this.update();
      },
      backlogBytes: () => 0,
      end: (code, message, retryAfterMs) => {
        const isInterrupted = code === ErrorCode.OK || code === ErrorCode.COMPACTED;
        this.end({ ok: false, code: isInterrupted ? ErrorCode.CONNECTIONLOSS : code, message, retryAfterMs });
      },
    });
  }

  /** Returns true if more remains to be read. */
  private readSome(): boolean {
    const { diagnosis } = this.ports.engine;
    const listing = this.unlisted.pop();
    if (listing !== undefined) {
      const page = diagnosis.read({ type: 'getChildren', ...listing, watch: false, pageSize: ZNODES_PER_TICK, withStat: true });
      for (const { name, stat } of page?.entries ?? []) this.index.apply?.(listing.path, name, stat);
      this.znodes += page?.entries?.length ?? 0;
      if (page?.nextPageToken !== undefined) this.unlisted.push({ path: listing.path, pageToken: page.nextPageToken });
      return true;
    }
    let budget = ZNODES_PER_TICK;
    for (const path of this.changed) {
      if (--budget < 0) return true;
      this.changed.delete(path);
      this.read(path);
    }
    return false;
  }

  private read(path: string): void {
    const at = path.lastIndexOf('/');
    const directory = path.slice(0, at);
    if (this.index.directories.includes(directory))
      this.index.apply?.(directory, path.slice(at + 1), this.ports.engine.diagnosis.stat(path));
    this.znodes += 1;
  }

  private wake(): void {
    for (const group of [...this.waiters.values()]) {
      for (const waiter of group) {
        if (this.failure === null && !waiter.poll()) break;
        waiter.resume();
      }
    }
    if (this.waiters.size > 0) this.setTimer(this.index.wakeInMs?.() ?? Infinity);
  }

  private setTimer(delayMs: number): void {
    const { clock } = this.ports;
    if (this.timer !== null) clock.clearTimer(this.timer);
    this.timer = null;
    if (delayMs === Infinity || this.failure !== null) return;
    this.timer =
      this.users > 0
        ? clock.setTimer(Math.min(WAKE_MS_MAX, Math.max(1, delayMs)), () => this.update())
        : clock.setTimer(delayMs, () => this.end({ ok: false, code: ErrorCode.CONNECTIONLOSS, message: '' }));
  }

  private end(failure: Failure): void {
    if (this.failure !== null) return;
    this.failure = failure;
    this.setTimer(Infinity);
    this.watch?.cancel();
    this.onEnd();
    this.update();
  }
}

/** The indexes of one recipe that are in use, by path. */
export class LiveIndexes<I extends Index> {
  readonly byPath = new Map<string, LiveIndex<I>>();

  constructor(
    private readonly ports: RecipeServicePorts,
    private readonly create: (path: string) => I,
  ) {}

  use<T>(path: string, zxid: number, body: (live: LiveIndex<I>) => Task<T>): Task<T> {
    const live = this.byPath.getOrInsertComputed(
      path,
      () => new LiveIndex(this.ports, path, this.create(path), () => this.byPath.delete(path)),
    );
    return live.use(zxid, () => body(live));
  }
}
