import { findFaults, runSeeds, seedRange } from '../runner';
import { PLANTED_HISTORY_FAULTS } from './history-faults';

const SEEDS = 8;
/** For each planted fault, the invariant that it violates, and a seed that finds it. If that seed no longer does, the next ones are tried. */
const FOUND_BY: Readonly<Record<string, readonly [RegExp, number]>> = {
  'history-not-synced': [/availability/, 34],
  'names-not-synced': [/purge|abandoned|availability/, 33],
  'acls-not-recorded': [/reference/, 2],
  'purge-keeps-files': [/purge|abandoned|retention/, 2],
  'nothing-expires': [/retention/, 1],
  'expires-early': [/availability/, 8],
  'time-in-last-gap': [/time/, 4],
  'recovery-keeps-time': [/abandoned/, 2],
  'recovery-keeps-history': [/abandoned/, 2],
};

test('under faults, every answer about the past equals the reference tree or is refused, and purged data is gone', async () => {
  const summary = await runSeeds('history', seedRange(1, SEEDS));
  expect(summary.violations).toEqual([]);
  expect(summary.missing()).toEqual([]);
}, 300_000);

test('the simulation finds every planted fault', async () => {
  const firstSeeds = Object.fromEntries(PLANTED_HISTORY_FAULTS.map((fault) => [fault, FOUND_BY[fault]?.[1] ?? 1]));
  const found = await findFaults('history', firstSeeds, 100);
  expect(Object.fromEntries(Object.entries(found).map(([fault, { invariant }]) => [fault, invariant]))).toEqual(
    Object.fromEntries(Object.entries(FOUND_BY).map(([fault, [invariant]]) => [fault, expect.stringMatching(invariant)])),
  );
}, 300_000);
