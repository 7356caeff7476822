import { startAgain, type Nemesis } from '../nemesis';

export const allKilled: Nemesis = {
  name: 'all',
  does: 'kill all replicas at once with SIGKILL',
  missing: () => null,
  async strike(world) {
    await world.cluster.killAll();
    return {
      what: 'killed all replicas',
      heal: () => {
        startAgain(world);
        return Promise.resolve();
      },
    };
  },
};
