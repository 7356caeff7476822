import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { RecoveryRunStats } from './recovery-run';

const SEEDS = 6;

/** The simulation runs in a separate process, which is several times faster than running it in Jest's sandbox. */
test('a cluster recovers from one of three data directories and rejects replicas that return with old data', () => {
  const program = join(__dirname, '..', '..', 'dist', 'simulation', 'scenarios', 'recoveries.js');
  const lines = execFileSync(process.execPath, [program, '1', String(SEEDS)], { encoding: 'utf8' })
    .trimEnd()
    .split('\n');
  const seen = lines.map((line) => JSON.parse(line) as RecoveryRunStats);
  expect(seen).toHaveLength(SEEDS);
  // Check that every recovery scenario occurred in at least one seed.
  expect(seen.filter(({ missing }) => missing === 0).length).toBeGreaterThan(0);
  expect(seen.filter(({ missing }) => missing > 0).length).toBeGreaterThan(0);
  expect(seen.every(({ acknowledged, acknowledgedAfter }) => acknowledged > 50 && acknowledgedAfter > 50)).toBe(true);
  expect(seen.every(({ turnedAway, recoveries }) => turnedAway === 2 * recoveries)).toBe(true);
  expect(seen.filter(({ recoveries }) => recoveries === 2).length).toBeGreaterThan(0);
}, 300_000);
