import { encodeConfig } from '@grove/storage';
import { encodeControl } from '@grove/wire';
import { address, requestChange, cluster, awaitSuccess, seenBy } from '../testing/member-commands';
import { TestClient, create } from '../testing/test-cluster';
import type { TestCluster, TestReplica } from '../testing/test-cluster';

const ALL = '1,2,3';

/** Returns settings that give this replica a different address than its registered one. */
function settingsWith(made: TestCluster, { id }: TestReplica, host: string) {
  const { initialMembers } = made.options(id);
  return { initialMembers: initialMembers.map((member) => (member.id === id ? { ...member, peerAddress: `${host}:7420` } : member)) };
}

function volumeOf(made: TestCluster, { id }: TestReplica): string | undefined {
  return made.leader?.engine?.status().config.members.find((member) => member.id === id)?.incarnation;
}

describe("a second process with a voter's ID", () => {
  test.each([
    ['while the voter is up', 'r', 'stop that process'],
    ['with its own address while the voter is up', 'double', 'stop that process'],
    ['while the voter is down', 'r', 'unreachable at the registered address'],
    ['with its own address while the voter is down', 'double', 'grove member move'],
  ])('a duplicate process started %s does not take over the vote', (where, host, words) => {
    const { testCluster: made, leader, follower, other } = cluster();
    const volume = volumeOf(made, follower);
    const double = made.duplicate(follower, 'double:7420');
    if (host === 'double') double.overrides = settingsWith(made, follower, host);
    if (where.includes('down')) {
      follower.crash();
      made.clock.run(1_000);
    }
    double.start();
    made.clock.run(5_000);
    expect([seenBy(leader).join(), volumeOf(made, follower)]).toEqual([ALL, volume]);
    expect(double.engine?.status().ready).toBe(false);
    expect(leader.logLines.filter((line) => line.includes(words))).toHaveLength(1);
    // The real member can still vote.
    if (follower.engine === null) follower.start();
    made.untilReady();
    other.crash();
    made.clock.run(1_000);
    expect(new TestClient(made).open(follower.id).do(create('/on')).code).toBe(0);
    made.assertHealthy();
  });

  test('does not interfere with a wiped member that rejoins at its registered address', () => {
    const { testCluster: made, leader, follower } = cluster();
    made.duplicate(follower, 'double:7420').start();
    follower.crash();
    const fresh = made.replaced(follower);
    fresh.overrides = { joinsOnly: true };
    fresh.start();
    const volumes = new Set<string | undefined>();
    for (let at = 0; at < 10_000; at += 10) {
      made.clock.run(10);
      volumes.add(volumeOf(made, follower));
    }
    expect([seenBy(leader).join(), volumes.size, fresh.engine?.status().ready]).toEqual([ALL, 2, true]);
    expect(volumes).toContain(fresh.engine?.incarnation);
  });

  test('is not admitted for a newly added member unless it is at the registered address', () => {
    const { testCluster: made, leader } = cluster();
    const added = made.add();
    const double = made.duplicate(added, 'double:7420');
    double.start();
    awaitSuccess(made, requestChange(leader, { joining: [address(4)] }));
    made.clock.run(3_000);
    expect([seenBy(leader).join(), volumeOf(made, added)]).toEqual(['1,2,3,-4', '']);
    added.start();
    made.clock.until(() => seenBy(leader).join() === '1,2,3,4');
    expect(volumeOf(made, added)).toBe(added.engine?.incarnation);
  });
});

test('a member on a new machine is admitted after its address is updated; until then the leader logs how to update it', () => {
  const { testCluster: made, leader, follower } = cluster();
  follower.crash();
  const fresh = made.replaced(follower);
  fresh.peerAddress = 'new:7420';
  fresh.overrides = settingsWith(made, follower, 'new');
  fresh.start();
  made.clock.run(6_000);
  expect(seenBy(leader).join()).toBe(ALL);
  for (const { logLines: said } of [leader, fresh]) expect(said.some((line) => line.includes('grove member move'))).toBe(true);
  awaitSuccess(made, requestChange(leader, { joining: [address(follower.id, 'new')] }));
  made.clock.until(() => seenBy(leader).join() === ALL && volumeOf(made, fresh) === fresh.engine?.incarnation);
  made.untilReady();
  made.untilConverged();
  made.assertHealthy();
});

test('a newly admitted replica without a leader ignores removal notices that predate its admission', () => {
  const { testCluster: made, leader, other } = cluster();
  const before = leader.engine?.status().config ?? { members: [] };
  const added = made.add();
  added.start();
  awaitSuccess(made, requestChange(leader, { joining: [address(4)] }));
  made.clock.until(() => seenBy(added).length > 0);
  for (const { id } of made.replicas) made.partition(4, id);
  made.clock.run(1_000);
  const reply = {
    type: 'probeReply',
    replica: other.id,
    incarnation: '',
    formed: true,
    version: 1,
    challenge: 0,
    featureLevel: 0,
    lineage: { clusterId: '', earlierClusterIds: [] },
  } as const;
  added.engine?.onPeerMessage(other.id, 'control', encodeControl({ ...reply, initialConfig: encodeConfig(before) }));
  expect(added.logLines.filter((line) => line.includes('was removed from the cluster'))).toEqual([]);
});
