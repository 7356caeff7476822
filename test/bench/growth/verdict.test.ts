import { growthOf, type Sample } from './verdict';

const runs = (units: number, ...totals: number[]): Sample[] => totals.map((total) => ({ total, units, resolution: 2 }));

test.each([
  ['a linear cost does not grow', true, runs(2, 12), runs(100, 110), runs(1_000, 1_010), 1],
  ['a fixed cost does not hide a quadratic one', true, runs(0, 300), runs(100, 400), runs(1_000, 10_300), 10],
  ['the start of a command does not hide a scan', false, runs(1, 300), runs(1, 400), runs(1, 1_300), 10],
  ['noise in the start of a command is not growth', false, runs(1, 290), runs(1, 291), runs(1, 320), 0.5],
  ['a count below the resolution is not growth', false, [], runs(100, 0), runs(100, 1), 0.5],
  ['a disturbed run neither causes nor hides growth', false, [], runs(100, 90, 10), runs(100, 30, 500), 3],
])('%s', (_, isPerItem, fixed, usual, large, growth) => {
  expect(growthOf({ fixed, usual, large }, isPerItem).growth).toBeCloseTo(growth);
});
