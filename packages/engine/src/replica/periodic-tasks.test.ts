import { Tree } from '@grove/tree';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

function idleCluster(options = {}) {
  const cluster = TestCluster.started(3, options, 1);
  cluster.clock.run(5_000);
  return { cluster, leader: cluster.leader?.id ?? 0 };
}

test.each([0, 3])('three idle replicas with %i sessions exchange 40 packets and set fewer than 20 timers per second', (sessions) => {
  const { cluster } = idleCluster();
  for (let id = 1; id <= sessions; id += 1) new TestClient(cluster).open(id, 30_000).do(create(`/${id}`));
  cluster.clock.run(5_000);
  const messages = jest.spyOn(cluster, 'send');
  const events = jest.spyOn(cluster.clock, 'after');
  const packets = new Set<string>();
  messages.mockImplementation((from, to, ...rest) => {
    packets.add(`${from} ${to} ${cluster.clock.nowMs}`);
    TestCluster.prototype.send.call(cluster, from, to, ...rest);
  });
  cluster.clock.run(10_000);
  expect(packets.size).toBe(400);
  expect(events.mock.calls.length - messages.mock.calls.length).toBeLessThan(200);
});

test.each([
  [100, 60],
  [5_000, 9],
])('an idle replica with %i znodes verifies them about %i times per minute', (znodes, passes) => {
  const { cluster, leader } = idleCluster();
  const client = new TestClient(cluster).open(leader, 30_000);
  for (let n = 0; n < znodes; n += 1) client.do(create(`/${n}`));
  cluster.clock.run(10_000);
  const verify = jest.spyOn(Tree.prototype, 'verify');
  cluster.clock.run(60_000);
  const completed = verify.mock.results.filter(({ value }) => value === true).length;
  verify.mockRestore();
  expect(Math.abs(completed / 3 - passes)).toBeLessThan(2);
});

describe.each([0, 70, 140, 210, 280, 350, 420])('%i ms into the sleep of an idle cluster', (offsetMs) => {
  test('a hung leader is replaced within half a second', () => {
    const { cluster, leader } = idleCluster();
    cluster.clock.run(offsetMs);
    cluster.replica(leader).pause();
    cluster.clock.run(500);
    expect(cluster.replica((leader % 3) + 1).engine?.status()).toMatchObject({ ready: true, term: 2 });
  });

  test('a leader that pauses for just under 200 ms keeps its term', () => {
    const { cluster, leader } = idleCluster();
    cluster.clock.run(offsetMs);
    cluster.replica(leader).pause();
    cluster.clock.run(195);
    cluster.replica(leader).resume();
    cluster.clock.run(1_000);
    expect(cluster.replica(leader).engine?.status()).toMatchObject({ role: 'leader', term: 1 });
  });

  test('a silent session expires at most 400 ms after its timeout', () => {
    const { cluster, leader } = idleCluster();
    cluster.clock.run(offsetMs);
    new TestClient(cluster).open((leader % 3) + 1, 5_000).do(create('/a', '', 'ephemeral'));
    const sessionsAfter = (ms: number) => {
      cluster.clock.run(ms);
      return cluster.replica(leader).engine?.status().sessions;
    };
    expect([4_990, 410].map(sessionsAfter)).toEqual([1, 0]);
  });
});

test.each([30, 100, 300, 5_000])('an idle leader stays ready with an election timeout of %i ms', (ms) => {
  const { cluster, leader } = idleCluster({ heartbeatIntervalMs: ms / 6, electionTimeoutMsMin: ms, electionTimeoutMsMax: 1.5 * ms });
  for (let step = 0; step < 200; step += 1) {
    cluster.clock.run(10);
    expect(cluster.replica(leader).engine?.isReady).toBe(true);
  }
});
