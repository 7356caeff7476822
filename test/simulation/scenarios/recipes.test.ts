import { runSeeds, seedRange } from '../runner';
import type { RecipesRunStats } from './recipes-run';

test('recipes provide mutual exclusion, and caches never return to an older value', async () => {
  const summary = await runSeeds('recipes', seedRange(1, 2));
  expect(summary.violations).toEqual([]);
  expect(summary.outcomes.map(({ stats }) => (stats as RecipesRunStats).holds > 100)).toEqual([true, true]);
  expect(summary.missing()).toEqual([]);
}, 600_000);

test('detects clients that rely on their sessions for too long', async () => {
  const { violations } = await runSeeds('recipes', seedRange(1, 3), { planted: 'session-never-suspended', stopAtFirstViolation: true });
  expect(violations[0]?.message).toContain('hold the same resource at the same time');
}, 600_000);
