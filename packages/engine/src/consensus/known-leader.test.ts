import { TestCluster } from '../testing/test-cluster';

test('a replica counts a leader change only if it knew an earlier leader', () => {
  const cluster = TestCluster.started(3);
  const changes = (): number[] => cluster.replicas.map(({ leaderChanges }) => leaderChanges);
  expect(changes()).toEqual([0, 0, 0]);
  const old = cluster.leader;
  if (old === undefined) throw new Error('no leader');
  old.crash();
  cluster.clock.until(() => cluster.leader !== undefined);
  cluster.untilReady();
  old.start();
  cluster.untilReady();
  cluster.clock.run(1_000);
  expect(changes()).toEqual(cluster.replicas.map(({ id }) => (id === old.id ? 0 : 1)));
  cluster.assertHealthy();
});
