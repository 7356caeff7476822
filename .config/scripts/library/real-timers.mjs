/**
 * The timers and clocks of the process, even if a test has installed fake ones. esbuild substitutes these exports for the globals of the
 * same names in the npm packages' entry points: a session runs in real time, because the cluster does.
 */
import { runInThisContext } from 'node:vm';

/** Jest runs tests in a separate context, and fakes only the globals of that context. */
const main = runInThisContext('globalThis');

/** Vitest and Sinon fake the main context. Each fake refers to its clock, which keeps the original. */
const original = (owner, name) => owner[name].clock?.[`_${name}`] ?? owner[name];

const setTimeout = original(main, 'setTimeout');
const clearTimeout = original(main, 'clearTimeout');
const setInterval = original(main, 'setInterval');
const clearInterval = original(main, 'clearInterval');
const setImmediate = original(main, 'setImmediate');
const clearImmediate = original(main, 'clearImmediate');
const queueMicrotask = original(main, 'queueMicrotask');
const Date = original(main, 'Date');
const nextTick = original(main.process, 'nextTick');
const hrtime = original(main.process, 'hrtime');

function monotonicMs() {
  const time = hrtime();
  return time[0] * 1e3 + time[1] / 1e6;
}

/** Even the real `performance.now` can follow a fake `process.hrtime`. */
const originMs = monotonicMs() - main.process.uptime() * 1e3;
const performance = { now: () => monotonicMs() - originMs };

export { setTimeout, clearTimeout, setInterval, clearInterval, setImmediate, clearImmediate, queueMicrotask, Date, performance };
export { nextTick as 'process.nextTick' };
