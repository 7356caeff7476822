import { minority, shuffled, type Nemesis } from '../nemesis';

export const slowNetwork: Nemesis = {
  name: 'slow',
  description: 'throttle the outgoing traffic of a minority or of all replicas, delaying or dropping packets',
  unavailableReason: () => null,
  async inject(world) {
    const { random, network } = world;
    const ids = random.chance(0.3) ? shuffled(world) : await minority(world);
    const kilobits = random.pick([400, 1_000, 4_000]);
    const latencyMs = random.pick([50, 200, 800]);
    for (const id of ids) network.slow(id, kilobits, latencyMs);
    return {
      what: `throttled replicas ${ids.join(', ')} to ${kilobits} kbit/s, dropping packets queued for ${latencyMs} ms`,
      heal: () => {
        network.heal();
        return Promise.resolve();
      },
    };
  },
};
