import { clearFault, setFault, shimFiles } from '../../cluster/power-loss';
import { until } from '../../cluster/until';
import { minority, restartStopped, type Nemesis } from '../nemesis';

const EXIT_TIMEOUT_MS = 30_000;

export const failedDisk: Nemesis = {
  name: 'fail',
  description: 'make fsync fail on a minority of replicas; they must exit',
  unavailableReason: ({ hasShim }) => (hasShim ? null : 'no C compiler to build the fsync shim'),
  async inject(world) {
    const { cluster } = world;
    const ids = await minority(world);
    for (const id of ids) setFault(shimFiles(cluster.dataDirectory(id)), 'eio');
    return {
      what: `fsync fails on replicas ${ids.join(', ')}`,
      heal: async () => {
        await until('replicas with a failed disk exit', EXIT_TIMEOUT_MS, () => ids.every((id) => !cluster.isRunning(id))).finally(() => {
          for (const id of ids) clearFault(shimFiles(cluster.dataDirectory(id)));
        });
        restartStopped(world);
      },
    };
  },
};
