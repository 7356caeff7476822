import { clearFault, delaySyncs, shimFiles } from '../../cluster/power-loss';
import { claimDisks, type Fault, type Nemesis, type NemesisContext } from '../nemesis';

const unavailableReason: Nemesis['unavailableReason'] = ({ hasShim }) => (hasShim ? null : 'no C compiler to build the fsync shim');

function injectDelay(world: NemesisContext, ms: number): Fault | null {
  const { cluster, random, sparesMajority, faultyDisks } = world;
  const ids = !sparesMajority && random.chance(0.3) ? cluster.ids.filter((id) => !faultyDisks.has(id)) : claimDisks(world);
  if (ids.length === 0) return null;
  for (const id of ids) faultyDisks.add(id);
  const disks = ids.map((id) => shimFiles(cluster.dataDirectory(id)));
  for (const disk of disks) delaySyncs(disk, ms);
  return {
    description: `fsync ${ms === Infinity ? 'hangs' : `takes ${ms} ms`} on replicas ${ids.join(', ')}`,
    heal: () => disks.forEach(clearFault),
  };
}

export const hungDisk: Nemesis = {
  name: 'hang',
  description: 'make fsync hang without an error on a minority of replicas or on all',
  unavailableReason,
  inject: (world) => injectDelay(world, Infinity),
};

export const slowDisk: Nemesis = {
  name: 'slowdisk',
  description: 'delay every fsync on a minority of replicas or on all',
  longestMs: 8_000,
  unavailableReason,
  inject: (world) => injectDelay(world, world.random.pick([100, 300, 900, 3_000])),
};
