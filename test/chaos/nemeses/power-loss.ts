import { losePower, shimFiles } from '../../cluster/power-loss';
import { restartStopped, type Nemesis } from '../nemesis';

export const powerLoss: Nemesis = {
  name: 'power',
  description: 'simulate a power loss: kill all replicas and discard their unsynced writes',
  unavailableReason: ({ hasShim }) => (hasShim ? null : 'no C compiler to build the fsync shim'),
  async inject(world) {
    const { cluster } = world;
    await cluster.killAll();
    const lost = cluster.ids.map((id) => losePower(cluster.dataDirectory(id), shimFiles(cluster.dataDirectory(id))));
    return {
      what: `power loss: ${lost.join(', ')} bytes were not synced`,
      heal: () => {
        restartStopped(world);
        return Promise.resolve();
      },
    };
  },
};
