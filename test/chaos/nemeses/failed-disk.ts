import { clearFault, setFault, shimFiles } from '../../cluster/power-loss';
import { until } from '../../cluster/until';
import { minority, startAgain, type Nemesis } from '../nemesis';

const ENDS_MS = 30_000;

export const failedDisk: Nemesis = {
  name: 'fail',
  does: 'make fsync fail on a minority of replicas; they must exit',
  missing: ({ hasShim }) => (hasShim ? null : 'no C compiler to build the fsync shim'),
  async strike(world) {
    const { cluster } = world;
    const ids = await minority(world);
    for (const id of ids) setFault(shimFiles(cluster.dataFolder(id)), 'eio');
    return {
      what: `fsync fails on replicas ${ids.join(', ')}`,
      heal: async () => {
        await until('replicas with a failed disk exit', ENDS_MS, () => ids.every((id) => !cluster.isRunning(id))).finally(() => {
          for (const id of ids) clearFault(shimFiles(cluster.dataFolder(id)));
        });
        startAgain(world);
      },
    };
  },
};
