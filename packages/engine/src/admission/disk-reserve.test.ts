import { ErrorCode } from '@grove/wire';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const RESERVE = 1e9;

function cluster(): TestCluster {
  return TestCluster.started(3, { diskReserveBytes: RESERVE });
}

const low = (testCluster: TestCluster, id: number): boolean => testCluster.replica(id).engine?.status().diskLow === true;
const refuses = (testCluster: TestCluster, id: number): boolean => testCluster.replica(id).engine?.status().refusedForDisk === true;

function fill(testCluster: TestCluster, ids: readonly number[], freeBytes = RESERVE - 1): void {
  for (const id of ids) testCluster.replica(id).freeBytes = freeBytes;
  testCluster.clock.until(() => ids.every((id) => low(testCluster, id)));
  testCluster.clock.run(500);
}

test('S08 rejects writes that add data while a majority is below the disk reserve, but allows deletions, reads and sessions', () => {
  const testCluster = cluster();
  const client = new TestClient(testCluster).open(1);
  expect(client.do(create('/a')).code).toBe(0);
  fill(testCluster, [2, 3]);
  const refused = client.do(create('/b'));
  expect(refused).toMatchObject({ code: ErrorCode.THROTTLEDOP, retryAfterMs: 5000 });
  expect(refused.message).toContain('(replicas 2, 3)');
  expect(refused.message).toContain('free up disk space');
  expect(client.do({ type: 'setData', path: '/a', data: new Uint8Array(1), version: null }).code).toBe(ErrorCode.THROTTLEDOP);
  expect(client.do({ type: 'exists', path: '/a', watch: false }).code).toBe(0);
  expect(client.do({ type: 'delete', path: '/a', version: null }).code).toBe(0);
  const other = new TestClient(testCluster).opened(2);
  expect(other.do({ type: 'close' }).code).toBe(0);

  // Because of hysteresis, free space slightly above the reserve does not clear the disk pressure.
  for (const id of [2, 3]) testCluster.replica(id).freeBytes = RESERVE * 1.2;
  testCluster.clock.run(5_000);
  client.ping();
  expect(low(testCluster, 2)).toBe(true);
  for (const id of [2, 3]) testCluster.replica(id).freeBytes = RESERVE * 1.3;
  testCluster.clock.until(() => ![1, 2, 3].some((id) => refuses(testCluster, id)));
  expect(client.do(create('/b')).code).toBe(0);
  testCluster.untilConverged();
  testCluster.assertHealthy();
});

test('S08 expires sessions and their ephemeral znodes when the disks are full', () => {
  const testCluster = cluster();
  const client = new TestClient(testCluster).open(1, 4000);
  expect(client.do(create('/e', '', 'ephemeral')).code).toBe(0);
  fill(testCluster, [1, 2, 3]);
  client.disconnect();
  testCluster.clock.until(() => testCluster.replicas.every(({ engine }) => engine?.status().sessions === 0), 20_000);
  testCluster.clock.until(() => testCluster.replica(2).engine?.status().znodes === testCluster.replica(1).engine?.status().znodes);
  const other = new TestClient(testCluster).open(2);
  expect(other.do({ type: 'exists', path: '/e', watch: false }).code).toBe(ErrorCode.NONODE);
});

test('S08 a leader that is low on disk space transfers leadership to a voter with space; if no voter has space, the cluster still has a leader', () => {
  const testCluster = cluster();
  const first = testCluster.untilLeader();
  const [full = 0, free = 0] = [1, 2, 3].filter((id) => id !== first);
  fill(testCluster, [full]);
  fill(testCluster, [first]);
  testCluster.clock.until(() => testCluster.leader?.id === free);
  testCluster.replica(full).freeBytes = 1e12;
  testCluster.clock.until(() => !refuses(testCluster, free));
  const client = new TestClient(testCluster).open(free);
  expect(client.do(create('/a')).code).toBe(0);
  fill(testCluster, [1, 2, 3]);
  testCluster.clock.run(3_000);
  const { term } = testCluster.leader?.engine?.status() ?? { term: 0 };
  testCluster.clock.run(20_000);
  expect(testCluster.leader?.engine?.status().term).toBe(term);
});

test.each([0, 50])('S08 writes stay rejected while a leader hands over, if its disk fills after %i ms', (delayMs) => {
  const testCluster = cluster();
  const first = testCluster.untilLeader();
  const [full = 0, free = 0] = [1, 2, 3].filter((id) => id !== first);
  fill(testCluster, [full]);
  testCluster.clock.run(delayMs);
  testCluster.replica(first).freeBytes = RESERVE - 1;
  const refusing = new Set<number>();
  const client = new TestClient(testCluster).open(first);
  for (let elapsedMs = 0; elapsedMs < 4_000; elapsedMs++) {
    if (elapsedMs % 200 === 0 && refusing.size === 0) client.do(create(`/n${elapsedMs}`));
    testCluster.clock.run(1);
    for (const id of [1, 2, 3]) if (refuses(testCluster, id)) refusing.add(id);
    expect([...refusing].filter((id) => !refuses(testCluster, id))).toEqual([]);
  }
  expect([refusing.size, testCluster.leader?.id]).toEqual([3, free]);
});

test('S08 a single replica below the disk reserve blocks no writes, including those of its own clients', () => {
  const testCluster = cluster();
  const leader = testCluster.untilLeader();
  const full = leader === 1 ? 2 : 1;
  fill(testCluster, [full]);
  const client = new TestClient(testCluster).open(full);
  for (let n = 0; n < 20; n++) expect(client.do(create(`/n${n}`)).code).toBe(0);
  expect(testCluster.replica(full).engine?.status()).toMatchObject({ ready: true, limitation: 'the disk of this replica is nearly full' });
  testCluster.untilConverged();
  expect(testCluster.leader?.id).toBe(leader);
});

test('S08 a follower below half its disk reserve stops appending, still votes, and catches up when space is freed', () => {
  const testCluster = cluster();
  const leader = testCluster.untilLeader();
  const [full = 0, third = 0] = [1, 2, 3].filter((id) => id !== leader);
  const stranded = new TestClient(testCluster).opened(full);
  fill(testCluster, [full], RESERVE / 2 - 1);
  const before = testCluster.replica(full).engine?.status().appliedIndex ?? 0;
  const client = new TestClient(testCluster).open(leader);
  for (let n = 0; n < 20; n++) expect(client.do(create(`/n${n}`)).code).toBe(0);
  // The replica with the full disk falls behind, although it may still have appended the entry that opened the new client's session.
  expect(testCluster.replica(full).engine?.status()).toMatchObject({ ready: false });
  expect(testCluster.replica(full).engine?.status().appliedIndex).toBeLessThan(before + 20);
  expect(stranded.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
  testCluster.clock.run(10_000);

  // The replica with the full disk still votes, so the replica that has the complete log can be elected.
  testCluster.replica(leader).crash();
  testCluster.clock.until(() => testCluster.leader?.id === third);
  testCluster.replica(full).freeBytes = 1e12;
  testCluster.clock.until(() => testCluster.replica(full).engine?.status().ready === true, 60_000);
  testCluster.replica(leader).start();
  testCluster.untilReady();
  testCluster.untilConverged();
  testCluster.assertHealthy();
});

test('S08 rejects writes that add data if one of three replicas is down and another is low on disk space', () => {
  const testCluster = cluster();
  const leader = testCluster.untilLeader();
  const [full = 0, down = 0] = [1, 2, 3].filter((id) => id !== leader);
  fill(testCluster, [full]);
  testCluster.replica(down).crash();
  testCluster.clock.until(() => refuses(testCluster, leader) && refuses(testCluster, full), 20_000);
  testCluster.replica(down).start();
  testCluster.clock.until(() => !refuses(testCluster, leader) && !refuses(testCluster, full), 20_000);
});

test('accepts writes if the free disk space is unknown', () => {
  const testCluster = cluster();
  for (const replica of testCluster.replicas) replica.freeBytes = null;
  testCluster.clock.run(10_000);
  expect(testCluster.replica(1).engine?.status()).toMatchObject({ diskFreeBytes: null, diskLow: false });
  expect(new TestClient(testCluster).open(1).do(create('/a')).code).toBe(0);
});
