import { Feature } from '@grove/tree';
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

test('an older cluster gets its ID when it is upgraded, and keeps it across a restart of all replicas', () => {
  const testCluster = new TestCluster(3);
  const restartAll = (overrides = {}): void => {
    for (const replica of testCluster.replicas) replica.kill();
    for (const replica of testCluster.replicas) replica.overrides = overrides;
    testCluster.start();
    testCluster.untilReady();
  };
  restartAll({ featureLevel: Feature.clusterId - 1, featureLevelMin: 0 });
  expect(idsOf(testCluster)).toEqual(['']);
  restartAll();
  const ids = idsOf(testCluster);
  expect(ids).toEqual([expect.stringMatching(UUID_V4)]);
  restartAll();
  expect(idsOf(testCluster)).toEqual(ids);
  testCluster.assertHealthy();
});
