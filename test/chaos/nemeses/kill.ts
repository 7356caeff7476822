import { minority, restartStopped, type Nemesis } from '../nemesis';

export const kill: Nemesis = {
  name: 'kill',
  description: 'kill a minority of replicas with SIGKILL, then restart them',
  unavailableReason: () => null,
  async inject(world) {
    const ids = await minority(world);
    await Promise.all(ids.map((id) => world.cluster.kill(id)));
    return {
      what: `killed ${ids.join(', ')}`,
      heal: () => {
        restartStopped(world);
        return Promise.resolve();
      },
    };
  },
};
