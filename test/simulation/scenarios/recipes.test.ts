import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import type { RecipesRunStats } from './recipes-run';

const program = join(__dirname, '..', '..', 'dist', 'simulation', 'scenarios', 'recipes-main.js');

/** Runs the simulation in a separate process, which is several times faster than running it in Jest's sandbox. */
const run = (...args: readonly string[]): { stdout: string; stderr: string } =>
  spawnSync(process.execPath, [program, ...args], { encoding: 'utf8' });

test('recipes provide mutual exclusion, and caches never return to an older value', () => {
  const { stdout, stderr } = run('1', '2');
  expect(stderr).toBe('');
  const seen = stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as RecipesRunStats);
  expect(seen).toHaveLength(2);
  // Check that the runs exercised the failure paths: holders lost their locks, and sessions expired.
  expect(seen.every(({ holds }) => holds > 100)).toBe(true);
  expect(seen.some(({ lost }) => lost > 0)).toBe(true);
  expect(seen.some(({ renewed }) => renewed > 0)).toBe(true);
}, 600_000);

test('detects clients that rely on their sessions for too long', () => {
  expect(run('1', '3', 'planted').stderr).toContain('hold the same resource at the same time');
}, 600_000);
