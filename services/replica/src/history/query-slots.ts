import { RoundRobinQueue } from '@grove/engine';
import { HistoryError } from '@grove/history';
import { ErrorCode } from '@grove/wire';

/** The number of calls that may wait for a slot, and how long each may wait. */
export const WAITING_CALLS_MAX = 32;
export const CALL_WAIT_MS = 10_000;

/** A `call` has a client that waits for its result. A `replay` reads the events that a watch has missed. */
export type SlotUser = 'call' | 'replay';

/** Ends a wait, with a slot or with an error. */
type Waiter = (error: Error | null) => void;

/**
 * Limits the number of concurrent queries. Calls wait in a short queue and are then rejected. Replays wait without a limit, and leave one
 * slot to calls if there are several. If both kinds are waiting, they take turns, and so do the identities within each kind.
 */
export class QuerySlots {
  private readonly used = { call: 0, replay: 0 };
  private readonly waiting = { call: new RoundRobinQueue<Waiter>(), replay: new RoundRobinQueue<Waiter>() };
  private lastServed: SlotUser = 'replay';

  constructor(private readonly max: number) {}

  /** True if a query is waiting for a slot. */
  get isContended(): boolean {
    return this.waiting.call.size + this.waiting.replay.size > 0;
  }

  /**
   * Runs `work` in a slot.
   * @throws HistoryError THROTTLEDOP if a call gets no slot in time, or the reason of `signal` if that is aborted during the wait.
   */
  async use<Result>(user: SlotUser, identity: string, signal: AbortSignal, work: () => Promise<Result>): Promise<Result> {
    await this.acquire(user, identity, signal);
    try {
      return await work();
    } finally {
      this.used[user] -= 1;
      this.serve();
    }
  }

  private acquire(user: SlotUser, identity: string, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const queue = this.waiting[user];
    if (user === 'call' && queue.size >= WAITING_CALLS_MAX) {
      const displaced = queue.excessOver(identity);
      if (displaced === undefined) throw this.refusal();
      displaced(this.refusal());
    }
    return new Promise((resolve, reject) => {
      const leave: Waiter = (error) => {
        queue.delete(leave);
        clearTimeout(timer);
        signal.removeEventListener('abort', onAbort);
        if (error === null) resolve();
        else reject(error);
      };
      const onAbort = (): void => leave(signal.reason as Error);
      const timer = user === 'call' ? setTimeout(() => leave(this.refusal()), CALL_WAIT_MS) : undefined;
      signal.addEventListener('abort', onAbort);
      queue.add(identity, leave);
      this.serve();
    });
  }

  /** Grants one slot, if one is free. */
  private serve(): void {
    const { used, waiting, max } = this;
    if (used.call + used.replay >= max) return;
    const mayReplay = waiting.replay.size > 0 && used.replay < Math.max(1, max - 1);
    const user = mayReplay && (waiting.call.size === 0 || this.lastServed === 'call') ? 'replay' : 'call';
    const waiter = waiting[user].shift();
    if (waiter === undefined) return;
    used[user] += 1;
    this.lastServed = user;
    waiter(null);
  }

  private refusal(): HistoryError {
    const message = `this replica is already running ${this.max} history queries: retry later, or increase --history-queries-max`;
    return new HistoryError(ErrorCode.THROTTLEDOP, message);
  }
}
