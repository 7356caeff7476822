import { describeFinding, fuzzSeed } from './fuzzer';
import { targets } from './targets';

/** The number of seeds is kept small for the regular test suite. `npm run fuzz` runs more seeds. */
const SEEDS = 3;

test.each(targets.map((target) => [target.name, target] as const))(
  '%s: rejects invalid input with a typed error in bounded time',
  (_, target) => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { finding } = fuzzSeed(target, seed);
      expect(finding === null ? null : describeFinding(finding)).toBeNull();
    }
  },
);
