import { trendOf, type Sample } from './trend';

const MIB = 1024 * 1024;

/** Returns 30 minutes of samples, one every five seconds. */
function run(valueAt: (seconds: number, n: number) => number): Sample[] {
  return Array.from({ length: 360 }, (_, n) => ({ atSeconds: n * 5, value: valueAt(n * 5, n) }));
}

/** Returns deterministic noise between −1 and 1. */
function noise(n: number): number {
  return (((Math.imul(n + 1, 0x9e3779b1) >>> 0) % 2001) - 1000) / 1000;
}

test('S48 noisy usage that levels off in the first half is not reported as growth', () => {
  const resident = run((seconds, n) => (Math.min(seconds, 600) / 600) * 200 * MIB + 10 * MIB * noise(n));
  expect(trendOf(resident, false, 4 * MIB)).toMatchObject({ grows: false });
});

test('S48 detects a small leak under a large garbage collection sawtooth', () => {
  // Every third sample is taken right after a garbage collection. The other samples include uncollected garbage.
  const garbage = (n: number): number => (n % 3 === 0 ? 0 : 80 * MIB * (1 + noise(n)));
  const heap = run((seconds, n) => 80 * MIB + garbage(n) + (seconds / 1800) * 20 * MIB);
  const { grows, growth } = trendOf(heap, true, 4 * MIB);
  expect(grows).toBe(true);
  expect(growth / MIB).toBeCloseTo(10, 0);
  expect(trendOf(heap, false, 4 * MIB).grows).toBe(false);
});

test('S48 negligible or statistically insignificant growth is not reported', () => {
  expect(
    trendOf(
      run((seconds) => 200 * MIB + (seconds / 1800) * MIB),
      false,
      4 * MIB,
    ).grows,
  ).toBe(false);
  expect(
    trendOf(
      run((_, n) => 100 * MIB + 90 * MIB * noise(Math.floor(n / 9))),
      false,
      4 * MIB,
    ).grows,
  ).toBe(false);
});

test('S48 a step up in the second half counts as growth', () => {
  expect(
    trendOf(
      run((seconds) => (seconds < 1300 ? 200 : 260) * MIB),
      false,
      4 * MIB,
    ).grows,
  ).toBe(true);
});

test('throws if there are too few samples', () => {
  expect(() => trendOf(run(() => 1).slice(0, 6), false, 0)).toThrow(RangeError);
});
