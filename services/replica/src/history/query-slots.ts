import { RoundRobinQueue } from '@grove/engine';
import { HistoryError } from '@grove/history';
import { ErrorCode } from '@grove/wire';

/** The number of calls that may wait for a slot, and how long each may wait. */
export const WAITING_CALLS_MAX = 32;
export const CALL_WAIT_MS = 10_000;
/** A query is long after it has held its slot for this time. */
export const LONG_MS = 200;
/** The slots beyond the first few are extra slots, up to a limit. A share of them is reserved for identities without a running query. */
const REGULAR_SLOTS_MIN = 4;
const EXTRA_SLOTS_MAX = 12;
const RESERVED_SHARE = 2 / 3;

/** A `call` has a client that waits for its result. A `replay` reads the events that a watch has missed. */
export type SlotUser = 'call' | 'replay';

interface Claim {
  readonly user: SlotUser;
  readonly identity: string;
  readonly acceptsExtra: boolean;
}

interface Slot extends Claim {
  readonly sinceMs: number;
  readonly isExtra: boolean;
}

interface Waiter extends Claim {
  leave(result: Slot | Error): void;
}

/**
 * Limits the number of concurrent queries. Calls wait in a short queue and are then rejected. Replays wait without a limit, and leave one
 * slot to calls if there are several. If both kinds are waiting, they take turns, and so do the identities within each kind.
 *
 * If all running queries are long, the next one starts in an extra slot.
 */
export class QuerySlots {
  private readonly running: Slot[] = [];
  private readonly waiting = { call: new RoundRobinQueue<Waiter>(), replay: new RoundRobinQueue<Waiter>() };
  private timer: NodeJS.Timeout | undefined;
  private lastServed: SlotUser = 'replay';

  constructor(
    private readonly max: number,
    private readonly regular = Math.max(Math.min(max, REGULAR_SLOTS_MIN), max - EXTRA_SLOTS_MAX),
  ) {}

  /** True if a query is waiting for a slot. */
  get isContended(): boolean {
    return this.waiting.call.size + this.waiting.replay.size > 0;
  }

  /**
   * Runs `work` in a slot. If it fails with THROTTLEDOP in an extra slot, as it does if the older queries leave it too little memory, and
   * `isRepeatable` returns true, it runs again in a regular slot.
   * @throws HistoryError THROTTLEDOP if a call gets no slot in time, or the reason of `signal` if that is aborted during the wait.
   */
  async use<Result>(
    user: SlotUser,
    identity: string,
    signal: AbortSignal,
    work: () => Promise<Result>,
    isRepeatable = (): boolean => true,
  ): Promise<Result> {
    for (let acceptsExtra = true; ; acceptsExtra = false) {
      const slot = await this.acquire({ user, identity, acceptsExtra }, signal);
      try {
        return await work();
      } catch (error) {
        if (!(slot.isExtra && error instanceof HistoryError && error.code === ErrorCode.THROTTLEDOP && isRepeatable())) throw error;
      } finally {
        this.running.splice(this.running.indexOf(slot), 1);
        this.serve();
      }
    }
  }

  private acquire(claim: Claim, signal: AbortSignal): Promise<Slot> {
    const { user, identity } = claim;
    signal.throwIfAborted();
    const queue = this.waiting[user];
    if (user === 'call' && queue.size >= WAITING_CALLS_MAX) {
      const displaced = queue.excessOver(identity);
      if (displaced === undefined) throw this.refusal();
      displaced.leave(this.refusal());
    }
    return new Promise((resolve, reject) => {
      const leave = (result: Slot | Error): void => {
        queue.delete(waiter);
        clearTimeout(timer);
        signal.removeEventListener('abort', onAbort);
        if ('sinceMs' in result) resolve(result);
        else reject(result);
      };
      const waiter = { ...claim, leave };
      const onAbort = (): void => leave(signal.reason as Error);
      const timer = user === 'call' ? setTimeout(() => leave(this.refusal()), CALL_WAIT_MS) : undefined;
      signal.addEventListener('abort', onAbort);
      queue.add(identity, waiter);
      this.serve();
    });
  }

  /** Grants the free slots. While queries wait, it runs again periodically, because running queries become long. */
  private serve(): void {
    clearTimeout(this.timer);
    while (this.lastServed === 'call' ? this.grant('replay') || this.grant('call') : this.grant('call') || this.grant('replay'));
    if (this.isContended) this.timer = setTimeout(() => this.serve(), LONG_MS / 4).unref();
  }

  private grant(user: SlotUser): boolean {
    const { running, max, regular } = this;
    const unreserved = max - Math.floor((max - regular) * RESERVED_SHARE);
    const replays = user === 'replay' ? running.filter((slot) => slot.user === user).length : 0;
    const fits = (limit: number): boolean => running.length < limit && replays < Math.max(1, limit - 1);
    const sinceMs = performance.now();
    const isExtra = !fits(regular);
    if (isExtra && (!fits(max) || running.some((slot) => sinceMs - slot.sinceMs < LONG_MS))) return false;
    const waiter = this.waiting[user].shift(
      ({ identity, acceptsExtra }) =>
        !isExtra || (acceptsExtra && (fits(unreserved) || running.every((slot) => slot.identity !== identity))),
    );
    if (waiter === undefined) return false;
    const slot = { ...waiter, sinceMs, isExtra };
    running.push(slot);
    this.lastServed = user;
    waiter.leave(slot);
    return true;
  }

  private refusal(): HistoryError {
    const message = `this replica is already running ${this.running.length} history queries: retry later, or increase --history-queries-max`;
    return new HistoryError(ErrorCode.THROTTLEDOP, message);
  }
}
