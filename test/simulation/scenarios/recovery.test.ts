import { runSeeds, seedRange } from '../runner';
import type { RecoveryRunStats } from './recovery-run';

const SEEDS = 6;

test('a cluster recovers from one of three data directories and rejects replicas that return with old data', async () => {
  const { violations, outcomes } = await runSeeds('recovery', seedRange(1, SEEDS));
  expect(violations).toEqual([]);
  const seen = outcomes.map(({ stats }) => stats as RecoveryRunStats);
  expect(seen).toHaveLength(SEEDS);
  // Check that every recovery scenario occurred in at least one seed.
  expect(seen.filter(({ missing }) => missing === 0).length).toBeGreaterThan(0);
  expect(seen.filter(({ missing }) => missing > 0).length).toBeGreaterThan(0);
  expect(seen.every(({ acknowledged, acknowledgedAfter }) => acknowledged > 50 && acknowledgedAfter > 50)).toBe(true);
  expect(seen.every(({ turnedAway, recoveries }) => turnedAway === 2 * recoveries)).toBe(true);
  expect(seen.filter(({ recoveries }) => recoveries === 2).length).toBeGreaterThan(0);
}, 300_000);
