import { TimeSlices } from './time-slices';

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

function run(slices: TimeSlices, stepsMax: number) {
  const query = slices.join();
  const progress = { steps: 0 };
  void (async () => {
    for (; progress.steps < stepsMax; progress.steps += 1) {
      await new Promise((resolve) => setTimeout(resolve, 10));
      await query.pause();
    }
    query.leave();
  })();
  return progress;
}

test('a long query slows down while a short one runs, without stopping, and then continues', async () => {
  const slices = new TimeSlices();
  const long = run(slices, 400);
  await jest.advanceTimersByTimeAsync(2_500);
  const before = long.steps;
  const short = run(slices, 50);
  await jest.advanceTimersByTimeAsync(500);
  expect(short.steps).toBeGreaterThan(40);
  expect(long.steps - before).toBeGreaterThanOrEqual(2);
  expect(long.steps - before).toBeLessThanOrEqual(3);
  await jest.advanceTimersByTimeAsync(2_500);
  expect(long.steps).toBe(400);
});

test('a query whose client has stalled does not slow the others down', async () => {
  const slices = new TimeSlices();
  slices.join();
  const other = run(slices, 50);
  await jest.advanceTimersByTimeAsync(700);
  expect(other.steps).toBe(50);
});
