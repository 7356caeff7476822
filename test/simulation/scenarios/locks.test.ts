import { runSeeds, seedRange } from '../runner';

test('P12 Hold callers and recipe clients never hold the lock together, despite evictions, revocations and membership changes', async () => {
  const summary = await runSeeds('lock', seedRange(1, 4));
  expect(summary.violations).toEqual([]);
  expect(summary.missing()).toEqual([]);
}, 120_000);

test('detects a renewal that ignores a deleted lock node', async () => {
  const { violations } = await runSeeds('lock', seedRange(9, 4), { planted: 'deleted-lock-renewed' });
  expect(violations.map(({ message }) => message)).toContainEqual(expect.stringContaining('got HELD after its lock node was deleted'));
}, 120_000);
