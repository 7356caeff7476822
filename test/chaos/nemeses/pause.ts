import { minority, type Nemesis } from '../nemesis';

export const pause: Nemesis = {
  name: 'pause',
  description: 'pause a minority of replicas with SIGSTOP, then resume them',
  unavailableReason: () => null,
  async inject(world) {
    const ids = await minority(world);
    for (const id of ids) world.cluster.pause(id);
    return {
      what: `paused ${ids.join(', ')}`,
      heal: () => {
        for (const id of ids) world.cluster.resume(id);
        return Promise.resolve();
      },
    };
  },
};
