import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

/** Starts a cluster with the preference that `preferredOf` derives from the first leader's followers. */
function preferring(preferredOf: (followers: number[]) => number[]) {
  const probe = TestCluster.started(3);
  const first = probe.leader?.id ?? 0;
  const followers = [1, 2, 3].filter((id) => id !== first);
  const preferredLeaders = preferredOf(followers);
  // The same seed elects the same first leader.
  const cluster = TestCluster.started(3, { preferredLeaders });
  expect(cluster.leader?.id).toBe(first);
  return { cluster, first, followers, best: preferredLeaders[0] ?? 0 };
}

test('leadership moves to the most preferred voter after 10 s, and stays there', () => {
  const { cluster, first, best } = preferring((followers) => followers);
  cluster.clock.run(9_000);
  expect(cluster.leader?.id).toBe(first);
  cluster.clock.run(3_000);
  expect(cluster.leader?.id).toBe(best);
  const { term } = cluster.leader?.engine?.status() ?? {};
  cluster.clock.run(60_000);
  expect(cluster.leader?.engine?.status().term).toBe(term);
});

test.each([[[1, 2]], [[1, 3]]])('a leader that shuts down hands over to the next preferred voter of %j', (preferredLeaders) => {
  const { cluster } = preferring(() => preferredLeaders);
  cluster.clock.run(14_000);
  expect(cluster.leader?.id).toBe(1);
  cluster.replica(1).engine?.retire(() => undefined);
  cluster.clock.run(100);
  expect(cluster.leader?.id).toBe(preferredLeaders[1]);
});

test('the next preferred voter leads while the first is down, and returns leadership once the first is stable', () => {
  const { cluster, followers, best } = preferring((others) => others);
  cluster.replica(best).crash();
  cluster.clock.run(12_000);
  expect(cluster.leader?.id).toBe(followers[1]);
  for (let restart = 0; restart < 4; restart++) {
    cluster.replica(best).start();
    cluster.clock.run(6_000);
    cluster.replica(best).crash();
    cluster.clock.run(1_500);
    expect(cluster.leader?.id).toBe(followers[1]);
  }
  cluster.replica(best).start();
  cluster.clock.run(13_000);
  expect(cluster.leader?.id).toBe(best);
});

test.each<[string, (cluster: TestCluster, id: number) => void]>([
  ['is shutting down', (cluster, id) => cluster.replica(id).engine?.retire(() => undefined)],
  ['is low on disk space', (cluster, id) => (cluster.replica(id).freeBytes = 400_000_000)],
  [
    'is behind',
    (cluster, id) => {
      cluster.hold('append', id);
      new TestClient(cluster).open(cluster.leader?.id ?? 0, 40_000).do(create('/a'));
    },
  ],
])('a preferred voter that %s is not asked to take over', (_, impair) => {
  const { cluster, first, best } = preferring((followers) => followers.slice(0, 1));
  impair(cluster, best);
  cluster.clock.run(30_000);
  expect(cluster.replica(first).logLines.join('\n')).not.toContain('preferred replica');
  expect(cluster.leader?.id).toBe(first);
});

test('replicas that each prefer themselves do not pass leadership around', () => {
  const cluster = new TestCluster(3);
  for (const replica of cluster.replicas) replica.overrides = { preferredLeaders: [replica.id] };
  cluster.start();
  cluster.untilReady();
  const { term } = cluster.leader?.engine?.status() ?? {};
  cluster.clock.run(60_000);
  expect(cluster.leader?.engine?.status().term).toBe(term);
});

test('a preferred replica that is not a voter is reported once', () => {
  const { cluster } = preferring((followers) => [7, ...followers]);
  cluster.clock.run(5_000);
  expect(cluster.replica(1).logLines.filter((line) => line.includes('--preferred-leaders'))).toEqual([
    expect.stringContaining('are not voters; they are ignored {"replicas":"7"}'),
  ]);
});

test('a replica without a leader reports no preferred replica as a non-voter, because its membership may be outdated', () => {
  const { cluster } = preferring(() => []);
  const replica = cluster.replica(1);
  const warnings = (): string[] => replica.logLines.filter((line) => line.includes('--preferred-leaders'));
  for (const each of cluster.replicas) each.crash();
  replica.overrides = { preferredLeaders: [4] };
  replica.start();
  cluster.clock.run(5_000);
  expect(warnings()).toEqual([]);
  cluster.replica(2).start();
  cluster.clock.run(5_000);
  expect(warnings()).toHaveLength(1);
});

test('leadership skips the second choice if the first becomes stable just after it', () => {
  const { cluster, first, best } = preferring((followers) => followers);
  cluster.replica(best).crash();
  cluster.clock.run(1_200);
  cluster.replica(best).start();
  cluster.clock.run(13_000);
  expect(cluster.leader?.id).toBe(best);
  expect(cluster.replica(first).logLines.join('\n')).toContain(`preferred replica {"to":${best}}`);
});

test.each([15_000, 45_000])('a preferred voter that stalls every %i ms causes only a few elections', (periodMs) => {
  const { cluster, best } = preferring((followers) => followers.slice(0, 1));
  for (let elapsedMs = 0; elapsedMs < 300_000; elapsedMs += periodMs) {
    cluster.clock.run(periodMs - 600);
    cluster.replica(best).pause();
    cluster.clock.run(600);
    cluster.replica(best).resume();
  }
  // Each of the two other voters tries once per wait that is shorter than the period. A try takes two elections.
  expect(cluster.leader?.engine?.status().term).toBeLessThanOrEqual(periodMs === 15_000 ? 5 : 13);
});
