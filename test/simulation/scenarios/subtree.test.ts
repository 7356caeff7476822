import { findFaults, runSeeds, seedRange } from '../runner';
import { SUBTREE_FAULTS, type SubtreeFault } from './subtree-faults';

/** The first seed that finds each fault. If a change moves it, the search continues from there. */
const FIRST_SEEDS: Record<SubtreeFault, number> = {
  'copy-not-checked': 9,
  'acl-change-ignored': 235,
  'preview-ignored': 21,
  'recreation-ignored': 163,
  'temporary-acl-unreadable': 861,
  'counter-not-set': 27,
};

test('copies, moves and restores keep their promises despite crashes, late writes and other clients', async () => {
  const summary = await runSeeds('subtree', seedRange(1, 120));
  expect(summary.violations).toEqual([]);
  expect(summary.missing()).toEqual([]);
}, 120_000);

test('each planted fault is found, by a seed that passes without it', async () => {
  const found = await findFaults('subtree', FIRST_SEEDS, 5_000);
  expect(found).toMatchObject(Object.fromEntries(Object.entries(SUBTREE_FAULTS).map(([fault, invariant]) => [fault, { invariant }])));
  const seeds = Object.values(found).map(({ seed }) => seed);
  expect((await runSeeds('subtree', seeds)).violations).toEqual([]);
}, 300_000);
