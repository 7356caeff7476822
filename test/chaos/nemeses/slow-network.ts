import { candidates, minority, type Fault, type Nemesis, type NemesisContext } from '../nemesis';

function throttle(world: NemesisContext, direction: 'outgoing' | 'incoming', kilobits: number): Fault {
  const { random, network } = world;
  const ids = random.chance(0.3) ? candidates(world) : minority(world);
  const latencyMs = random.pick([50, 200, 800]);
  const heals = ids.map((id) => network[direction === 'outgoing' ? 'slow' : 'slowTo'](id, kilobits, latencyMs));
  return {
    description: `throttled the ${direction} traffic of ${ids.join(', ')} to ${kilobits} kbit/s, dropping packets queued for ${latencyMs} ms`,
    heal: () => {
      for (const heal of heals) heal();
    },
  };
}

export const slowNetwork: Nemesis = {
  name: 'slow',
  description: 'throttle the outgoing traffic of a minority or of all replicas, delaying or dropping packets',
  unavailableReason: () => null,
  inject: (world) => throttle(world, 'outgoing', world.random.pick([400, 1_000, 4_000])),
};

export const slowReceiver: Nemesis = {
  name: 'lag',
  description: 'throttle the incoming traffic of a minority or of all replicas, so that followers fall behind',
  longestMs: 10_000,
  unavailableReason: () => null,
  inject: (world) => throttle(world, 'incoming', world.random.pick([100, 400, 1_000])),
};
