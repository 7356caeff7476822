import { DefaultRoundTrip, expectRoundTrip } from '../../migration/default-round-trip';
import { zooKeeperOf } from '../../migration/ensemble';

const found = zooKeeperOf('3.9');
const run = 'missing' in found ? test.skip : test;

// migration/versions.test.ts repeats this with the other releases.
run(
  `after a round trip with the defaults of ZooKeeper 3.9, every server has Grove's tree${'missing' in found ? ` (${found.missing})` : ''}`,
  async () => {
    if ('missing' in found) return;
    const trip = await DefaultRoundTrip.start(found.classPath);
    try {
      await expectRoundTrip(trip, '/app');
    } finally {
      await trip.close();
    }
  },
  300_000,
);
