import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { PLANTED_HISTORY_FAULTS } from './history-faults';

const SEEDS = 8;
/** For each planted fault, the invariant that it violates, and a seed that finds it. If that seed no longer does, the next ones are tried. */
const FOUND_BY: Readonly<Record<string, readonly [RegExp, number]>> = {
  'history-not-synced': [/availability/, 17],
  'names-not-synced': [/purge|abandoned|availability/, 4],
  'acls-not-recorded': [/reference/, 1],
  'purge-keeps-files': [/purge|abandoned|retention/, 3],
  'nothing-expires': [/retention/, 2],
  'expires-early': [/availability/, 1],
  'time-in-last-gap': [/time/, 2],
  'recovery-keeps-time': [/abandoned/, 1],
  'recovery-keeps-history': [/abandoned/, 1],
};

/** The simulation runs in a separate process, which is several times faster than running it in Jest's sandbox. */
function simulate(...args: readonly string[]): string[] {
  const program = join(__dirname, '..', '..', 'dist', 'simulation', 'scenarios', 'history-main.js');
  const { stdout, stderr } = spawnSync(process.execPath, [program, ...args], { encoding: 'utf8' });
  expect(stderr).toBe('');
  return stdout.trimEnd().split('\n');
}

test.each([
  ['a range that an outage of the disk has ended expires on time', '100352'],
  ['a query whose base is replaced by a purge is refused with that cause', '201623'],
])('%s', (_, seed) => {
  expect(simulate('--from', seed, '--seeds', '1').at(-1)).toBe('1 seeds, 0 violations');
});

test('under faults, every answer about the past equals the reference tree or is refused, and purged data is gone', () => {
  const lines = simulate('--seeds', String(SEEDS));
  expect(lines).toEqual([expect.any(String), `${SEEDS} seeds, 0 violations`]);
  const counts = JSON.parse(lines[0] ?? '') as Record<string, number>;
  expect(['answered', 'refused', 'abandoned', 'purgedSecrets'].filter((name) => !counts[name])).toEqual([]);
}, 300_000);

test('the simulation finds every planted fault', () => {
  const plants = PLANTED_HISTORY_FAULTS.flatMap((fault) => ['--plant', `${fault}:${FOUND_BY[fault]?.[1] ?? 1}`]);
  const lines = simulate('--seeds', '100', ...plants);
  const found = Object.fromEntries(
    lines.flatMap((line) => [/^(\S+): seed \d+ at \d+ ms: (\w+):/.exec(line)?.slice(1) ?? []]).filter(({ length }) => length > 0),
  ) as object;
  expect(found).toEqual(
    Object.fromEntries(Object.entries(FOUND_BY).map(([fault, [invariant]]) => [fault, expect.stringMatching(invariant)])),
  );
}, 300_000);
