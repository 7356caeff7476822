import { ErrorCode } from '@grove/wire';
import { encodeRaftMessage } from '../consensus/peer-codec';
import { address, awaitSuccess, cluster, requestChange } from '../testing/member-commands';
import { TestClient, create } from '../testing/test-client';
import type { TestCluster, TestReplica } from '../testing/test-cluster';

const TIMEOUT_MS = 6_000;

function lockHolder(testCluster: TestCluster, replica: TestReplica): TestClient {
  const client = new TestClient(testCluster).open(replica.id, TIMEOUT_MS);
  expect(client.do(create('/lock', '', 'ephemeral')).code).toBe(0);
  return client;
}

/** Opens a Watch stream. Returns an array to which the stream's result code is appended when the stream ends. */
function watch({ engine }: TestReplica): number[] {
  const codes: number[] = [];
  const call = { path: '/', recursive: true, startCursor: new Uint8Array(0), types: [], minZxid: 0 };
  engine?.openWatch(call, { send: () => undefined, backlogBytes: () => 0, end: (code) => codes.push(code) });
  return codes;
}

function expectLockKept(client: TestClient, at: TestReplica): void {
  expect(client.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
  expect(client.attach(at.id).do({ type: 'exists', path: '/lock', watch: false }).code).toBe(0);
}

test.each(['follower', 'leader'] as const)(
  'a removed %s disconnects its clients immediately and rejects calls until it is added again',
  (role) => {
    const { testCluster, other, ...roles } = cluster();
    const removed = roles[role];
    const client = lockHolder(testCluster, removed);
    const watchEnds = watch(removed);
    awaitSuccess(testCluster, requestChange(removed, { leaving: [removed.id] }));
    testCluster.clock.run(5);
    expect(watchEnds).toEqual([ErrorCode.CONNECTIONLOSS]);
    expectLockKept(client, other);

    const codes: number[] = [];
    removed.engine?.keepAlive({ sessionId: client.sessionId, sessionSecret: client.secret }, (result) =>
      codes.push(result.ok ? 0 : result.code),
    );
    removed.engine?.openSession(TIMEOUT_MS, (result) => codes.push(result.ok ? 0 : result.code));
    expect(codes).toEqual([ErrorCode.CONNECTIONLOSS, ErrorCode.CONNECTIONLOSS]);
    expect(watch(removed)).toEqual([ErrorCode.CONNECTIONLOSS]);
    expect(new TestClient(testCluster).open(removed.id, TIMEOUT_MS, true).ended?.message).toContain('removed');

    awaitSuccess(testCluster, requestChange(other, { joining: [address(removed.id)] }));
    testCluster.untilReady();
    expect(new TestClient(testCluster).open(removed.id).do(create('/again')).code).toBe(0);
    testCluster.assertHealthy();
  },
);

test('a partitioned replica disconnects a client early enough for it to keep its locks', () => {
  const { testCluster, leader, follower, other } = cluster();
  const client = lockHolder(testCluster, follower);
  for (const { id } of [leader, other]) testCluster.partition(follower.id, id);
  testCluster.clock.run(TIMEOUT_MS / 2);
  expectLockKept(client, other);
});

test.each(['leader', 'follower'] as const)(
  'P12 a partitioned %s that keeps stalling disconnects a client before its session expires',
  (role) => {
    const { testCluster, ...roles } = cluster();
    const isolated = roles[role];
    const client = lockHolder(testCluster, isolated);
    for (const { id } of [roles.leader, roles.follower, roles.other]) if (id !== isolated.id) testCluster.partition(isolated.id, id);
    for (let elapsedMs = 0; elapsedMs < 0.8 * TIMEOUT_MS; elapsedMs += 270) {
      isolated.pause();
      testCluster.clock.run(250);
      isolated.resume();
      testCluster.clock.run(20);
    }
    expect(client.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
  },
);

test('P12 the last frame of a partitioned replica counts as unconfirmed', () => {
  const { testCluster, leader, follower, other } = cluster();
  const client = new TestClient(testCluster);
  let isHeld: boolean | undefined;
  const send = (frame: Uint8Array): void => {
    client.see(frame);
    isHeld = stream?.awaitsConfirmation?.(1_000, () => undefined);
  };
  const stream = follower.engine?.openStream({ send, backlogBytes: () => 0, end: () => undefined });
  if (stream === undefined) throw new Error('the follower is down');
  client.openOver(stream, TIMEOUT_MS);
  testCluster.clock.run(200);
  expect(isHeld).toBe(false);
  for (const { id } of [leader, other]) testCluster.partition(follower.id, id);
  testCluster.clock.run(TIMEOUT_MS / 2);
  expect([client.ended?.code, isHeld]).toEqual([ErrorCode.CONNECTIONLOSS, true]);
});

// Under overload, heartbeats wait in the sockets, and many live sessions are close to their timeout.
test.each([0.5, 0.7])('an election disconnects no session whose last heartbeat is %d timeouts old', (age) => {
  const { testCluster, leader, follower, other } = cluster();
  const clients = [follower, other].map(({ id }) => new TestClient(testCluster).open(id, TIMEOUT_MS));
  testCluster.clock.run(age * TIMEOUT_MS);
  leader.pause();
  testCluster.clock.run(2_000);
  expect(clients.map(({ ended }) => ended)).toEqual([null, null]);
});

test('a leader that briefly loses its quorum disconnects no session whose heartbeat is late', () => {
  const { testCluster, leader, follower, other } = cluster();
  const client = lockHolder(testCluster, leader);
  other.kill();
  testCluster.clock.run(0.7 * TIMEOUT_MS);
  follower.pause();
  testCluster.clock.run(700);
  expect(testCluster.leader).toBeUndefined();
  follower.resume();
  testCluster.clock.run(1_000);
  expect(client.ended).toBeNull();
});

test("P13 a client with a pending write is disconnected within 3 s after its replica's disk hangs and a new term begins", () => {
  const { testCluster, leader, follower, other } = cluster();
  const client = lockHolder(testCluster, follower);
  jest.spyOn(follower.journal, 'write').mockImplementation(() => undefined);
  leader.engine?.transferLeadership(other.id, () => undefined);
  testCluster.clock.run(100);
  client.add(create('/a'));
  client.flush();
  testCluster.clock.run(2_900);
  expectLockKept(client, leader);
});

test('a replica disconnects its clients when a snapshot transfer starts, not when it ends', () => {
  const { testCluster, leader, follower } = cluster(3);
  const client = lockHolder(testCluster, follower);
  const chunk = encodeRaftMessage({
    type: 'snapshotChunk',
    term: leader.engine?.status().term ?? 0,
    meta: { index: 1_000, term: 1, chain: 1, config: leader.engine?.status().config ?? { members: [] } },
    chunk: 0,
    chunks: 100,
    data: new Uint8Array(8),
  });
  testCluster.send(leader.id, follower.id, chunk.channel, chunk.bytes);
  testCluster.clock.run(100);
  expectLockKept(client, leader);
});
