import type { SessionStarted } from '@grove/wire';
import type { PendingRequest } from './pending-requests';
import type { PersistentTarget, SessionWatchEvent, WatchListener } from './watch-registry';

export interface DelayedEvent {
  readonly event: SessionWatchEvent;
  /** The event precedes every response at or after this zxid. A one-shot event has no data, and is due at once. */
  readonly dueZxid: number;
  readonly oneShot: WatchListener[];
  readonly targets: readonly PersistentTarget[];
}

/**
 * The client's part in keeping a resent read from showing a later write (P2). The replica answers such a read as of its original position,
 * but only after it has replayed the missed watch events. Events for persistent watches are therefore delayed, so that the application
 * receives events and responses in zxid order (P4, P6).
 */
export class OvertakenReads {
  /** The last outstanding read that may be answered as of an earlier zxid. */
  private last: PendingRequest | null = null;
  private started: SessionStarted | null = null;
  /** The delayed events from `head` on, in the order of `dueZxid`. */
  private events: DelayedEvent[] = [];
  private head = 0;

  /** Marks each outstanding read with the next write that has been sent. */
  onStarted(outstanding: readonly PendingRequest[], started: SessionStarted): void {
    this.started = started;
    this.last = null;
    let nextWrite = 0;
    for (const request of outstanding.toReversed()) {
      if (request.isWrite) nextWrite = request.sequence || nextWrite;
      // An unordered read needs its position only to keep a later ordered read from returning an older state.
      else request.nextWriteSequence = request.isOrdered || this.last !== null ? nextWrite : 0;
      if (this.last === null && this.isOvertaken(request) && !request.isWithdrawn()) this.last = request;
    }
  }

  /** True if new events must be passed to `delay`. */
  get delaysEvents(): boolean {
    return this.last !== null || this.head < this.events.length;
  }

  /** The zxid of the first delayed event, or Infinity if there is none. */
  get delayedZxid(): number {
    return this.events[this.head]?.event.zxid ?? Infinity;
  }

  /** Must be called for every response. */
  onAnswered(request: PendingRequest): void {
    // `last` may have been withdrawn, but the write after it never is.
    if (request === this.last || request.sequence >= (this.last?.nextWriteSequence ?? Infinity)) this.last = null;
  }

  delay(delayed: DelayedEvent): void {
    let at = this.events.length;
    while (at > this.head && (this.events[at - 1]?.dueZxid ?? 0) > delayed.dueZxid) at -= 1;
    this.events.splice(at, 0, delayed);
  }

  /** Returns the next event that is due before a response at `zxid`. */
  nextEvent(zxid: number): DelayedEvent | undefined {
    const next = this.events[this.head];
    return next !== undefined && (this.last === null || next.dueZxid <= zxid) ? next : undefined;
  }

  /** Removes the event that `nextEvent` has returned. */
  shiftEvent(): void {
    this.head += 1;
    if (this.head < this.events.length) return;
    this.events = [];
    this.head = 0;
  }

  private isOvertaken({ nextWriteSequence }: PendingRequest): boolean {
    const { started } = this;
    // Only an attach through the log stops the writes of earlier connections. A replica without a leader may still apply them.
    return nextWriteSequence !== 0 && started !== null && (started.readOnly || nextWriteSequence <= started.lastSequence);
  }
}
