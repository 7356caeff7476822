import { setImmediate } from 'node:timers/promises';
import { EventQueue, Phase, type EventOwner } from '../environment/event-queue';

/** A promise that the engine resolves is continued within this time, like a message to another process. */
const SETTLE_EVERY_MS = 5;

/** Runs asynchronous code in simulated time. That code may wait only for promises that simulated events resolve. */
export class AsyncLoop {
  readonly queue = new EventQueue();
  /** True while an event runs, and false while promises are continued. */
  isInEvent = false;
  private settleDueMs = 0;

  get nowMs(): number {
    return this.queue.nowMs;
  }

  /** Runs `action` as an event, and then continues the promises that it has resolved. */
  after(delayMs: number, owner: EventOwner | null, action: () => void): void {
    this.queue.after(delayMs, owner, Phase.io, () => {
      this.settleDueMs = 0;
      action();
    });
  }

  /** Never resolves if the owner exits first. */
  pause(delayMs: number, owner: EventOwner | null = null): Promise<void> {
    return new Promise((resolve) => this.after(delayMs, owner, resolve));
  }

  /** Runs events until `work` has settled, and returns its result. */
  async run<T>(work: Promise<T>): Promise<T> {
    const state = { isDone: false };
    void Promise.allSettled([work]).then(() => (state.isDone = true));
    for (;;) {
      await setImmediate();
      if (state.isDone) return work;
      this.settleDueMs = this.nowMs + SETTLE_EVERY_MS;
      this.isInEvent = true;
      do {
        if (!this.queue.step(Infinity)) throw new Error('the run waits for something that is not simulated');
      } while (this.nowMs < this.settleDueMs);
      this.isInEvent = false;
    }
  }
}
