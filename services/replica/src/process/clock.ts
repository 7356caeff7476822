import { performance } from 'node:perf_hooks';
import type { Clock, TimerHandle } from '@grove/engine';

/** A Clock backed by the system clock and Node.js timers. */
export class SystemClock implements Clock {
  nowMs(): number {
    return performance.now();
  }

  wallMs(): number {
    return Date.now();
  }

  setTimer(delayMs: number, fire: () => void): TimerHandle {
    // Node.js rounds down, so the timer would fire before the deadline and have to be set again.
    return setTimeout(fire, Math.ceil(delayMs));
  }

  clearTimer(timer: TimerHandle): void {
    clearTimeout(timer as NodeJS.Timeout);
  }

  defer(fire: () => void): void {
    setImmediate(fire);
  }
}
