import { ZOOKEEPER_VERSIONS, zooKeeperOf } from './ensemble';
import { Histories } from './histories/history';

/** One seed for each kind of fault. `histories-main.ts` runs any number. */
const SEEDS = 6;

describe.each(ZOOKEEPER_VERSIONS)('ZooKeeper %s', (version) => {
  const found = zooKeeperOf(version);
  const run = 'missing' in found ? test.skip : test;

  run(
    `${SEEDS} random histories convert exactly${'missing' in found ? ` (${found.missing})` : ''}`,
    async () => {
      if ('missing' in found) return;
      const histories = await Histories.start(found.classPath, 1, version === '3.4');
      let keepData = true;
      try {
        let fuzzySnapshots = 0;
        for (let seed = 1; seed <= SEEDS; seed += 1) {
          fuzzySnapshots += (await histories.run(seed, { throughGrove: seed === SEEDS })).fuzzySnapshots;
        }
        expect(fuzzySnapshots).toBeGreaterThan(0);
        keepData = false;
      } finally {
        await histories.ensemble.close({ keepData });
      }
    },
    900_000,
  );
});
