import { losePower, shimFiles } from '../../cluster/power-loss';
import { startAgain, type Nemesis } from '../nemesis';

export const powerLoss: Nemesis = {
  name: 'power',
  does: 'simulate a power loss: kill all replicas and discard their unsynced writes',
  missing: ({ hasShim }) => (hasShim ? null : 'no C compiler to build the fsync shim'),
  async strike(world) {
    const { cluster } = world;
    await cluster.killAll();
    const lost = cluster.ids.map((id) => losePower(cluster.dataFolder(id), shimFiles(cluster.dataFolder(id))));
    return {
      what: `power loss: ${lost.join(', ')} bytes were not synced`,
      heal: () => {
        startAgain(world);
        return Promise.resolve();
      },
    };
  },
};
