import { encodeConfig } from '@grove/storage';
import { encodeControl } from '@grove/wire';
import { address, awaitSuccess, cluster, requestChange, seenBy } from '../testing/member-commands';
import { TestClient, create } from '../testing/test-client';
import type { TestCluster, TestReplica } from '../testing/test-cluster';

const ALL = '1,2,3';

/** Returns settings that give this replica a different address than its registered one. */
function settingsWith(testCluster: TestCluster, { id }: TestReplica, host: string) {
  const { initialMembers } = testCluster.options(id);
  return { initialMembers: initialMembers.map((member) => (member.id === id ? { ...member, peerAddress: `${host}:7420` } : member)) };
}

function volumeOf(testCluster: TestCluster, { id }: TestReplica): string | undefined {
  return testCluster.leader?.engine?.status().config.members.find((member) => member.id === id)?.incarnation;
}

describe("a second process with a voter's ID", () => {
  test.each([
    ['while the voter is up', 'r', 'stop that process'],
    ['with its own address while the voter is up', 'double', 'stop that process'],
    ['while the voter is down', 'r', 'unreachable at the registered address'],
    ['with its own address while the voter is down', 'double', 'grove member move'],
  ])('a duplicate process started %s does not take over the vote', (where, host, words) => {
    const { testCluster, leader, follower, other } = cluster();
    const volume = volumeOf(testCluster, follower);
    const double = testCluster.duplicate(follower, 'double:7420');
    if (host === 'double') double.overrides = settingsWith(testCluster, follower, host);
    if (where.includes('down')) {
      follower.crash();
      testCluster.clock.run(1_000);
    }
    double.start();
    testCluster.clock.run(5_000);
    expect([seenBy(leader).join(), volumeOf(testCluster, follower)]).toEqual([ALL, volume]);
    expect(double.engine?.status().ready).toBe(false);
    expect(leader.logLines.filter((line) => line.includes(words))).toHaveLength(1);
    // The real member can still vote.
    if (follower.engine === null) follower.start();
    testCluster.untilReady();
    other.crash();
    testCluster.clock.run(1_000);
    expect(new TestClient(testCluster).open(follower.id).do(create('/on')).code).toBe(0);
    testCluster.assertHealthy();
  });

  test('does not interfere with a wiped member that rejoins at its registered address', () => {
    const { testCluster, leader, follower } = cluster();
    testCluster.duplicate(follower, 'double:7420').start();
    follower.crash();
    const fresh = testCluster.replaced(follower);
    fresh.overrides = { joinsOnly: true };
    fresh.start();
    const volumes = new Set<string | undefined>();
    for (let at = 0; at < 10_000; at += 10) {
      testCluster.clock.run(10);
      volumes.add(volumeOf(testCluster, follower));
    }
    expect([seenBy(leader).join(), volumes.size, fresh.engine?.status().ready]).toEqual([ALL, 2, true]);
    expect(volumes).toContain(fresh.engine?.incarnation);
  });

  test('is not admitted for a newly added member unless it is at the registered address', () => {
    const { testCluster, leader } = cluster();
    const added = testCluster.add();
    const double = testCluster.duplicate(added, 'double:7420');
    double.start();
    awaitSuccess(testCluster, requestChange(leader, { joining: [address(4)] }));
    testCluster.clock.run(3_000);
    expect([seenBy(leader).join(), volumeOf(testCluster, added)]).toEqual(['1,2,3,-4', '']);
    added.start();
    testCluster.clock.until(() => seenBy(leader).join() === '1,2,3,4');
    expect(volumeOf(testCluster, added)).toBe(added.engine?.incarnation);
  });
});

test('a member on a new machine is admitted after its address is updated; until then the leader logs how to update it', () => {
  const { testCluster, leader, follower } = cluster();
  follower.crash();
  const fresh = testCluster.replaced(follower);
  fresh.peerAddress = 'new:7420';
  fresh.overrides = settingsWith(testCluster, follower, 'new');
  fresh.start();
  testCluster.clock.run(6_000);
  expect(seenBy(leader).join()).toBe(ALL);
  for (const { logLines } of [leader, fresh]) expect(logLines.some((line) => line.includes('grove member move'))).toBe(true);
  awaitSuccess(testCluster, requestChange(leader, { joining: [address(follower.id, 'new')] }));
  testCluster.clock.until(() => seenBy(leader).join() === ALL && volumeOf(testCluster, fresh) === fresh.engine?.incarnation);
  testCluster.untilReady();
  testCluster.untilConverged();
  testCluster.assertHealthy();
});

test('a newly admitted replica without a leader ignores removal notices that predate its admission', () => {
  const { testCluster, leader, other } = cluster();
  const before = leader.engine?.status().config ?? { members: [] };
  const added = testCluster.add();
  added.start();
  awaitSuccess(testCluster, requestChange(leader, { joining: [address(4)] }));
  testCluster.clock.until(() => seenBy(added).length > 0);
  for (const { id } of testCluster.replicas) testCluster.partition(4, id);
  testCluster.clock.run(1_000);
  const reply = {
    type: 'probeReply',
    replica: other.id,
    incarnation: '',
    formed: true,
    version: 1,
    challenge: 0,
    featureLevel: 0,
    lineage: { id: '', earlierIds: [] },
  } as const;
  added.engine?.onPeerMessage(other.id, 'control', encodeControl({ ...reply, initialConfig: encodeConfig(before) }));
  expect(added.logLines.filter((line) => line.includes('was removed from the cluster'))).toEqual([]);
});
