import { testSeed } from '@grove/test-kit';
import { describeFinding, fuzzSeed } from './fuzzer';
import { targets } from './targets';

/** The number of seeds is kept small for the regular test suite. `npm run fuzz` runs more seeds. */
const SEEDS = 3;
const FIRST_SEED = testSeed();

test.each(targets.map((target) => [target.name, target] as const))(
  `%s: rejects invalid input with a typed error in bounded time (seeds from ${FIRST_SEED})`,
  (_, target) => {
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      const { finding } = fuzzSeed(target, seed);
      expect(finding === null ? null : describeFinding(finding)).toBeNull();
    }
  },
);
