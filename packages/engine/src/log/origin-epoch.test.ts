import { epochAbove, epochOf } from '../startup/startup';
import { address, awaitSuccess, cluster, requestChange, seenBy } from '../testing/member-commands';
import { TestClient, create } from '../testing/test-client';
import type { TestCluster, TestReplica } from '../testing/test-cluster';

const HOUR_MS = 3_600_000;

function writes(testCluster: TestCluster, { id }: TestReplica, path: string): void {
  expect(new TestClient(testCluster).open(id).do(create(path)).code).toBe(0);
}

function untilTakenIn(testCluster: TestCluster, { id }: TestReplica): void {
  testCluster.clock.until(() => seenBy(testCluster.leader).includes(id), 20_000);
  testCluster.untilReady();
}

test('S31 a wiped replica can forward writes even if its clock was set back', () => {
  const { testCluster, follower } = cluster();
  writes(testCluster, follower, '/before');
  follower.crash();
  const fresh = testCluster.replaced(follower);
  fresh.wallOffsetMs = -HOUR_MS;
  fresh.start();
  testCluster.untilReady();
  for (let run = 0; run < 3; run += 1) {
    writes(testCluster, fresh, `/life${run}`);
    fresh.crash();
    fresh.start();
    testCluster.untilReady();
  }
  testCluster.untilConverged();
  testCluster.assertHealthy();
});

test('writes succeed when a replica ID moves to another data directory and back', () => {
  const { testCluster, leader, follower } = cluster();
  writes(testCluster, follower, '/first');
  awaitSuccess(testCluster, requestChange(leader, { leaving: [follower.id] }));
  follower.crash();
  testCluster.clock.run(1_000);
  const second = testCluster.replaced(follower);
  second.start();
  awaitSuccess(testCluster, requestChange(leader, { joining: [address(second.id)] }));
  untilTakenIn(testCluster, second);
  writes(testCluster, second, '/second');
  awaitSuccess(testCluster, requestChange(leader, { leaving: [second.id] }));
  testCluster.clock.run(1_000);
  second.crash();
  testCluster.putBack(follower);
  follower.start();
  awaitSuccess(testCluster, requestChange(leader, { joining: [address(follower.id)] }));
  untilTakenIn(testCluster, follower);
  writes(testCluster, follower, '/third');
  testCluster.untilConverged();
  testCluster.assertHealthy();
});

test.each([0, -HOUR_MS])(
  'writes succeed when a replica ID is reassigned to its original process, which kept running (clock offset of the other process: %i ms)',
  (wallOffsetMs) => {
    const { testCluster, leader, follower } = cluster();
    writes(testCluster, follower, '/first');
    awaitSuccess(testCluster, requestChange(leader, { leaving: [follower.id] }));
    testCluster.clock.run(2_000);
    const second = testCluster.duplicate(follower, 'second:7420');
    second.wallOffsetMs = wallOffsetMs;
    second.overrides = { joinsOnly: true };
    second.start();
    awaitSuccess(testCluster, requestChange(leader, { joining: [address(second.id, 'second')] }));
    testCluster.clock.until(() => seenBy(leader).includes(second.id), 20_000);
    testCluster.clock.until(() => second.engine?.status().ready === true);
    const client = new TestClient(testCluster);
    const seen: number[] = [];
    const secondEngine = second.engine;
    secondEngine?.openSession(5_000, (result) => seen.push(result.ok ? 0 : result.code));
    testCluster.clock.until(() => seen.length > 0);
    expect(seen).toEqual([0]);
    awaitSuccess(testCluster, requestChange(leader, { leaving: [second.id] }));
    testCluster.clock.run(2_000);
    second.crash();
    awaitSuccess(testCluster, requestChange(leader, { joining: [address(follower.id)] }));
    untilTakenIn(testCluster, follower);
    expect(client.open(follower.id).do(create('/third')).code).toBe(0);
    testCluster.untilConverged();
    testCluster.assertHealthy();
  },
);

test('writes forwarded by a removed replica are not logged, even before it learns of its removal', () => {
  const { testCluster, leader, follower } = cluster();
  const client = new TestClient(testCluster).open(follower.id);
  expect(client.do(create('/before')).code).toBe(0);
  awaitSuccess(testCluster, requestChange(leader, { leaving: [follower.id] }));
  const { commitIndex } = leader.engine?.status() ?? { commitIndex: 0 };
  client.add(create('/late'));
  client.flush();
  testCluster.clock.run(300);
  expect(leader.engine?.status().commitIndex).toBe(commitIndex);
});

test('an epoch exceeds all epochs in the state and those of earlier starts', () => {
  const volume = { incarnation: 'loyw3v28-0001020304050607', epoch: 1_000 };
  expect(epochAbove({ ...volume, bootCounter: 1 }, 0)).toBe(1_000);
  let last = 5_000;
  let before = 0;
  for (let bootCounter = 1; bootCounter < 50; bootCounter += 1) {
    const epoch = epochAbove({ ...volume, epoch: volume.epoch + bootCounter, bootCounter }, last);
    expect(epoch).toBeGreaterThan(Math.max(last, before));
    // Only every third process start writes an entry, so the state does not record the epochs of the other starts.
    if (bootCounter % 3 === 0) last = epoch;
    before = epoch;
  }
  const other = epochAbove({ incarnation: 'loyw3v28-0001020404050607', epoch: 1_000, bootCounter: 1 }, 5_000);
  expect(other).not.toBe(epochAbove({ ...volume, bootCounter: 1 }, 5_000));
});

test('an epoch is normally derived from the creation time of the data directory and the start count', () => {
  const incarnation = 'loyw3v28-0001020304050607';
  let last = epochOf(incarnation, 1);
  for (let bootCounter = 2; bootCounter < 5; bootCounter += 1) {
    const epoch = epochAbove({ incarnation, epoch: epochOf(incarnation, bootCounter), bootCounter }, last);
    expect(epoch).toBe(last + 1);
    last = epoch;
  }
});
