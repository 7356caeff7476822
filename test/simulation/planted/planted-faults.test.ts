import { join } from 'node:path';
import { PLANTED_FAULTS } from '../plan';
import { runSeeds, seedRange } from '../runner';
import { readPinnedSeeds, SEEDS_FOR_A_FAULT } from './pinned-seeds';

const pinned = readPinnedSeeds(join(__dirname, '..'));

test('every planted fault has a pinned seed (run `npm run simulate -- --pin`)', () => {
  expect(Object.keys(pinned)).toEqual(PLANTED_FAULTS);
});

/** A change to the product changes what a seed does, so the search continues if the pinned seed no longer detects its fault. */
test.concurrent.each(PLANTED_FAULTS)(
  `the simulation finds a planted fault within ${SEEDS_FOR_A_FAULT} seeds: %s`,
  async (planted) => {
    const from = pinned[planted] ?? 1;
    const { violations, seeds } = await runSeeds('cluster', seedRange(from, SEEDS_FOR_A_FAULT), { planted, stopAtFirstViolation: true });
    expect(violations).not.toEqual([]);
    // The fault must be detected by an invariant, not by an exception.
    expect(violations.map(({ invariant }) => invariant)).not.toContain('exception');
    if (seeds > 1) process.stderr.write(`${seeds} seeds were needed; to save time, run \`npm run simulate -- --pin --plant ${planted}\`\n`);
  },
  600_000,
);
