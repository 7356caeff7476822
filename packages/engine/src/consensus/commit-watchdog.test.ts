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

describe.each(['to', 'from'])('if the control connection %s one follower is stuck', (controlDirection) => {
  const ends = (direction: string, leader: number, follower: number) => (direction === 'to' ? [leader, follower] : [follower, leader]);

  test.each(['to', 'from'])('P13 and the append connection %s the other, one of them leads within 3 s', (appendDirection) => {
    const { cluster, leader, client } = started();
    const [first, second] = [(leader % 3) + 1, ((leader + 1) % 3) + 1];
    cluster.hold('control', ...ends(controlDirection, leader, second));
    cluster.hold('append', ...ends(appendDirection, leader, first));
    client.add(create('/after'));
    client.flush();
    cluster.clock.run(3_000);
    expect([first, second]).toContain(cluster.leader?.id);
  });

  test('the leader stays', () => {
    const { cluster, leader, client } = started();
    cluster.hold('control', ...ends(controlDirection, leader, ((leader + 1) % 3) + 1));
    for (let n = 0; n < 3; n++) {
      cluster.clock.run(2_000);
      expect(client.do(create(`/n${n}`)).code).toBe(0);
      expect(cluster.leader?.id).toBe(leader);
    }
  });
});
