import { shuffled, type Nemesis } from '../nemesis';

type Cut = readonly [from: number, to: number];

function both(left: readonly number[], right: readonly number[]): Cut[] {
  return left.flatMap((a) =>
    right.flatMap((b): Cut[] => [
      [a, b],
      [b, a],
    ]),
  );
}

/** Partition topologies. Each returns the directed links to cut. */
const shapes: Readonly<Record<string, (ids: readonly number[]) => Cut[]>> = {
  halves: (ids) => both(ids.slice(0, Math.floor(ids.length / 2)), ids.slice(Math.floor(ids.length / 2))),
  'one isolated': ([one = 0, ...others]) => both([one], others),
  /** Two groups that are connected only through one replica. */
  bridge: ([, ...others]) => both(others.slice(0, Math.floor(others.length / 2)), others.slice(Math.floor(others.length / 2))),
  'one cannot receive': ([one = 0, ...others]) => others.map((other) => [other, one]),
  'one cannot send': ([one = 0, ...others]) => others.map((other) => [one, other]),
  'all isolated': (ids) => ids.flatMap((a) => ids.filter((b) => b !== a).map((b): Cut => [a, b])),
};

export const partition: Nemesis = {
  name: 'partition',
  description: `drop packets between replicas (${Object.keys(shapes).join(', ')}); clients can still reach every replica`,
  // Allow the partition to last long enough for read-only sessions to connect to a replica that has no leader.
  longestMs: 10_000,
  unavailableReason: () => null,
  inject(world) {
    const name = world.random.pick(Object.keys(shapes));
    const ids = shuffled(world);
    for (const [from, to] of shapes[name]?.(ids) ?? []) world.network.cut(from, to);
    return Promise.resolve({
      what: `partition: ${name} (${ids.join(', ')})`,
      heal: () => {
        world.network.heal();
        return Promise.resolve();
      },
    });
  },
};
