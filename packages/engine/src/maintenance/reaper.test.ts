import type { Operation } from '@grove/wire';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const YEAR_MS = 365 * 86_400_000;

function cluster(overrides = {}): TestCluster {
  return TestCluster.started(3, { reapIntervalMs: 1000, sessionTimeoutMsMax: 1_000_000, ...overrides });
}

function ttl(path: string, ttlMs: number): Operation {
  return { type: 'create', path, data: new Uint8Array(1), kind: 'ttl', sequential: false, ttlMs };
}

function container(path: string): Operation {
  return { type: 'create', path, data: new Uint8Array(0), kind: 'container', sequential: false };
}

function exists(client: TestClient, path: string): boolean {
  return client.do({ type: 'exists', path, watch: false }, { linearizable: true }).code === 0;
}

test('deletes expired TTL znodes and emptied containers on all replicas, even without other writes', () => {
  const testCluster = cluster();
  const client = new TestClient(testCluster).open(1, 1_000_000);
  expect(client.do(ttl('/short', 5_000)).code).toBe(0);
  expect(client.do(ttl('/touched', 5_000)).code).toBe(0);
  expect(client.do(ttl('/parent', 5_000)).code).toBe(0);
  expect(client.do(create('/parent/child')).code).toBe(0);
  expect(client.do(container('/box')).code).toBe(0);
  expect(client.do(create('/box/one')).code).toBe(0);
  testCluster.clock.run(3_000);
  expect(client.do({ type: 'setData', path: '/touched', data: new Uint8Array(2), version: null }).code).toBe(0);
  expect(client.do({ type: 'delete', path: '/box/one', version: null }).code).toBe(0);
  testCluster.clock.run(3_500);
  expect(['/short', '/touched', '/parent', '/box'].map((path) => exists(client, path))).toEqual([false, true, true, false]);
  testCluster.clock.run(3_000);
  expect(['/touched', '/parent'].map((path) => exists(client, path))).toEqual([false, true]);
  testCluster.untilConverged();
  testCluster.assertHealthy();
});

describe('with the default interval', () => {
  const isGone = (testCluster: TestCluster): boolean => testCluster.leader?.engine?.status().znodes === reserved;
  let reserved = 0;
  function begin() {
    const testCluster = cluster({ reapIntervalMs: 60_000 });
    reserved = testCluster.leader?.engine?.status().znodes ?? 0;
    return { testCluster, client: new TestClient(testCluster).open(1, 1_000_000) };
  }
  function msUntilGone(testCluster: TestCluster): number {
    const startMs = testCluster.clock.nowMs;
    while (!isGone(testCluster) && testCluster.clock.nowMs - startMs < 30_000) testCluster.clock.run(50);
    return testCluster.clock.nowMs - startMs;
  }

  test.each<[string, number, (testCluster: TestCluster, client: TestClient) => void]>([
    ['it has expired', 7_000, () => undefined],
    [
      'its refreshed TTL has expired',
      7_000,
      (testCluster, client) => {
        testCluster.clock.run(5_000);
        client.do({ type: 'setData', path: '/a', data: new Uint8Array(2), version: null });
      },
    ],
    [
      'its last child is deleted',
      0,
      (testCluster, client) => {
        client.do(create('/a/child'));
        testCluster.clock.run(10_000);
        client.do({ type: 'delete', path: '/a/child', version: null });
      },
    ],
    ['it has expired under a new leader', 7_000, (testCluster) => testCluster.leader?.kill()],
  ])('a TTL znode is deleted within a second after %s', (_, dueMs, prepare) => {
    const { testCluster, client } = begin();
    client.do(ttl('/a', 7_000));
    testCluster.clock.run(20);
    prepare(testCluster, client);
    const elapsedMs = msUntilGone(testCluster);
    expect(elapsedMs).toBeGreaterThan(dueMs - 100);
    expect(elapsedMs).toBeLessThanOrEqual(dueMs + 1_000);
  });

  test('a TTL znode that is not due causes no log entry', () => {
    const { testCluster, client } = begin();
    client.do(ttl('/a', 50_000));
    testCluster.clock.run(20);
    const before = testCluster.leader?.engine?.status().appliedIndex;
    testCluster.clock.run(40_000);
    expect(testCluster.leader?.engine?.status().appliedIndex).toBe(before);
  });
});

test.each([YEAR_MS, -YEAR_MS])('a leader whose wall clock is wrong by %d ms deletes no TTL znode early', (offsetMs) => {
  const testCluster = cluster();
  const client = new TestClient(testCluster).open(1, 1_000_000);
  expect(client.do(ttl('/a', 60_000)).code).toBe(0);
  const old = testCluster.replica(testCluster.untilLeader());
  for (const replica of testCluster.replicas) if (replica !== old) replica.wallOffsetMs = offsetMs;
  old.crash();
  old.start();
  testCluster.clock.until(() => testCluster.leader !== undefined && testCluster.leader !== old);
  const elsewhere = new TestClient(testCluster).open(testCluster.untilLeader(), 1_000_000);
  testCluster.clock.run(40_000);
  expect(exists(elsewhere, '/a')).toBe(true);
  // The znode still expires after the clocks are corrected.
  for (const replica of testCluster.replicas) replica.wallOffsetMs = 0;
  testCluster.clock.run(30_000);
  expect(exists(elsewhere, '/a')).toBe(false);
  testCluster.assertHealthy();
});

test("a deposed leader's proposed deletions are not applied", () => {
  const testCluster = cluster({ reapIntervalMs: 200 });
  const old = testCluster.untilLeader();
  const other = testCluster.replicas.find(({ id }) => id !== old)?.id ?? 0;
  const client = new TestClient(testCluster).open(other, 1_000_000);
  expect(client.do(ttl('/a', 2_000)).code).toBe(0);
  // Partition the leader just before its scan, so that its proposal is not committed.
  testCluster.clock.run(1_700);
  for (const { id } of testCluster.replicas) if (id !== old) testCluster.partition(old, id);
  testCluster.clock.until(() => testCluster.leader !== undefined && testCluster.leader.id !== old);
  // Delete and recreate the znode, so that it has a different zxid than the one in the old leader's proposal.
  expect(client.do({ type: 'delete', path: '/a', version: null }).code).toBe(0);
  expect(client.do(ttl('/a', 60_000)).code).toBe(0);
  testCluster.clock.run(2_000);
  testCluster.heal();
  testCluster.clock.run(3_000);
  expect(exists(client, '/a')).toBe(true);
  testCluster.untilConverged();
  testCluster.assertHealthy();
});
