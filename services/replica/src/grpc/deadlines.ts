/** Resolution of the deadline timer. A coarse resolution is enough, because clients usually cancel expired calls themselves. */
const TICK_MS = 50;

const unitMs: Readonly<Record<string, number>> = { H: 3_600_000, M: 60_000, S: 1_000, m: 1, u: 1e-3, n: 1e-6 };
const DIGITS_MAX = 8;
const timeoutText = /^\d+$/;

/** Parses a `grpc-timeout` value (up to eight digits and a unit) into milliseconds. Returns null if it is invalid. */
export function parseGrpcTimeout(text: string): number | null {
  const unit = unitMs[text.slice(-1)];
  const digits = text.slice(0, -1);
  return unit === undefined || digits.length > DIGITS_MAX || !timeoutText.test(digits) ? null : Number(digits) * unit;
}

/** An operation that is cancelled if it does not finish by its deadline. */
export interface Expiring {
  readonly isOver: boolean;
  /** The time at which the operation expires, on the `performance.now()` clock. */
  readonly deadlineMs: number;
  expire(): void;
}

/**
 * Maximum interval between checks of a call. A finished call stays referenced until its next check, so this interval limits how long its
 * garbage collection is delayed.
 */
const KEPT_MS_MAX = 1_000;

/**
 * Expires calls at their deadlines, using one shared timer. Most calls finish within one tick and cost only a list entry. Longer calls are
 * checked once per second and at their deadline.
 */
export class Deadlines {
  /** Calls added since the last tick. */
  private fresh: (Expiring | null)[] = [];
  /** Calls to check later, keyed by tick number. */
  private readonly later = new Map<number, Expiring[]>();
  private tick = 0;
  private timer: NodeJS.Timeout | null = null;

  /** Returns the call's slot, for `release`. */
  add(call: Expiring): number {
    if (this.timer === null) {
      this.tick = tickOf(performance.now());
      this.timer = setInterval(this.onTick, TICK_MS).unref();
    }
    return this.fresh.push(call) - 1;
  }

  /** Drops a finished call before the next tick. Under load, a call that is referenced for a whole tick moves to V8's old generation. */
  release(call: Expiring, slot: number): void {
    if (this.fresh[slot] === call) this.fresh[slot] = null;
  }

  private readonly onTick = (): void => {
    const nowMs = performance.now();
    const due = [this.fresh];
    this.fresh = [];
    for (const end = tickOf(nowMs); this.tick < end; this.tick += 1) {
      const some = this.later.get(this.tick);
      if (some === undefined) continue;
      this.later.delete(this.tick);
      due.push(some);
    }
    for (const some of due) for (const call of some) if (call !== null) this.expireOrReschedule(call, nowMs);
    if (this.later.size > 0 || this.fresh.length > 0 || this.timer === null) return;
    clearInterval(this.timer);
    this.timer = null;
  };

  private expireOrReschedule(call: Expiring, nowMs: number): void {
    if (call.isOver) return;
    const leftMs = call.deadlineMs - nowMs;
    if (leftMs <= 0) {
      call.expire();
      return;
    }
    const tick = tickOf(nowMs + Math.min(leftMs, KEPT_MS_MAX));
    this.later.getOrInsert(tick, []).push(call);
  }
}

function tickOf(ms: number): number {
  return Math.floor(ms / TICK_MS);
}
