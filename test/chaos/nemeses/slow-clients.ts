import { minority, type Nemesis } from '../nemesis';

export const slowClients: Nemesis = {
  name: 'slowclient',
  description: "throttle the links of the clients in some replicas' zones",
  longestMs: 8_000,
  unavailableReason: () => null,
  inject(world) {
    const ids = minority(world);
    const kilobits = world.random.pick([100, 1_000]);
    return { description: `throttled the clients of ${ids.join(', ')} to ${kilobits} kbit/s`, heal: world.zones.throttle(ids, kilobits) };
  },
};
