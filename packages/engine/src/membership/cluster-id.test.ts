import { Feature } from '@grove/tree';
import { awaitSuccess, cluster, requestChange } from '../testing/member-commands';
import { TestCluster } from '../testing/test-cluster';

const UUID_V4 = /^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/;

const idsOf = ({ replicas }: TestCluster): (string | undefined)[] => [...new Set(replicas.map(({ engine }) => engine?.clusterId))];

test.each([1, 3, 5])('each of %i new replicas has the cluster ID as soon as it is ready', (size) => {
  const testCluster = new TestCluster(size);
  testCluster.start();
  const readyWithoutId = new Set<number>();
  testCluster.clock.until(() => {
    for (const { id, engine } of testCluster.replicas) if (engine?.isReady === true && engine.clusterId === '') readyWithoutId.add(id);
    return testCluster.replicas.every(({ engine }) => engine?.isReady);
  });
  expect([...readyWithoutId]).toEqual([]);
  expect(idsOf(testCluster)).toEqual([expect.stringMatching(UUID_V4)]);
});

test('an existing cluster gets its ID when the feature level is raised, and keeps it across a restart of all replicas', () => {
  const { testCluster, follower } = cluster(3, Feature.clusterId - 1);
  const restartAll = (): void => {
    for (const replica of testCluster.replicas) replica.kill();
    for (const replica of testCluster.replicas) replica.overrides = {};
    testCluster.start();
    testCluster.untilReady();
  };
  restartAll();
  expect(idsOf(testCluster)).toEqual(['']);
  awaitSuccess(testCluster, requestChange(follower, { featureLevel: -1 }));
  testCluster.untilConverged();
  const ids = idsOf(testCluster);
  expect(ids).toEqual([expect.stringMatching(UUID_V4)]);
  restartAll();
  expect(idsOf(testCluster)).toEqual(ids);
  testCluster.assertHealthy();
});
