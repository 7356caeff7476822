import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

function idleCluster(options = {}) {
  const cluster = new TestCluster(3, options, 1);
  cluster.start();
  cluster.untilReady();
  cluster.clock.run(5_000);
  return { cluster, leader: cluster.leader?.id ?? 0 };
}

test('three idle replicas send at most 50 messages and set fewer than 35 timers per second', () => {
  const { cluster } = idleCluster();
  const messages = jest.spyOn(cluster, 'send');
  const events = jest.spyOn(cluster.clock, 'after');
  cluster.clock.run(10_000);
  expect(messages.mock.calls.length).toBeLessThanOrEqual(500);
  expect(events.mock.calls.length - messages.mock.calls.length).toBeLessThan(350);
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
