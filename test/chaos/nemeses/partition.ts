import type { SeededRandom } from '@grove/test-kit';
import { minority, type Nemesis } from '../nemesis';
import { linksBetween, type Link } from '../network';

type Shape = (few: readonly number[], rest: readonly number[], random: SeededRandom) => Link[];

/** Partition topologies that leave the majority (`rest`) connected. Each returns the directed links to cut. */
const ofMinority: Readonly<Record<string, Shape>> = {
  isolated: (few, rest) => linksBetween(few, rest),
  'cannot receive': (few, rest) => linksBetween(few, rest).filter(([, to]) => few.includes(to)),
  'cannot send': (few, rest) => linksBetween(few, rest).filter(([from]) => few.includes(from)),
  'partly connected': (few, rest, random) => linksBetween(few, rest).filter(() => random.chance(0.5)),
};

const shapes: Readonly<Record<string, Shape>> = {
  ...ofMinority,
  /** Two groups that are connected only through `few`. */
  bridge: (_, rest) => linksBetween(rest.slice(0, rest.length >> 1), rest.slice(rest.length >> 1)),
  'all isolated': (few, rest) => [...few, ...rest].flatMap((id, at, ids) => linksBetween([id], ids.slice(0, at))),
};

export const partition: Nemesis = {
  name: 'partition',
  description: `drop packets between replicas (${Object.keys(shapes).join(', ')}), usually confining clients to their replica's side`,
  // Long enough to outlast sessions and shortened request ID retention.
  longestMs: 14_000,
  joins: 0.4,
  unavailableReason: () => null,
  inject(world) {
    const { cluster, random, network, zones, sparesMajority } = world;
    const name = random.chance(0.3) ? 'isolated' : random.pick(Object.keys(sparesMajority ? ofMinority : shapes));
    const few = minority(world);
    const rest = cluster.ids.filter((id) => !few.includes(id));
    const links = shapes[name]?.(few, rest, random) ?? [];
    const confines = random.chance(0.7);
    const heals = [network.cut(links), zones.confine(confines ? links : [])];
    return {
      what: `partition: ${name} (${few.join(', ')} | ${rest.join(', ')})${confines ? ' with confined clients' : ''}`,
      heal: () => {
        for (const heal of heals) heal();
      },
    };
  },
};
