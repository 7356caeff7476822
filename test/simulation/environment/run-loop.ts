import { setImmediate } from 'node:timers/promises';
import type { SeededRandom } from '@grove/test-kit';
import { Trace } from '../trace';
import { ViolationError, type Report, type Violation } from '../violation';
import { EventQueue, Phase, type EventOwner } from './event-queue';

const DEFAULTS = {
  /** Time limit of `until`. */
  waitMsMax: 30_000,
  /** Interval at which `until` checks its condition. */
  pollMs: 20,
  /** A promise that the engine resolves is continued within this time, like a message to another process. */
  settleEveryMs: 5,
  continuesAfterViolation: false,
};

/**
 * The simulated time, trace and violations of one run. It also runs asynchronous code, which may wait only for promises that simulated
 * events resolve.
 */
export class RunLoop {
  readonly queue = new EventQueue();
  readonly trace: Trace;
  readonly violations: Violation[] = [];
  /** Returns the state that is appended to the message of a violation. */
  describeState = (): string => '';
  /** True while an event runs, and false while promises are continued. */
  isInEvent = false;
  private readonly options: typeof DEFAULTS;
  private settleDueMs = 0;

  constructor(isTraced: boolean, options: Partial<typeof DEFAULTS> = {}) {
    this.trace = new Trace(isTraced, () => this.nowMs);
    this.options = { ...DEFAULTS, ...options };
  }

  get nowMs(): number {
    return this.queue.nowMs;
  }

  readonly report: Report = (invariant, message) => {
    this.violations.push({ invariant, message: `${message} [${this.describeState()}]`, atMs: this.nowMs });
    this.trace.add('VIOLATED', `${invariant}: ${message}`);
  };

  /** Runs the events up to `untilMs`, without continuing promises. */
  advanceTo(untilMs: number): void {
    while (this.queue.step(untilMs));
    this.queue.nowMs = untilMs;
  }

  /** Makes `run` continue the resolved promises right after the current event. */
  settleSoon(): void {
    this.settleDueMs = 0;
  }

  /** Runs `action` as an event, and then continues the promises that it has resolved. */
  after(delayMs: number, owner: EventOwner | null, action: () => void): void {
    this.queue.after(delayMs, owner, Phase.io, () => {
      this.settleSoon();
      action();
    });
  }

  /** Never resolves if the owner exits first. */
  pause(delayMs: number, owner: EventOwner | null = null): Promise<void> {
    return new Promise((resolve) => this.after(delayMs, owner, resolve));
  }

  async until(description: string, isSo: () => boolean): Promise<void> {
    for (const untilMs = this.nowMs + this.options.waitMsMax; !isSo(); await this.pause(this.options.pollMs))
      if (this.nowMs >= untilMs) throw new ViolationError('liveness', `timed out waiting until ${description}`);
  }

  /** Awaits `work` with the time limit of `until`. */
  async within<T>(description: string, work: Promise<T>): Promise<T> {
    let isSettled = false;
    void Promise.allSettled([work]).then(() => (isSettled = true));
    await this.until(description, () => isSettled);
    return work;
  }

  /** Awaits `action` at random intervals with a mean of `everyMs`, for as long as `isActive` returns true. */
  async repeat(random: SeededRandom, everyMs: number, isActive: () => boolean, action: () => unknown): Promise<void> {
    for (await this.pause(random.exponential(everyMs)); isActive(); await this.pause(random.exponential(everyMs))) await action();
  }

  /** Runs events until `work` has settled, and returns its result. Calls `check` whenever promises have been continued. */
  async run<T>(work: Promise<T>, check?: () => void): Promise<T> {
    const state = { isDone: false };
    void work
      .catch((error: unknown) => error instanceof ViolationError && this.report(error.invariant, error.message))
      .then(() => (state.isDone = true));
    for (;;) {
      await setImmediate();
      check?.();
      const [first] = this.violations;
      if (first !== undefined && !this.options.continuesAfterViolation)
        throw new ViolationError(first.invariant, `at ${first.atMs} ms: ${first.message}`);
      if (state.isDone) return work;
      this.settleDueMs = this.nowMs + this.options.settleEveryMs;
      this.isInEvent = true;
      do {
        if (!this.queue.step(Infinity)) throw new Error('the run waits for something that is not simulated');
      } while (this.nowMs < this.settleDueMs);
      this.isInEvent = false;
    }
  }
}
