import type { Context } from '../context';

/** Maximum attach entries that one replica has forwarded but not applied. */
const ATTACHES_IN_FLIGHT_MAX = 1_000;
/**
 * Maximum attaches admitted per tick. An admitted client restores its watches next. That must take only part of a tick's time for reading
 * sockets, or pings would queue up behind it, and connected clients would reconnect too. The ticks of an idle replica are short.
 */
const ATTACHES_PER_TICK = 24;

/** An attach whose client has presented the session's secret. */
export interface QueuedAttach {
  /** Forwards the entry. `AttachQueue.onSettled` must be called after the entry is applied or skipped. Null if the attach was cancelled. */
  forward: (() => void) | null;
}

/**
 * Admits the attaches of a mass reconnect at the rate at which the cluster applies them. A client gives up an attempt after a few seconds.
 * With an unbounded backlog in the log, every attach would be applied after its client had left, and no session would ever return. For the
 * same reason, the newest attach is admitted first.
 */
export class AttachQueue {
  private waiting: QueuedAttach[] = [];
  private cancelled = 0;
  private inFlight = 0;
  private wasBacklogged = false;
  private isScheduled = false;

  constructor(private readonly context: Context) {}

  get isBusy(): boolean {
    return this.inFlight > 0 || this.waiting.length > 0;
  }

  /** Returns true if, at any time since the last call, more attaches were waiting than a tick can admit. */
  takeWasBacklogged(): boolean {
    const { wasBacklogged } = this;
    this.wasBacklogged = this.isBacklogged;
    return wasBacklogged;
  }

  private get isBacklogged(): boolean {
    return this.waiting.length - this.cancelled > ATTACHES_PER_TICK;
  }

  add(forward: () => void): QueuedAttach {
    const attach = { forward };
    this.waiting.push(attach);
    this.wasBacklogged ||= this.isBacklogged;
    this.schedule();
    return attach;
  }

  /** Has no effect if the attach was already forwarded. */
  cancel(attach: QueuedAttach): void {
    if (attach.forward === null) return;
    attach.forward = null;
    this.cancelled += 1;
    if (2 * this.cancelled <= this.waiting.length) return;
    this.waiting = this.waiting.filter(({ forward }) => forward !== null);
    this.cancelled = 0;
  }

  onSettled(): void {
    this.inFlight -= 1;
    this.schedule();
  }

  private schedule(): void {
    if (this.isScheduled || this.waiting.length === 0 || this.inFlight >= ATTACHES_IN_FLIGHT_MAX) return;
    this.isScheduled = true;
    this.context.defer(() => this.admit());
  }

  private admit(): void {
    this.isScheduled = false;
    const inFlightMax = Math.min(this.inFlight + ATTACHES_PER_TICK, ATTACHES_IN_FLIGHT_MAX);
    while (this.inFlight < inFlightMax) {
      const attach = this.waiting.pop();
      if (attach === undefined) return;
      const { forward } = attach;
      attach.forward = null;
      if (forward === null) this.cancelled -= 1;
      else {
        this.inFlight += 1;
        forward();
      }
    }
    this.schedule();
  }
}
