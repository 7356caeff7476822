import { TestCluster } from './testing/cluster';

function idleCluster(settings = {}) {
  const cluster = new TestCluster(settings);
  cluster.elect(1);
  cluster.advance(3_000);
  return cluster;
}

function roundsIn(cluster: TestCluster, ms: number) {
  let rounds = 0;
  cluster.delivered = ({ to, message }) => {
    if (to === 2 && message.type === 'heartbeat' && message.round !== 0) rounds += 1;
  };
  cluster.advance(ms);
  return rounds;
}

test.each([
  [20, 25],
  [50, 10],
  [80, 10],
  [100, 10],
])('an idle leader with an interval of %i ms sends %i rounds per second', (heartbeatIntervalMs, rounds) => {
  expect(roundsIn(idleCluster({ options: { heartbeatIntervalMs } }), 1_000)).toBe(rounds);
});

test.each<[string, (cluster: TestCluster) => unknown]>([
  ['a write', (cluster) => cluster.propose('a')],
  ['the crash of a follower', (cluster) => cluster.crash(3)],
  ['a pause', (cluster) => (cluster.nowMs += 150)],
])('%s restores the configured interval', (_, disturb) => {
  const cluster = idleCluster();
  disturb(cluster);
  cluster.advance(100);
  expect(roundsIn(cluster, 500)).toBe(10);
});
