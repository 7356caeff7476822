import { findFaults, runSeeds, seedRange } from '../runner';
import { BACKUP_FAULTS } from './backup-planted';

test('a continuous backup answers correctly, expires its data, and repeats no name or token across recoveries', async () => {
  const summary = await runSeeds('backup', seedRange(1, 8));
  expect(summary.violations).toEqual([]);
  expect(summary.missing()).toEqual([]);
}, 120_000);

test('each planted fault is found', async () => {
  const faults = Object.entries(BACKUP_FAULTS);
  const found = await findFaults('backup', Object.fromEntries(faults.map(([name, { seed }]) => [name, seed])), 300);
  expect(found).toMatchObject(Object.fromEntries(faults.map(([name, { violates }]) => [name, { invariant: violates }])));
}, 600_000);
