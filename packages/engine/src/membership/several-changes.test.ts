import { ErrorCode } from '@grove/wire';
import { address, awaitSuccess, cluster, codeOf, list, membersOf, requestChange, seenBy } from '../testing/member-commands';
import { TestClient, create } from '../testing/test-client';
import type { TestCluster, TestReplica } from '../testing/test-cluster';

/** Starts new replicas with empty data directories. */
function come(testCluster: TestCluster, count: number): TestReplica[] {
  return Array.from({ length: count }, () => {
    const replica = testCluster.add();
    replica.start();
    return replica;
  });
}

function untilSeen(testCluster: TestCluster, replicas: readonly (TestReplica | undefined)[], members: readonly number[]): void {
  testCluster.clock.until(() => replicas.every((replica) => seenBy(replica).join() === members.join()), 20_000);
}

test('S21 replaces all three voters at once, and none leaves before the new ones can vote', () => {
  const { testCluster, leader, follower } = cluster();
  const client = new TestClient(testCluster).open(follower.id);
  const pending = requestChange(leader, { joining: [4, 5, 6].map((id) => address(id)), replacing: [1, 2, 3] });
  expect(awaitSuccess(testCluster, pending).members.map(({ replaced }) => replaced === true)).toEqual([
    true,
    true,
    true,
    false,
    false,
    false,
  ]);
  const [four, five] = come(testCluster, 2);
  testCluster.clock.run(3_000);
  expect(seenBy(follower).map(Math.abs)).toEqual([1, 2, 3, 4, 5, 6]);
  expect(client.do(create('/before')).code).toBe(0);
  const [six] = come(testCluster, 1);
  untilSeen(testCluster, [four, five, six], [4, 5, 6]);
  testCluster.clock.run(2_000);
  for (const replica of testCluster.replicas.slice(0, 3)) {
    expect(replica.engine?.status().ready).toBe(false);
    expect(replica.logLines.some((line) => line.includes('was removed from the cluster'))).toBe(true);
    replica.crash();
  }
  const later = new TestClient(testCluster).open(4);
  expect(later.do({ type: 'getData', path: '/before', watch: false }).code).toBe(0);
  expect(later.do(create('/after')).code).toBe(0);
});

test('a voter being replaced stays if its replacement is removed', () => {
  const { testCluster, follower } = cluster();
  awaitSuccess(testCluster, requestChange(follower, { joining: [address(4)], replacing: [2] }));
  const { members } = awaitSuccess(testCluster, requestChange(follower, { leaving: [4] }));
  expect(members.every(({ voter, replaced }) => voter && replaced !== true)).toBe(true);
});

test('removing one of two new members cancels both replacements, so that no voter leaves without a successor', () => {
  const { testCluster, follower } = cluster();
  awaitSuccess(testCluster, requestChange(follower, { joining: [address(4)], replacing: [1] }));
  awaitSuccess(testCluster, requestChange(follower, { joining: [address(5)], replacing: [2] }));
  const { members } = awaitSuccess(testCluster, requestChange(follower, { leaving: [5] }));
  expect(members.map(({ replica, replaced }) => [replica, replaced === true])).toEqual([1, 2, 3, 4].map((id) => [id, false]));
});

test('removes two of five voters at once, including the leader that receives the request', () => {
  const { testCluster, leader, follower } = cluster(5);
  const left = awaitSuccess(testCluster, requestChange(leader, { leaving: [leader.id, follower.id] }));
  expect(membersOf(left)).toHaveLength(3);
  const stays = testCluster.replicas.filter(({ id }) => left.members.some(({ replica }) => replica === id));
  for (const replica of [leader, follower, stays[0]]) replica?.crash();
  // The remaining voters still accept writes.
  expect(new TestClient(testCluster).open(stays[1]?.id ?? 0).do(create('/on')).code).toBe(0);
});

test('S29 an observer serves clients and is promoted only on request, not after its address changes or its data directory is wiped', () => {
  const { testCluster, follower } = cluster();
  expect(awaitSuccess(testCluster, requestChange(follower, { observing: [address(4)] })).members[3]).toMatchObject({
    voter: false,
    observer: true,
  });
  const [observer] = come(testCluster, 1);
  testCluster.clock.until(() => observer?.engine?.status().ready === true);
  const client = new TestClient(testCluster).open(4);
  expect(client.do(create('/by-observer')).code).toBe(0);
  const isObserver = (): boolean => {
    testCluster.clock.run(2_000);
    const member = list(testCluster, follower).members[3];
    return member?.observer === true && !member.voter && member.incarnation !== '';
  };
  expect(isObserver()).toBe(true);
  awaitSuccess(testCluster, requestChange(follower, { joining: [{ ...address(4), clientAddress: 'r4:7777' }] }));
  expect(isObserver()).toBe(true);
  testCluster.replica(4).crash();
  testCluster.replaced(testCluster.replica(4)).start();
  expect(isObserver()).toBe(true);
  awaitSuccess(testCluster, requestChange(follower, { promoting: [4] }));
  untilSeen(testCluster, testCluster.replicas, [1, 2, 3, 4]);
  // Demote replica 4 to an observer again.
  expect(membersOf(awaitSuccess(testCluster, requestChange(follower, { observing: [address(4)] })))).toEqual([1, 2, 3, -4]);
  expect(isObserver()).toBe(true);
});

test("a dry run returns the resulting membership and each member's lag, and changes nothing", () => {
  const { testCluster, leader, follower, other } = cluster();
  const dryRunResult = awaitSuccess(testCluster, requestChange(follower, { joining: [address(4)], leaving: [other.id], dryRun: true }));
  expect(membersOf(dryRunResult)).toEqual([...[leader.id, follower.id].sort(), -4]);
  expect(dryRunResult.dryRun).toMatchObject({
    code: 0,
    members: [{ heard: true, behind: 0 }, { heard: true }, { replica: 4, heard: false }],
  });
  other.crash();
  testCluster.clock.run(2_000);
  const unsafe = awaitSuccess(testCluster, requestChange(leader, { leaving: [follower.id], dryRun: true }));
  expect(unsafe.dryRun?.code).toBe(ErrorCode.NEWCONFIGNOQUORUM);
  expect(unsafe.dryRun?.members.find(({ replica }) => replica === other.id)?.heard).toBe(false);
  // An invalid change also fails in a dry run.
  expect(codeOf(testCluster, requestChange(follower, { leaving: [8], dryRun: true }))).toBe(ErrorCode.BADARGUMENTS);
  expect(list(testCluster, follower)).toMatchObject({ version: 0, members: [{ replica: 1 }, { replica: 2 }, { replica: 3 }] });
});
