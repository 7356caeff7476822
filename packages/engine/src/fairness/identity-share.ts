import type { Context } from '../context';

/** A session or a unary call whose next request has to wait for its identity's share. */
export interface ShareWaiter {
  /** Starts some of the waiting requests. Calls `IdentityShare.wait` again if any remain. */
  resume(): void;
}

/** A write takes up one slot of the window, and one more for each 2 KiB. */
const SLOT_BYTES_LOG2 = 11;

export function slotsOf(writeBytes: number): number {
  return 1 + (writeBytes >>> SLOT_BYTES_LOG2);
}

/** While another identity sends only a few writes, the write window shrinks by this factor. */
const CONTENDED_DIVISOR = 8;
/** How long an identity counts as a light or a heavy writer after its last write of that kind. */
const CONTENTION_MS = 1_000;

/**
 * One identity's share of a replica. All sessions and unary calls of the identity together may start `window` requests per tick, have
 * `window` writes in flight, and start `rate` requests per second. Further requests wait, and the waiters take turns.
 *
 * A write waits behind all writes in flight, so heavy writers get a smaller write window while a light writer is active.
 */
export class IdentityShare {
  /** Number of connections that use this share. */
  connections = 0;
  /** Number of unary calls that are waiting. */
  waitingCalls = 0;
  private slotsInFlight = 0;
  private readonly contendedWindow: number;
  /** The last time at which the writes in flight filled `contendedWindow`. */
  private heavyMs = -Infinity;
  private tick = 0;
  private startedInTick = 0;
  /** The token bucket of the rate limit. It holds the requests of one second. */
  private tokens: number;
  private refilledMs: number;
  private readonly awaitingTurn = new Set<ShareWaiter>();
  private readonly awaitingWindow = new Set<ShareWaiter>();

  constructor(
    readonly name: string,
    private readonly window: number,
    /** Requests per second, or Infinity. */
    readonly rate: number,
    private readonly context: Context,
  ) {
    this.contendedWindow = Math.ceil(window / CONTENDED_DIVISOR);
    this.tokens = rate;
    this.refilledMs = context.nowMs();
  }

  /** Charges one request and returns true, or returns false if the request must wait. */
  tryStart(isWrite: boolean): boolean {
    if ((isWrite && this.isWindowFull) || !this.hasTurn()) return false;
    this.startedInTick += 1;
    this.tokens -= 1;
    return true;
  }

  /** Charges the rate limit for a request that cannot wait. Returns false if the request exceeds the limit. */
  tryCharge(): boolean {
    this.refill();
    // Waiting requests take every token as soon as it is available, so the bucket may be overdrawn by a tenth of a second's requests.
    if (this.tokens <= -this.rate / 10) return false;
    this.tokens -= 1;
    return true;
  }

  /** Queues a waiter whose request `tryStart` has refused. */
  wait(waiter: ShareWaiter, isWrite: boolean): void {
    if (isWrite && this.isWindowFull) this.awaitingWindow.add(waiter);
    else {
      this.awaitingTurn.add(waiter);
      this.context.fairness.wake(this);
    }
  }

  forget(waiter: ShareWaiter): void {
    this.awaitingTurn.delete(waiter);
    this.awaitingWindow.delete(waiter);
  }

  addInFlight(slots: number): void {
    this.slotsInFlight += slots;
  }

  removeInFlight(slots: number): void {
    const { fairness } = this.context;
    if (this.slotsInFlight >= this.contendedWindow) this.heavyMs = fairness.tickMs;
    else if (slots > 0 && this.window !== Infinity && fairness.tickMs - this.heavyMs > CONTENTION_MS) {
      fairness.lightWriter = this;
      fairness.lightWriteMs = fairness.tickMs;
    }
    this.slotsInFlight -= slots;
    if (this.awaitingWindow.size > 0) fairness.wake(this);
  }

  count(outcome: 'delayed' | 'rejected'): void {
    this.context.trafficSampler.countLimited(this.name, outcome);
    this.context.traffic.limited[outcome] += 1;
    this.context.requestFlush();
  }

  /** Resumes waiters, oldest first. Returns the milliseconds until the next of the remaining waiters has its turn, or null if none has to. */
  resumeWaiters(): number | null {
    for (const waiter of this.awaitingWindow) {
      if (this.isWindowFull) break;
      this.awaitingWindow.delete(waiter);
      waiter.resume();
    }
    for (const waiter of this.awaitingTurn) {
      if (!this.hasTurn()) return this.tokens >= 1 ? 0 : ((1 - this.tokens) * 1_000) / this.rate;
      this.awaitingTurn.delete(waiter);
      waiter.resume();
    }
    return null;
  }

  /** True if the share is in the same state as a new one, so it can be dropped. */
  get isUnused(): boolean {
    this.refill();
    return this.connections + this.waitingCalls + this.slotsInFlight === 0 && this.tokens === this.rate;
  }

  private get isWindowFull(): boolean {
    if (this.slotsInFlight < this.contendedWindow) return false;
    const { lightWriter, lightWriteMs, tickMs } = this.context.fairness;
    return this.slotsInFlight >= this.window || (lightWriter !== this && tickMs - lightWriteMs <= CONTENTION_MS);
  }

  private hasTurn(): boolean {
    if (this.tick !== this.context.fairness.tick) {
      this.tick = this.context.fairness.tick;
      this.startedInTick = 0;
      this.refill();
    } else if (this.tokens < 1) this.refill();
    return this.startedInTick < this.window && this.tokens >= 1;
  }

  private refill(): void {
    if (this.rate === Infinity) return;
    const nowMs = this.context.nowMs();
    this.tokens = Math.min(this.rate, this.tokens + ((nowMs - this.refilledMs) * this.rate) / 1_000);
    this.refilledMs = nowMs;
  }
}
