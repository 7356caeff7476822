import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { SUBTREE_FAULTS } from './subtree-faults';

const program = join(__dirname, '..', '..', 'dist', 'simulation', 'scenarios', 'subtree-main.js');
const run = (...args: string[]): string[] =>
  spawnSync(process.execPath, [program, ...args], { encoding: 'utf8' })
    .stdout.trimEnd()
    .split('\n');

/** The first seed that finds each fault. If a change moves it, the search continues from there. */
const FIRST_SEEDS = {
  'copy-not-checked': 157,
  'acl-change-ignored': 682,
  'preview-ignored': 16,
  'recreation-ignored': 191,
  'temporary-acl-unreadable': 96,
  'counter-not-set': 20,
};

test('copies, moves and restores keep their promises despite crashes, late writes and other clients', () => {
  const lines = run('--seeds', '120');
  expect(lines).toEqual([expect.not.stringMatching(/:0[,}]/), '120 seeds, 0 violations']);
}, 120_000);

test.each(Object.entries(SUBTREE_FAULTS))(
  'finds the planted fault %s',
  (fault, property) => {
    const from = FIRST_SEEDS[fault as keyof typeof FIRST_SEEDS];
    const [violation = ''] = run('--plant', fault, '--from', String(from), '--seeds', '5000');
    expect(violation).toContain(property);
    expect(run('--from', /\d+/.exec(violation)?.[0] ?? '', '--seeds', '1').at(-1)).toBe('1 seeds, 0 violations');
  },
  300_000,
);
