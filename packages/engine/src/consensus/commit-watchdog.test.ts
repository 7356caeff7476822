import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

function started(size = 3): { cluster: TestCluster; leader: number; client: TestClient } {
  const cluster = TestCluster.started(size, { sessionTimeoutMsMax: 400_000 });
  const leader = cluster.leader?.id ?? 0;
  const client = new TestClient(cluster).open((leader % size) + 1, 400_000);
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

  test.each(['to', 'from'])('P13 and the append connection %s the other, the clients of both are served within 3 s', (appendDirection) => {
    const { cluster, leader, client } = started();
    const [first, second] = [(leader % 3) + 1, ((leader + 1) % 3) + 1];
    const other = new TestClient(cluster).open(second, 400_000);
    other.do(create('/second'));
    cluster.hold('control', ...ends(controlDirection, leader, second));
    cluster.hold('append', ...ends(appendDirection, leader, first));
    client.add(create('/after'));
    client.flush();
    new TestClient(cluster).open(leader).do(create('/other'));
    cluster.clock.run(2_500);
    for (const each of [client, other]) {
      if (each.ended !== null) each.nextSequence = each.attach(cluster.leader?.id ?? 0).lastSequence + 1;
      const startMs = cluster.clock.nowMs;
      expect(each.do(create(`/${each.sessionId}`)).code).toBe(0);
      expect(cluster.clock.nowMs - startMs).toBeLessThan(100);
    }
  });

  test('and the append connection to the other, the leader stays if the followers could not elect each other', () => {
    const { cluster, leader } = started();
    const [first, second] = [(leader % 3) + 1, ((leader + 1) % 3) + 1];
    const client = new TestClient(cluster).open(leader, 400_000);
    for (const peer of [leader, first]) cluster.hold('control', ...ends(controlDirection, peer, second));
    cluster.hold('append', leader, first);
    expect(client.do(create('/after')).code).toBe(0);
    for (let elapsedMs = 0; elapsedMs < 10_000; elapsedMs += 10) {
      cluster.clock.run(10);
      expect(cluster.leader?.id).toBe(leader);
    }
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
