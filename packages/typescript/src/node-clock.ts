import { uptime } from 'node:os';
import type { ClientClock, ClientRandom } from './session';
import { sleepAwareClock } from './sleep-aware-clock';

const settled = Promise.resolve();

/**
 * The session clock, backed by Node.js timers.
 * @internal
 */
export const nodeClock: ClientClock = {
  nowMs: sleepAwareClock({
    monotonicMs: () => performance.now(),
    wallMs: () => Date.now(),
    uptimeMs: () => uptime() * 1_000,
    uptimeResolutionMs: process.platform === 'linux' || process.platform === 'win32' ? 20 : 1_000,
  }),
  setTimer: (delayMs, fire) => setTimeout(fire, delayMs),
  clearTimer: (timer) => clearTimeout(timer as NodeJS.Timeout),
  defer: (fire) => {
    setImmediate(fire);
  },
  // Queue a nextTick callback from a microtask. Such a callback runs only after the microtask queue has drained, that is, after all pending
  // promise continuations.
  afterContinuations: (fire) => {
    void settled.then(() => process.nextTick(fire));
  },
};

/**
 * The session's random source, backed by `Math.random`.
 * @internal
 */
export const nodeRandom: ClientRandom = { next: () => Math.random() };

/** The maximum delay that `setTimeout` supports. With a longer delay, the timer fires immediately. */
export const TIMER_MS_MAX = 2 ** 31 - 1;
