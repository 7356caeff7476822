import type * as Lag from './event-loop-lag';

jest.mock('node:perf_hooks', () => ({
  ...jest.requireActual<object>('node:perf_hooks'),
  performance: {
    now: () => Date.now() + mockLoop.stalledMs,
    get nodeTiming() {
      return { idleTime: Date.now() };
    },
  },
}));
const { EventLoopLagMonitor } = jest.requireActual<typeof Lag>('./event-loop-lag');

const mockLoop = { stalledMs: 0 };
afterEach(() => jest.useRealTimers());

test('samples four times per second while idle, and every 20 ms after a stall, which it reports', () => {
  jest.useFakeTimers();
  const monitor = new EventLoopLagMonitor();
  const timers = jest.spyOn(globalThis, 'setTimeout');
  const samplesIn = (ms: number) => {
    timers.mockClear();
    jest.advanceTimersByTime(ms);
    return timers.mock.calls.length;
  };
  samplesIn(5_000);
  expect(samplesIn(1_000)).toBe(4);
  mockLoop.stalledMs = 300;
  samplesIn(250);
  expect(samplesIn(500)).toBe(25);
  expect(monitor.read().max).toBeCloseTo(0.3);
  monitor.stop();
  timers.mockRestore();
});
