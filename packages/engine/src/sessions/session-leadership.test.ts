import { ErrorCode } from '@grove/wire';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const TIMEOUT_MS = 4_000;

function leaderOf(cluster: TestCluster): number {
  cluster.clock.until(() => cluster.leader !== undefined, 60_000);
  return cluster.leader?.id ?? 0;
}

function holder(cluster: TestCluster, replica: number, path: string): TestClient {
  const client = new TestClient(cluster).open(replica, TIMEOUT_MS);
  expect(client.do(create(path, '', 'ephemeral')).code).toBe(0);
  return client;
}

function sessionsOf(cluster: TestCluster): number | undefined {
  return cluster.replica(leaderOf(cluster)).engine?.status().sessions;
}

function isolate(cluster: TestCluster, replica: number): void {
  for (const other of [1, 2, 3]) if (other !== replica) cluster.partition(replica, other);
}

test.each([
  ['default', {}],
  ['long', { heartbeatIntervalMs: 3_000, electionTimeoutMsMin: 9_000, electionTimeoutMsMax: 9_000 }],
])('P12 a leader confirms sessions only while a quorum responds, with %s election timeouts', (_name, options) => {
  const cluster = TestCluster.started(3, options);
  const leader = leaderOf(cluster);
  const client = holder(cluster, leader, '/lock');
  const pingFor = (durationMs: number): void => {
    for (let left = durationMs; left > 0 && client.ended === null; left -= 200) {
      client.ping();
      cluster.clock.run(200);
    }
  };
  pingFor(5_000);
  expect(client.confirmedMsAgo).toBeLessThanOrEqual(200);
  isolate(cluster, leader);
  pingFor(1_000);
  expect(client.confirmedMsAgo).toBeGreaterThanOrEqual(800);
});

test.each([
  [500, 4],
  [600, 3],
])('P12 an isolated leader that keeps pausing for %i ms confirms no session, and steps down', (pauseMs, pausesUntilDisconnect) => {
  const cluster = TestCluster.started();
  const leader = cluster.replica(leaderOf(cluster));
  const client = holder(cluster, leader.id, '/lock');
  cluster.clock.run(200);
  isolate(cluster, leader.id);
  const cutAtMs = cluster.clock.nowMs;
  for (let pause = 0; pause < pausesUntilDisconnect; pause += 1) {
    leader.pause();
    cluster.clock.run(pauseMs);
    leader.resume();
    cluster.clock.run(120);
    const sentAtMs = cluster.clock.nowMs;
    client.confirmedMsAgo = Infinity;
    client.ping();
    cluster.clock.run(1);
    expect(sentAtMs - client.confirmedMsAgo).toBeLessThanOrEqual(cutAtMs);
    if (pause === 0) expect([client.ended, client.confirmedMsAgo < Infinity]).toEqual([null, true]);
  }
  expect(client.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
  expect(leader.engine?.status().role).not.toBe('leader');
});

const leaderChanges: Record<string, (cluster: TestCluster, leader: number) => void> = {
  stalls: (cluster, leader) => {
    cluster.replica(leader).pause();
    cluster.clock.run(600);
    cluster.replica(leader).resume();
  },
  restarts: (cluster, leader) => {
    cluster.replica(leader).crash();
    cluster.clock.run(100);
    cluster.replica(leader).start();
  },
};

test.each([
  ['one follower of five voters', 5, false],
  ['one follower of three voters', 3, true],
])('P12 a leader that reaches only %s confirms its sessions only if the two are a quorum', (_name, replicas, isConfirmed) => {
  // The leader does not step down during the whole test.
  const cluster = TestCluster.started(replicas, { electionTimeoutMsMin: 9_000, electionTimeoutMsMax: 9_000, heartbeatIntervalMs: 100 });
  const leader = leaderOf(cluster);
  const follower = (leader % replicas) + 1;
  const client = holder(cluster, follower, '/lock');
  for (const { id } of cluster.replicas) if (id !== leader && id !== follower) cluster.partition(leader, id);
  for (let ping = 0; ping < 10; ping += 1) {
    client.ping();
    cluster.clock.run(200);
  }
  expect(client.confirmedMsAgo <= 200).toBe(isConfirmed);
});

describe('repeated elections', () => {
  test.each(Object.entries(leaderChanges))(
    'a dead session expires, and a live one stays, if every leader %s within a second',
    (_name, change) => {
      const cluster = TestCluster.started();
      holder(cluster, 1, '/dead').disconnect();
      const live = holder(cluster, 1, '/live');
      const diedAtMs = cluster.clock.nowMs;
      let expiredAtMs = Infinity;
      for (let term = 0; term < 20; term += 1) {
        change(cluster, leaderOf(cluster));
        cluster.untilReady();
        if (term % 2 === 0) live.attach(1);
        cluster.clock.run(700);
        if (sessionsOf(cluster) === 1) expiredAtMs = Math.min(expiredAtMs, cluster.clock.nowMs);
      }
      expect(expiredAtMs - diedAtMs).toBeGreaterThanOrEqual(TIMEOUT_MS);
      expect(expiredAtMs - diedAtMs).toBeLessThan(5 * TIMEOUT_MS);
      expect(sessionsOf(cluster)).toBe(1);
      cluster.assertHealthy();
    },
  );
});

test('P12 a session that was listed as silent gets a full timeout from its next confirmation, also under the next leader', () => {
  const cluster = TestCluster.started();
  const client = holder(cluster, 1, '/lock');
  leaderChanges['stalls']?.(cluster, leaderOf(cluster));
  cluster.clock.run(TIMEOUT_MS - 1_000);
  client.ping();
  cluster.clock.run(400);
  const sentAtMs = cluster.clock.nowMs;
  client.ping();
  cluster.clock.run(1);
  expect(client.confirmedMsAgo).toBeLessThan(400);
  client.disconnect();
  leaderChanges['stalls']?.(cluster, leaderOf(cluster));
  cluster.clock.until(() => cluster.leader?.engine?.status().sessions === 0);
  expect(cluster.clock.nowMs - (sentAtMs - client.confirmedMsAgo)).toBeGreaterThanOrEqual(TIMEOUT_MS);
});

test('time without a leader does not count towards the timeout of a silent session', () => {
  const cluster = TestCluster.started();
  const client = holder(cluster, 1, '/lock');
  leaderChanges['stalls']?.(cluster, leaderOf(cluster));
  cluster.clock.run(1_000);
  for (const replica of cluster.replicas) replica.crash();
  cluster.clock.run(60_000);
  cluster.start();
  cluster.untilReady();
  cluster.clock.run(2_000);
  expect(client.attach(2).do({ type: 'exists', path: '/lock', watch: false }).code).toBe(0);
});
