import { join } from 'node:path';
import { PLANTED_FAULTS } from '../plan';
import { runSeeds, Worker } from '../runner';
import { readPinnedSeeds, SEEDS_FOR_A_FAULT } from './pinned-seeds';

const pinned = readPinnedSeeds(join(__dirname, '..'));

test('every planted fault has a pinned seed (run `npm run simulate -- --pin`)', () => {
  expect(Object.keys(pinned)).toEqual(PLANTED_FAULTS);
});

describe('in one worker', () => {
  let worker: Worker;
  beforeAll(() => {
    worker = new Worker('cluster');
  });
  afterAll(() => worker.close());

  // A change to the product changes what a seed does, so the search continues if the pinned seed no longer detects its fault.
  test.each(PLANTED_FAULTS)(
    `the simulation finds a planted fault within ${SEEDS_FOR_A_FAULT} seeds: %s`,
    async (planted) => {
      const from = pinned[planted] ?? 1;
      const found = await worker.find(planted, from, SEEDS_FOR_A_FAULT);
      expect(found).toBeDefined();
      // The fault must be detected by an invariant, not by an exception.
      expect(found).not.toMatchObject({ invariant: 'exception' });
      if (found?.seed !== from) process.stderr.write(`The pin is outdated; run \`npm run simulate -- --pin --plant ${planted}\`\n`);
    },
    600_000,
  );

  test('no fault outlasts its test, and so none is credited to a later one', async () => {
    const [reused, fresh] = await Promise.all([worker.run(1, null), runSeeds('cluster', [1])]);
    expect(reused.violations).toEqual([]);
    expect([reused]).toEqual(fresh.outcomes);
  }, 600_000);
});
