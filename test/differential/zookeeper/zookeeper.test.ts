import { testSeed } from '@grove/test-kit';
import { fetchedZooKeeper } from '../../cluster/zookeeper-jars';
import { describeDivergence, type Sides } from './lock-step';
import { runScript, scripts } from './scripts';
import { runSeed } from './seeds';
import { startGrove, startReference } from './servers';

/** The number of seeds is kept small for the regular test suite. `npm run differential` runs more seeds, and also the timed scripts. */
const SEEDS = 4;
const FIRST_SEED = testSeed();
const STEPS = 100;

describe('Grove matches ZooKeeper 3.9.5 except for the intended differences', () => {
  const found = fetchedZooKeeper();
  const run = 'missing' in found ? test.skip : test;

  run(
    `${scripts.length} scripts, ${SEEDS} seeds of ${STEPS} steps from seed ${FIRST_SEED}${'missing' in found ? ` (${found.missing})` : ''}`,
    async () => {
      if ('missing' in found) return;
      const reference = await startReference(found.classPath);
      const cluster = await startGrove(3);
      const sides: Sides = { reference: reference.endpoint, subject: cluster.zooKeeperEndpoints() };
      const failures: string[] = [];
      try {
        for (const script of scripts) {
          const divergence = await runScript(script, sides);
          if (divergence !== null) failures.push(`${script.name}, ${describeDivergence(divergence)}`);
        }
        for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
          const divergence = await runSeed(seed, STEPS, sides);
          if (divergence !== null) failures.push(`seed ${seed}, ${describeDivergence(divergence)}`);
        }
      } finally {
        await reference.stop();
        await cluster.close({ keepData: failures.length > 0 });
      }
      expect(failures).toEqual([]);
    },
    120_000,
  );
});
