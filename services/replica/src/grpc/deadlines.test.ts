import { Deadlines, parseGrpcTimeout, type Expiring } from './deadlines';

test.each([
  ['1H', 3_600_000],
  ['2M', 120_000],
  ['3S', 3_000],
  ['4m', 4],
  ['5u', 0.005],
  ['99999999n', 99.999999],
  ['0S', 0],
  ['123456789m', null],
  ['S', null],
  ['-1S', null],
  ['1.5S', null],
  ['1s', null],
  ['', null],
])('parses the timeout %s', (text, ms) => {
  if (ms === null) expect(parseGrpcTimeout(text)).toBeNull();
  else expect(parseGrpcTimeout(text)).toBeCloseTo(ms, 9);
});

describe('deadlines', () => {
  class Timed implements Expiring {
    isOver = false;
    expiredMs = 0;
    readonly deadlineMs: number;
    constructor(timeoutMs: number) {
      this.deadlineMs = performance.now() + timeoutMs;
    }
    expire(): void {
      this.expiredMs = performance.now();
      this.isOver = true;
    }
  }

  beforeEach(() => jest.useFakeTimers({ now: 0 }));
  afterEach(() => jest.useRealTimers());

  test.each([1, 49, 50, 130, 999, 1_000, 1_001, 60_000, 3_600_000])('a %d ms deadline expires at most one tick late', (timeoutMs) => {
    const deadlines = new Deadlines();
    jest.advanceTimersByTime(17);
    const call = new Timed(timeoutMs);
    deadlines.add(call);
    jest.advanceTimersByTime(timeoutMs + 150);
    expect(call.expiredMs).toBeGreaterThanOrEqual(call.deadlineMs);
    expect(call.expiredMs).toBeLessThanOrEqual(call.deadlineMs + 100);
    expect(jest.getTimerCount()).toBe(0);
  });

  test('releasing a call does not affect a later call in the same slot', () => {
    const deadlines = new Deadlines();
    const [released, early, late] = [new Timed(10), new Timed(60_000), new Timed(70)];
    const slot = deadlines.add(early);
    deadlines.release(released, deadlines.add(released));
    jest.advanceTimersByTime(60);
    expect(deadlines.add(late)).toBe(slot);
    deadlines.release(early, slot);
    jest.advanceTimersByTime(100);
    expect([released.isOver, late.isOver]).toEqual([false, true]);
  });

  test('a finished call is not expired and is released within a second', () => {
    const deadlines = new Deadlines();
    const [quick, slow] = [new Timed(60_000), new Timed(60_000)];
    deadlines.add(quick);
    quick.isOver = true;
    deadlines.add(slow);
    jest.advanceTimersByTime(10_000);
    slow.isOver = true;
    jest.advanceTimersByTime(1_100);
    expect(jest.getTimerCount()).toBe(0);
    expect([quick.expiredMs, slow.expiredMs]).toEqual([0, 0]);
  });
});
