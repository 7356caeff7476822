import type { Context } from '../context';

/** A reader that waits for a sufficiently fresh state. */
export interface BarrierWaiter {
  /** Called once the required state is applied. `zxid` is the index that was waited for. */
  onBarrier(zxid: number): void;
  /** Returns true if the reader has disconnected or given up, so the waiter can be dropped. */
  isGone?(): boolean;
  /** If true, `linearizable` notifies the waiter as soon as a quorum has confirmed the leader, without waiting for the state. */
  readonly needsNoState?: boolean;
  /** If true, the waiter causes no heartbeat round, and waits for the next regular one, which `flush` precedes. */
  readonly canWait?: boolean;
}

interface Waiting {
  readonly zxid: number;
  readonly waiter: BarrierWaiter;
}

/**
 * Implements linearizable reads and reads with a minimum zxid (Raft dissertation, §6.4). All readers in one tick share a read index, and
 * continue after this replica has applied the log up to that index.
 */
export class ReadBarrier {
  private queued: BarrierWaiter[] = [];
  private readonly inFlight = new Map<number, BarrierWaiter[]>();
  private nextToken = 1;
  /** Readers that are waiting for a zxid to be applied, sorted by zxid. */
  private waiting: Waiting[] = [];

  constructor(private readonly context: Context) {}

  /** Notifies the waiter once this replica has applied every write that any replica acknowledged before this call. */
  linearizable(waiter: BarrierWaiter): void {
    this.queued.push(waiter);
    if (waiter.canWait !== true) this.context.requestFlush();
  }

  /** Notifies the waiter once `zxid` is applied here, synchronously if it already is. */
  atLeast(zxid: number, waiter: BarrierWaiter): void {
    if (zxid <= this.context.tree.appliedZxid) {
      waiter.onBarrier(zxid);
      return;
    }
    let at = this.waiting.length;
    while (at > 0 && (this.waiting[at - 1]?.zxid ?? 0) > zxid) at -= 1;
    this.waiting.splice(at, 0, { zxid, waiter });
  }

  /** Requests one read index for the readers of this tick. Waiters that need no state have their own request, which waits for no disk. */
  flush(): void {
    if (this.queued.length === 0) return;
    const { queued } = this;
    this.queued = [];
    for (const needsNoState of [true, false]) {
      const waiters = queued.filter((waiter) => (waiter.needsNoState === true) === needsNoState);
      if (waiters.length === 0) continue;
      const token = this.nextToken;
      this.nextToken += 1;
      this.inFlight.set(token, waiters);
      this.context.step({ type: 'readIndex', token, needsNoIndex: needsNoState, canWait: waiters.every(({ canWait }) => canWait) });
    }
  }

  /**
   * Handles the result of a read index request. A null index means that the request failed; a later call to `retry` repeats the request.
   */
  onReady(token: number, index: number | null): void {
    const waiters = this.inFlight.get(token);
    if (waiters === undefined) return;
    this.inFlight.delete(token);
    if (index === null) {
      // Requeue the readers without retrying now, because without a leader the request would fail again. They are retried at the next
      // leader change or periodic round.
      for (const waiter of waiters) this.queued.push(waiter);
      return;
    }
    for (const waiter of waiters) {
      if (waiter.needsNoState === true) waiter.onBarrier(index);
      else this.atLeast(index, waiter);
    }
  }

  /** Schedules a new read index request for the readers whose request failed. */
  retry(): void {
    if (this.queued.length > 0) this.context.requestFlush();
  }

  /** Called after entries are applied. */
  onApplied(zxid: number): void {
    let ready = 0;
    while (ready < this.waiting.length && (this.waiting[ready]?.zxid ?? Infinity) <= zxid) ready += 1;
    if (ready === 0) return;
    for (const { waiter, zxid: barrierZxid } of this.waiting.splice(0, ready)) waiter.onBarrier(barrierZxid);
  }

  /** Called periodically to drop abandoned waiters, whose zxid may never be reached. */
  dropAbandoned(): void {
    if (this.waiting.some(({ waiter }) => waiter.isGone?.() === true)) {
      this.waiting = this.waiting.filter(({ waiter }) => waiter.isGone?.() !== true);
    }
    if (this.queued.some((waiter) => waiter.isGone?.() === true)) {
      this.queued = this.queued.filter((waiter) => waiter.isGone?.() !== true);
    }
  }

  get hasWaiting(): boolean {
    return this.waiting.length > 0;
  }
}
