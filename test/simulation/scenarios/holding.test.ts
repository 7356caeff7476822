import { runSeeds, seedRange } from '../runner';
import type { HoldRunStats } from './hold-run';

const SEEDS = 10;

test('Hold provides mutual exclusion and increasing fencing tokens, and leaves no state behind', async () => {
  const { violations, outcomes } = await runSeeds('hold', seedRange(1, SEEDS));
  expect(violations).toEqual([]);
  const seen = outcomes.map(({ stats }) => stats as HoldRunStats);
  expect(seen).toHaveLength(SEEDS);
  expect(new Set(seen.map(({ kind }) => kind)).size).toBe(3);
  expect(seen.every(({ turns, steps }) => turns > 30 && steps > 300)).toBe(true);
  expect(seen.reduce((sum, { lost }) => sum + lost, 0)).toBeGreaterThan(0);
}, 300_000);

test('detects callers that use a lock beyond its validity', async () => {
  const { violations } = await runSeeds('hold', seedRange(1, SEEDS), { planted: 'validity-exceeded', stopAtFirstViolation: true });
  expect(violations[0]?.message).toMatch(/conflicting holders|is not greater than the previous token/);
}, 300_000);
