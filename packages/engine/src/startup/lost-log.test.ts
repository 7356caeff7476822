import { decodeTailMarker } from '@grove/storage';
import { address, cluster, outcome, requestChange } from '../testing/member-commands';
import { TestClient, create } from '../testing/test-client';
import type { TestCluster, TestReplica } from '../testing/test-cluster';

/** Simulates a replica whose log store was moved out of its data directory. */
function loseLog(replica: TestReplica): void {
  replica.log.dropRange(new Uint8Array(0), Uint8Array.of(0xff));
}

function tailMarker(replica: TestReplica): ReturnType<typeof decodeTailMarker> {
  return decodeTailMarker(replica.tailMarker.content() ?? new Uint8Array(0));
}

function write(testCluster: TestCluster, path: string): void {
  expect(new TestClient(testCluster).open(testCluster.leader?.id ?? 0).do(create(path)).code).toBe(0);
}

test('a replica without its log keeps its identity, term and vote, and does not vote until it has caught up', () => {
  const { testCluster, leader, follower, other } = cluster();
  other.crash();
  write(testCluster, '/acknowledged');
  testCluster.clock.run(100);
  leader.crash();
  follower.crash();
  const before = tailMarker(follower);
  if (before === null || 'foreignVersion' in before) throw new Error('no tail marker');
  loseLog(follower);

  for (let start = 1; start <= 2; start++) {
    follower.start();
    testCluster.clock.run(500);
    expect(tailMarker(follower)).toMatchObject({ incarnation: before.incarnation, hardState: before.hardState, damaged: true });
    expect(follower.engine?.status().term).toBe(before.hardState.term);
    follower.crash();
  }
  // The follower that lost its log must not vote, because its vote would elect a replica that lacks the acknowledged write.
  other.start();
  for (let start = 1; start <= 2; start++) {
    follower.start();
    testCluster.clock.run(5_000);
    expect(testCluster.leader).toBeUndefined();
    if (start === 1) follower.crash();
  }

  leader.start();
  testCluster.untilReady();
  testCluster.untilConverged();
  testCluster.clock.run(500);
  expect(tailMarker(follower)).toMatchObject({ incarnation: before.incarnation, damaged: false });
  leader.crash();
  testCluster.reset(leader.id);
  testCluster.clock.until(() => testCluster.leader !== undefined && follower.engine?.status().ready === true);
  expect(new TestClient(testCluster).open(follower.id).do({ type: 'exists', path: '/acknowledged', watch: false }).code).toBe(0);
  testCluster.assertHealthy();
});

function expectStop(testCluster: TestCluster, replica: TestReplica, remedy: string): void {
  for (let start = 1; start <= 2; start++) {
    replica.start();
    testCluster.clock.run(500);
    expect(replica.fatal).toEqual(Array.from({ length: start }, () => expect.stringContaining(remedy) as string));
    replica.crash();
  }
}

test('a sole voter that lost its log exits with recovery instructions and writes nothing', () => {
  const { testCluster, leader } = cluster(1);
  write(testCluster, '/a');
  testCluster.clock.run(200);
  leader.crash();
  loseLog(leader);
  const before = tailMarker(leader);
  expectStop(testCluster, leader, 'To restore a backup, run `grove-replica recover --from');
  expect(tailMarker(leader)).toEqual(before);
  expect(leader.log.dump()).toEqual([]);
});

test('a sole voter with a gap in its log exits with recovery instructions', () => {
  const { testCluster, leader } = cluster(1);
  write(testCluster, '/a');
  testCluster.clock.run(200);
  leader.kill();
  leader.log.dropRange(Uint8Array.of(0x62), Uint8Array.of(0x63));
  expectStop(testCluster, leader, 'intact part of the data, run `grove-replica recover`');
});

test('the last voter of a cluster that has shrunk exits if its log is lost, although its settings list three members', () => {
  const { testCluster, leader, follower, other } = cluster();
  for (const removed of [follower, other]) {
    outcome(testCluster, requestChange(leader, { leaving: [removed.id] }));
    removed.crash();
  }
  testCluster.clock.run(200);
  leader.crash();
  loseLog(leader);
  expectStop(testCluster, leader, 'this replica is the only voter');
});

test('the first member of a cluster that has grown is repaired, although its settings list only itself', () => {
  const { testCluster, leader: first } = cluster(1);
  first.overrides = { initialMembers: testCluster.options(first.id).initialMembers };
  for (let added = 0; added < 2; added++) {
    const replica = testCluster.add();
    replica.start();
    outcome(testCluster, requestChange(first, { joining: [address(replica.id)] }));
    testCluster.clock.run(3_000);
  }
  write(testCluster, '/a');
  first.crash();
  loseLog(first);
  first.start();
  testCluster.untilReady();
  testCluster.untilConverged();
  testCluster.assertHealthy();
});
