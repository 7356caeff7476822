import { clearTimeout, setTimeout } from 'node:timers';
import type { TimerHandle } from '@grove/engine';
import { SystemClock } from '../process/clock';

/**
 * A clock for tests with real sockets, which runs short timers in real time and holds back long ones. A timeout therefore cannot overtake
 * slow I/O, and an event that occurs cannot have waited for a long timer. Jest's fake timers do not affect this clock.
 */
export class HoldingClock extends SystemClock {
  /** Timers with at least this delay do not fire until the value is raised. The default holds the dial and Identify timeouts. */
  holdFromMs = 1_000;

  /** Constant, so that a delay that is computed from a deadline does not shrink below `holdFromMs`. */
  override nowMs(): number {
    return 0;
  }

  override setTimer(delayMs: number, fire: () => void): TimerHandle {
    const timer = setTimeout(() => {
      if (delayMs < this.holdFromMs) fire();
      else timer.refresh().unref();
    }, delayMs);
    return timer;
  }

  override clearTimer(timer: TimerHandle): void {
    clearTimeout(timer as NodeJS.Timeout);
  }
}
