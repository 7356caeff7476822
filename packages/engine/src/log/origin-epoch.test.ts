import { epochAbove, epochOf } from '../state/startup';
import { address, requestChange, cluster, awaitSuccess, seenBy } from '../testing/member-commands';
import { TestClient, create } from '../testing/test-cluster';
import type { TestCluster, TestReplica } from '../testing/test-cluster';

const HOUR_MS = 3_600_000;

function writes(made: TestCluster, { id }: TestReplica, path: string): void {
  expect(new TestClient(made).open(id).do(create(path)).code).toBe(0);
}

function untilTakenIn(made: TestCluster, { id }: TestReplica): void {
  made.clock.until(() => seenBy(made.leader).includes(id), 20_000);
  made.untilReady();
}

test('S31 a wiped replica can forward writes even if its clock was set back', () => {
  const { testCluster: made, follower } = cluster();
  writes(made, follower, '/before');
  follower.crash();
  const fresh = made.replaced(follower);
  fresh.wallOffsetMs = -HOUR_MS;
  fresh.start();
  made.untilReady();
  for (let life = 0; life < 3; life += 1) {
    writes(made, fresh, `/life${life}`);
    fresh.crash();
    fresh.start();
    made.untilReady();
  }
  made.untilConverged();
  made.assertHealthy();
});

test('writes succeed when a replica ID moves to another data directory and back', () => {
  const { testCluster: made, leader, follower } = cluster();
  writes(made, follower, '/first');
  awaitSuccess(made, requestChange(leader, { leaving: [follower.id] }));
  follower.crash();
  made.clock.run(1_000);
  const second = made.replaced(follower);
  second.start();
  awaitSuccess(made, requestChange(leader, { joining: [address(second.id)] }));
  untilTakenIn(made, second);
  writes(made, second, '/second');
  awaitSuccess(made, requestChange(leader, { leaving: [second.id] }));
  made.clock.run(1_000);
  second.crash();
  made.putBack(follower);
  follower.start();
  awaitSuccess(made, requestChange(leader, { joining: [address(follower.id)] }));
  untilTakenIn(made, follower);
  writes(made, follower, '/third');
  made.untilConverged();
  made.assertHealthy();
});

test.each([0, -HOUR_MS])(
  'writes succeed when a replica ID is reassigned to its original process, which kept running (clock offset of the other process: %i ms)',
  (wallOffsetMs) => {
    const { testCluster: made, leader, follower } = cluster();
    writes(made, follower, '/first');
    awaitSuccess(made, requestChange(leader, { leaving: [follower.id] }));
    made.clock.run(2_000);
    const second = made.duplicate(follower, 'second:7420');
    second.wallOffsetMs = wallOffsetMs;
    second.overrides = { joinsOnly: true };
    second.start();
    awaitSuccess(made, requestChange(leader, { joining: [address(second.id, 'second')] }));
    made.clock.until(() => seenBy(leader).includes(second.id), 20_000);
    made.clock.until(() => second.engine?.status().ready === true);
    const client = new TestClient(made);
    const seen: number[] = [];
    const asked = second.engine;
    asked?.openSession(5_000, (result) => seen.push(result.ok ? 0 : result.code));
    made.clock.until(() => seen.length > 0);
    expect(seen).toEqual([0]);
    awaitSuccess(made, requestChange(leader, { leaving: [second.id] }));
    made.clock.run(2_000);
    second.crash();
    awaitSuccess(made, requestChange(leader, { joining: [address(follower.id)] }));
    untilTakenIn(made, follower);
    expect(client.open(follower.id).do(create('/third')).code).toBe(0);
    made.untilConverged();
    made.assertHealthy();
  },
);

test('writes forwarded by a removed replica are not logged, even before it learns of its removal', () => {
  const { testCluster: made, leader, follower } = cluster();
  const client = new TestClient(made).open(follower.id);
  expect(client.do(create('/before')).code).toBe(0);
  awaitSuccess(made, requestChange(leader, { leaving: [follower.id] }));
  const { commitIndex } = leader.engine?.status() ?? { commitIndex: 0 };
  client.add(create('/late'));
  client.flush();
  made.clock.run(300);
  expect(leader.engine?.status().commitIndex).toBe(commitIndex);
});

test('an epoch exceeds all epochs in the state and those of earlier starts', () => {
  const volume = { incarnation: 'loyw3v28-0001020304050607', epoch: 1_000 };
  expect(epochAbove({ ...volume, boots: 1 }, 0)).toBe(1_000);
  let last = 5_000;
  let before = 0;
  for (let boots = 1; boots < 50; boots += 1) {
    const epoch = epochAbove({ ...volume, epoch: volume.epoch + boots, boots }, last);
    expect(epoch).toBeGreaterThan(Math.max(last, before));
    // Only every third process start writes an entry, so the state does not record the other epochs.
    if (boots % 3 === 0) last = epoch;
    before = epoch;
  }
  const other = epochAbove({ incarnation: 'loyw3v28-0001020404050607', epoch: 1_000, boots: 1 }, 5_000);
  expect(other).not.toBe(epochAbove({ ...volume, boots: 1 }, 5_000));
});

test('an epoch is normally derived from the creation time of the data directory and the start count, as in older versions', () => {
  const incarnation = 'loyw3v28-0001020304050607';
  let last = epochOf(incarnation, 1);
  for (let boots = 2; boots < 5; boots += 1) {
    const epoch = epochAbove({ incarnation, epoch: epochOf(incarnation, boots), boots }, last);
    expect(epoch).toBe(last + 1);
    last = epoch;
  }
});
