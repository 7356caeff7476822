/** Order of events at the same instant. As in Node's event loop, timers run first, then socket and disk I/O, then setImmediate. */
export const Phase = { timer: 0, io: 1, check: 2 } as const;
export type PhaseNumber = (typeof Phase)[keyof typeof Phase];

/** The process that an event belongs to. A process's events are dropped after the process exits, and are deferred while it is paused. */
export interface EventOwner {
  readonly alive: boolean;
  /** Simulated time, in milliseconds, until which the event loop is paused. */
  readonly pausedUntilMs: number;
  /** Runs one event. The process may crash partway through it. */
  run(action: () => void): void;
}

export interface SimulatedEvent {
  atMs: number;
  /** The original due time, before any pause deferred the event. */
  readonly dueMs: number;
  readonly phase: PhaseNumber;
  readonly sequence: number;
  readonly owner: EventOwner | null;
  readonly action: () => void;
  cancelled: boolean;
}

export function isSimulatedEvent(timer: unknown): timer is SimulatedEvent {
  return typeof timer === 'object' && timer !== null && 'cancelled' in timer;
}

/**
 * All event times are rounded up to a multiple of this many milliseconds, so that events coincide and form batches as in a busy process.
 */
const TICK_MS = 0.25;

/** A run fails as livelocked if more events than this occur at one instant. */
const EVENTS_PER_INSTANT_MAX = 100_000;

/** The single event queue of a run, ordered by time, then phase, then scheduling order. */
export class EventQueue {
  private readonly heap: SimulatedEvent[] = [];
  private nextSequence = 0;
  private eventsThisInstant = 0;
  nowMs = 0;
  eventsRun = 0;

  get size(): number {
    return this.heap.length;
  }

  after(delayMs: number, owner: EventOwner | null, phase: PhaseNumber, action: () => void): SimulatedEvent {
    return this.at(this.nowMs + Math.max(0, delayMs), owner, phase, action);
  }

  at(atMs: number, owner: EventOwner | null, phase: PhaseNumber, action: () => void): SimulatedEvent {
    const dueMs = Math.max(this.nowMs, Math.ceil(atMs / TICK_MS) * TICK_MS);
    const event: SimulatedEvent = {
      atMs: dueMs,
      dueMs,
      phase,
      sequence: this.nextSequence++,
      owner,
      action,
      cancelled: false,
    };
    this.push(event);
    return event;
  }

  /** Runs the next event. Returns false if no event is due by `untilMs`. */
  step(untilMs: number): boolean {
    for (;;) {
      const event = this.heap[0];
      if (event === undefined || event.atMs > untilMs) return false;
      this.pop();
      const { owner } = event;
      if (event.cancelled || (owner !== null && !owner.alive)) continue;
      if (owner !== null && owner.pausedUntilMs > event.atMs) {
        // Keep the event's phase and original due time. When the pause ends, overdue timers then run first, followed by I/O events, as in
        // Node.
        event.atMs = owner.pausedUntilMs;
        this.push(event);
        continue;
      }
      if (event.atMs > this.nowMs) {
        this.nowMs = event.atMs;
        this.eventsThisInstant = 0;
      }
      if (++this.eventsThisInstant > EVENTS_PER_INSTANT_MAX) throw new Error(`livelock: simulated time is stuck at ${this.nowMs} ms`);
      this.eventsRun++;
      if (owner === null) event.action();
      else owner.run(event.action);
      return true;
    }
  }

  private push(event: SimulatedEvent): void {
    const { heap } = this;
    let index = heap.length;
    heap.push(event);
    while (index > 0) {
      const parentIndex = (index - 1) >> 1;
      const parent = heap[parentIndex];
      if (parent === undefined || !isBefore(event, parent)) break;
      heap[index] = parent;
      index = parentIndex;
    }
    heap[index] = event;
  }

  private pop(): void {
    const { heap } = this;
    const last = heap.pop();
    const length = heap.length;
    if (last === undefined || length === 0) return;
    let index = 0;
    for (;;) {
      let childIndex = 2 * index + 1;
      let child = heap[childIndex];
      if (child === undefined) break;
      const right = heap[childIndex + 1];
      if (right !== undefined && isBefore(right, child)) {
        child = right;
        childIndex++;
      }
      if (!isBefore(child, last)) break;
      heap[index] = child;
      index = childIndex;
    }
    heap[index] = last;
  }
}

function isBefore(a: SimulatedEvent, b: SimulatedEvent): boolean {
  if (a.atMs !== b.atMs) return a.atMs < b.atMs;
  if (a.phase !== b.phase) return a.phase < b.phase;
  if (a.dueMs !== b.dueMs) return a.dueMs < b.dueMs;
  return a.sequence < b.sequence;
}
