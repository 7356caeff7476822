import { linePath, scaleMax } from './chart-path';

test.each([
  [[0, null], 1],
  [[3, 1], 5],
  [[0.2], 0.2],
  [[1_001], 2_000],
  [[10], 10],
])('the axis maximum for %j is %d', (values, max) => {
  expect(scaleMax(values)).toBeCloseTo(max, 9);
});

test('a chart line ends at the right edge and has a gap where samples are missing', () => {
  const points = [
    { atMs: 0, value: 0 },
    { atMs: 2_000, value: 10 },
    { atMs: 4_000, value: null },
    { atMs: 60_000, value: 5 },
  ];
  expect(linePath(points, 10, 60_000, 60_000)).toBe('M0 60L10 0M300 30');
});
