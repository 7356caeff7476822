import { ErrorCode } from '@grove/wire';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const TIMEOUT_MS = 4_000;

test('S34 an expired session is not confirmed even if its replica has not applied the expiry (etcd 20615)', () => {
  // The replica would otherwise disconnect its clients first.
  const cluster = TestCluster.started(3, { lagMsMax: 60_000 });
  const leader = cluster.leader?.id ?? 0;
  const host = leader === 1 ? 2 : 1;
  const client = new TestClient(cluster).open(host, TIMEOUT_MS);
  const neighbour = new TestClient(cluster).open(host, TIMEOUT_MS);
  expect(client.do(create('/lock', '', 'ephemeral')).code).toBe(0);
  neighbour.ping();
  cluster.untilConverged();
  // Drop appends to the session's replica, but deliver heartbeats, reports and their replies.
  const send = cluster.send.bind(cluster);
  let isCut = true;
  cluster.send = (from, to, channel, bytes) => {
    if (!isCut || channel !== 'append' || to !== host) send(from, to, channel, bytes);
  };
  const other = new TestClient(cluster).open(leader, 40_000);
  cluster.clock.until(() => {
    neighbour.ping();
    cluster.clock.run(100);
    return other.do({ type: 'exists', path: '/lock', watch: false }).code === ErrorCode.NONODE;
  }, 3 * TIMEOUT_MS);
  expect(other.do(create('/lock')).code).toBe(0);
  // The client pings after its session has expired. If the ping were confirmed, the client would believe that it holds the lock at the same
  // time as the new owner.
  for (let round = 0; round < 10; round += 1) {
    client.ping();
    neighbour.ping();
    cluster.clock.run(150);
  }
  client.ping();
  neighbour.ping();
  cluster.clock.run(1);
  expect(client.confirmedMsAgo).toBeGreaterThan(TIMEOUT_MS);
  expect(neighbour.confirmedMsAgo).toBeLessThan(300);
  isCut = false;
  cluster.clock.until(() => client.ended !== null);
  expect(client.ended?.code).toBe(ErrorCode.SESSIONEXPIRED);
  expect(neighbour.ended).toBeNull();
  cluster.assertHealthy();
});

test('S34 a session connected to the leader is not confirmed while its expiry entry is uncommitted', () => {
  // With two voters, the leader is not replaced for failing to commit the entry.
  const cluster = TestCluster.started(2);
  const leader = cluster.leader?.id ?? 0;
  const client = new TestClient(cluster).open(leader, TIMEOUT_MS);
  const neighbour = new TestClient(cluster).open(leader, TIMEOUT_MS);
  for (const each of [client, neighbour]) each.do({ type: 'exists', path: '/', watch: false });
  const send = cluster.send.bind(cluster);
  let isCut = true;
  cluster.send = (from, to, channel, bytes) => {
    if (!isCut || channel !== 'append') send(from, to, channel, bytes);
  };
  for (let passedMs = 0; passedMs < TIMEOUT_MS + 1_000; passedMs += 100) {
    neighbour.ping();
    cluster.clock.run(100);
  }
  for (let round = 0; round < 3; round += 1) {
    client.ping();
    neighbour.ping();
    cluster.clock.run(150);
  }
  expect(client.confirmedMsAgo).toBeGreaterThan(TIMEOUT_MS);
  expect(neighbour.confirmedMsAgo).toBeLessThan(300);
  isCut = false;
  cluster.clock.until(() => client.ended !== null);
  expect([client.ended?.code, neighbour.ended]).toEqual([ErrorCode.SESSIONEXPIRED, null]);
  cluster.assertHealthy();
});

test.each([
  ['leader', 'before'],
  ['follower', 'before'],
  ['follower', 'after'],
  ['follower', 'long before'],
])('a %s does not wait for the next report if its client sends a request %s output is held', (role, order) => {
  const cluster = TestCluster.started(3);
  const host = cluster.replicas.find((replica) => (replica === cluster.leader) === (role === 'leader'));
  const client = new TestClient(cluster);
  const stream = host?.engine?.openStream({ send: (frame) => client.see(frame), backlogBytes: () => 0, end: () => undefined });
  if (stream === undefined) throw new Error('the replica is down');
  client.openOver(stream, TIMEOUT_MS);
  // The pauses differ, so that the requests arrive at every distance from the periodic report.
  for (let pauseMs = 1_500; pauseMs < 1_600; pauseMs += 13) {
    cluster.clock.run(pauseMs);
    let isConfirmed = false;
    if (order !== 'after') client.ping();
    // The periodic report has then been sent, but its reply waits for the next heartbeat.
    if (order === 'long before') cluster.clock.run(100);
    expect(stream.awaitsConfirmation?.(TIMEOUT_MS / 3, () => (isConfirmed = true))).toBe(true);
    if (order === 'after') client.ping();
    cluster.clock.run(10);
    expect(isConfirmed).toBe(true);
  }
});
