import type { ReplicaProcess } from '../environment/simulated-replica';
import { SilentDivergence } from './silent-divergence';

test.each([
  ['keeps running with the corrupted tree', {}, false],
  ['exits', { alive: false }, true],
  ['installs a snapshot', { tree: { state: { featureLevel: 4 } } }, true],
])('tracks whether the corrupted state is gone when the replica %s', (_, change, isResolved) => {
  const process = { alive: true, tree: { state: { featureLevel: 4 } }, engine: { live: { tree: (): object => process.tree } } };
  const divergence = new SilentDivergence(jest.fn(), () => 0);
  divergence.corrupt(process as unknown as ReplicaProcess);
  Object.assign(process, change);
  expect(divergence.isResolved).toBe(isResolved);
});
