import { sleepAwareClock } from './sleep-aware-clock';

const HOUR_MS = 3_600_000;

function measure(change: { readonly sleepMs: number; readonly stepMs: number }, runMs: number, hasUptime: boolean): number {
  const time = { monotonicMs: 5, wallMs: 1e12, uptimeMs: 70_000 };
  const nowMs = sleepAwareClock({
    monotonicMs: () => time.monotonicMs,
    wallMs: () => time.wallMs,
    uptimeMs: () => {
      if (!hasUptime) throw new Error('access denied');
      return time.uptimeMs;
    },
    uptimeResolutionMs: 20,
  });
  const startMs = nowMs();
  time.monotonicMs += runMs;
  time.uptimeMs += runMs + change.sleepMs;
  time.wallMs += runMs + change.sleepMs + change.stepMs;
  return nowMs() - startMs;
}

test.each([
  ['counts sleep at the first reading', { sleepMs: 30_000, stepMs: 0 }, 1, true, 30_021],
  ['ignores a wall clock that is set forward', { sleepMs: 0, stepMs: HOUR_MS }, 1, true, 1],
  ['ignores a wall clock that is set back', { sleepMs: 0, stepMs: -HOUR_MS }, 1, true, 1],
  ['counts sleep although the wall clock is set back', { sleepMs: 30_000, stepMs: -HOUR_MS }, 1, true, 30_021],
  ['counts sleep that the wall clock hides exactly', { sleepMs: 30_000, stepMs: -30_000 }, 500, true, 30_520],
  ['counts a forward jump as sleep if there is no uptime', { sleepMs: 30_000, stepMs: 0 }, 1, false, 30_021],
  ['never runs backward if there is no uptime', { sleepMs: 0, stepMs: -HOUR_MS }, 1, false, 1],
])('%s', (_name, change, runMs, hasUptime, elapsedMs) => {
  expect(measure(change, runMs, hasUptime)).toBe(elapsedMs);
});
