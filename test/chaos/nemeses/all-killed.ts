import { restartStopped, type Nemesis } from '../nemesis';

export const allKilled: Nemesis = {
  name: 'all',
  description: 'kill all replicas at once with SIGKILL',
  unavailableReason: () => null,
  async inject(world) {
    await world.cluster.killAll();
    return {
      what: 'killed all replicas',
      heal: () => {
        restartStopped(world);
        return Promise.resolve();
      },
    };
  },
};
