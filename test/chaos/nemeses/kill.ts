import { minority, startAgain, type Nemesis } from '../nemesis';

export const kill: Nemesis = {
  name: 'kill',
  does: 'kill a minority of replicas with SIGKILL, then restart them',
  missing: () => null,
  async strike(world) {
    const ids = await minority(world);
    await Promise.all(ids.map((id) => world.cluster.kill(id)));
    return {
      what: `killed ${ids.join(', ')}`,
      heal: () => {
        startAgain(world);
        return Promise.resolve();
      },
    };
  },
};
