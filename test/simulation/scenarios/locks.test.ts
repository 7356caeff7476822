import { runSeeds, seedRange } from '../runner';
import type { LockRunStats } from './lock-run';

test('P12 Hold and the recipes keep their guarantees under faults and evictions, and leave no state behind', async () => {
  const summary = await runSeeds('lock', seedRange(1, 8));
  expect(summary.violations).toEqual([]);
  expect(summary.missing()).toEqual([]);
  const seen = summary.outcomes.map(({ stats }) => stats as LockRunStats);
  expect(new Set(seen.map(({ kinds }) => kinds)).size).toBe(3);
  // A seed whose faults keep hitting the holder has few turns.
  const turns = seen.map(({ holdTurns, recipeTurns }) => holdTurns + recipeTurns);
  expect(Math.min(...turns)).toBeGreaterThan(20);
  expect(turns.reduce((sum, each) => sum + each)).toBeGreaterThan(40 * turns.length);
  expect(seen.filter(({ recipeHolds = 0 }) => recipeHolds > 100)).toHaveLength(2);
}, 600_000);

test.each([
  // The step that this fault skips verifies both the lock node and the permission.
  ['deleted-lock-renewed', 5, /got HELD after (its lock node was deleted|its access was revoked)/],
  ['validity-exceeded', 5, /hold the lock at the same time|is not greater than the previous token|still holds a deleted lock node/],
  ['session-never-suspended', 1, /hold the lock at the same time/],
])(
  'detects the planted fault %s',
  async (planted, from, message) => {
    const { violations } = await runSeeds('lock', seedRange(from, 20), { planted, stopAtFirstViolation: true });
    expect(violations[0]?.message).toMatch(message);
  },
  600_000,
);
