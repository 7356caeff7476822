import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import type { HoldRunStats } from './hold-run';

const SEEDS = 10;
/** A seed in which a lock holder is paused for longer than its timeout, which is rare. */
const LOSING_SEED = 47;

/** Runs the simulation in a separate process, which is several times faster than running it in Jest's sandbox. */
function run(from: number, count: number, validityFactor: number) {
  const program = join(__dirname, '..', '..', 'dist', 'simulation', 'scenarios', 'holdings.js');
  return spawnSync(process.execPath, [program, String(from), String(count), String(validityFactor)], { encoding: 'utf8' });
}

test('Hold provides mutual exclusion and increasing fencing tokens, and leaves no state behind', () => {
  const seen = [run(1, SEEDS, 1), run(LOSING_SEED, 1, 1)].flatMap(({ status, stdout, stderr }) => {
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
    return stdout
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as HoldRunStats);
  });
  expect(seen).toHaveLength(SEEDS + 1);
  expect(new Set(seen.map(({ kind }) => kind)).size).toBe(3);
  expect(seen.every(({ turns, steps }) => turns > 30 && steps > 300)).toBe(true);
  expect(seen.reduce((sum, { lost }) => sum + lost, 0)).toBeGreaterThan(0);
}, 300_000);

test('detects callers that use a lock beyond its validity', () => {
  const { status, stderr } = run(1, SEEDS, 4);
  expect(status).toBe(1);
  expect(stderr).toMatch(/conflicting holders|is not greater than the previous token/);
}, 300_000);
