import type { DeliveryOrder } from './delivery-order';
import { guard } from './listener-errors';
import type { ClientClock } from './ports';
import type { PersistentTarget, SessionWatchEvent } from './watch-registry';

/**
 * A persistent watch's listener that receives all events of one zxid together, and without the `text` and `json` accessors.
 * @internal
 */
export class TransactionListener {
  constructor(
    readonly onTransaction: (events: readonly SessionWatchEvent[]) => void,
    /** While this returns false, `onTransaction` must not call the application, so later items need not wait for continuations. */
    readonly isObserved: () => boolean,
  ) {}
}

interface OpenTransaction {
  readonly target: PersistentTarget;
  readonly zxid: number;
  readonly events: SessionWatchEvent[];
}

/** Collects events for each TransactionListener until their zxid is complete. A zxid can span several frames, and even connections. */
export class OpenTransactions {
  private readonly byListener = new Map<TransactionListener, OpenTransaction>();

  constructor(
    private readonly clock: ClientClock,
    private readonly order: DeliveryOrder,
  ) {}

  get isEmpty(): boolean {
    return this.byListener.size === 0;
  }

  add(listener: TransactionListener, target: PersistentTarget, event: SessionWatchEvent): void {
    const open = this.byListener.get(listener);
    if (open?.zxid === event.zxid) {
      open.events.push(event);
      return;
    }
    if (open !== undefined) this.complete(listener, open);
    this.byListener.set(listener, { target, zxid: event.zxid, events: [event] });
  }

  completeUpTo(zxid: number): void {
    for (const [listener, open] of this.byListener) if (open.zxid <= zxid) this.complete(listener, open);
  }

  private complete(listener: TransactionListener, { target, zxid, events }: OpenTransaction): void {
    this.byListener.delete(listener);
    // A watch that was lost in the meantime may lack some of the events.
    if (!target.listeners.has(target.listener)) return;
    if (listener.isObserved()) this.order.markDelivered(zxid, false);
    guard(this.clock, () => listener.onTransaction(events));
  }
}
