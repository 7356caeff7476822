import { TestClient, TestCluster, create } from '../testing/test-cluster';

function started(): { cluster: TestCluster; leader: number; client: TestClient } {
  const cluster = new TestCluster(3, { sessionTimeoutMsMax: 400_000 });
  cluster.start();
  cluster.untilReady();
  const leader = cluster.leader?.id ?? 0;
  const client = new TestClient(cluster).open((leader % 3) + 1, 400_000);
  expect(client.do(create('/before')).code).toBe(0);
  return { cluster, leader, client };
}

test('P10 a leader whose heartbeats arrive but whose appends do not is replaced after half a second', () => {
  const { cluster, leader, client } = started();
  cluster.hold('append', leader);
  const startMs = cluster.clock.nowMs;
  expect(client.do(create('/after')).code).toBe(0);
  expect(cluster.clock.nowMs - startMs).toBeGreaterThan(500);
  expect(cluster.clock.nowMs - startMs).toBeLessThan(1_000);
  expect(cluster.leader?.id).not.toBe(leader);
});
