import { minority, type Nemesis } from '../nemesis';

export const slowLookups: Nemesis = {
  name: 'lookups',
  description: "delay the replicas' name lookups, and sometimes fail those of a minority",
  // A slow lookup matters only while another fault makes replicas dial.
  joins: 0.2,
  unavailableReason: ({ names }) => (names === null ? 'requires network namespaces' : null),
  inject(world) {
    const { names, random } = world;
    const delayMs = random.pick([1_000, 5_000]);
    const failing = random.chance(0.5) ? minority(world) : [];
    names?.delay(delayMs, failing);
    return {
      description: `name lookups take ${delayMs} ms${failing.length > 0 ? `, and fail for replicas ${failing.join(', ')}` : ''}`,
      heal: () => names?.delay(0, []),
    };
  },
};
