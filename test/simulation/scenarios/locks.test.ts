import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { LockRunResult } from './lock-run';

const program = join(__dirname, '..', '..', 'dist', 'simulation', 'scenarios', 'lock-main.js');

/** Runs the simulation in a separate process, which is several times faster than running it in Jest's sandbox. */
function run(...args: readonly string[]): LockRunResult[] {
  const lines = execFileSync(process.execPath, [program, ...args], { encoding: 'utf8' });
  return lines
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as LockRunResult);
}

test('P12 Hold callers and recipe clients never hold the lock together, despite evictions, revocations and membership changes', () => {
  const results = run('1', '4');
  expect(results.flatMap(({ violations }) => violations)).toEqual([]);
  for (const count of ['holdTurns', 'recipeTurns', 'evictions', 'revocations', 'membershipChanges'] as const) {
    expect(results.reduce((sum, result) => sum + result[count], 0)).toBeGreaterThan(0);
  }
}, 120_000);

test('detects a renewal that ignores a deleted lock node', () => {
  const violations = run('1', '4', 'planted').flatMap((result) => result.violations);
  expect(violations).toContainEqual(expect.stringContaining('got HELD after its lock node was deleted'));
}, 120_000);
