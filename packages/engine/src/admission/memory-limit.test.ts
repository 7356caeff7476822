import { ErrorCode } from '@grove/wire';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const LIMIT = 400_000;
const DATA = 'x'.repeat(10_000);

function cluster(limits: readonly number[]): TestCluster {
  const testCluster = new TestCluster(limits.length, { valueHistoryMaxBytes: 0 });
  for (const [at, memoryMaxBytes] of limits.entries()) testCluster.replica(at + 1).overrides = { memoryMaxBytes };
  testCluster.start();
  testCluster.untilReady();
  return testCluster;
}

const refuses = (testCluster: TestCluster, id: number): boolean => testCluster.replica(id).engine?.status().refusedForMemory === true;

/** Writes until a write is rejected, and returns the number of accepted writes. */
function fill(client: TestClient, prefix: string): number {
  for (let n = 0; n < 50; n += 1) {
    client.cluster.clock.run(200);
    const { code } = client.do(create(`/${prefix}${n}`, DATA));
    if (code === ErrorCode.THROTTLEDOP) return n;
    expect(code).toBe(0);
  }
  throw new Error('nothing was refused');
}

test.each([
  ['one', [LIMIT, 0, 0]],
  ['two', [LIMIT, LIMIT, 0]],
  ['all', [LIMIT, LIMIT, LIMIT]],
])(
  'with %s of three replicas at the memory limit, all replicas reject writes that add data until data is deleted, even after a leader change and a restart',
  (_, limits) => {
    const testCluster = cluster(limits);
    const client = new TestClient(testCluster).open(3);
    const taken = fill(client, 'n');
    expect(taken).toBeGreaterThan(25);
    expect(taken).toBeLessThan(40);
    testCluster.clock.run(300);
    expect([1, 2, 3].map((id) => refuses(testCluster, id))).toEqual([true, true, true]);
    const refused = new TestClient(testCluster).open(2).do(create('/m', DATA));
    expect(refused.code).toBe(ErrorCode.THROTTLEDOP);
    expect(refused.message).toMatch(/memory limit.*--memory-max-bytes/);
    expect(refused.message).toContain('delete data');
    expect(testCluster.replica(1).engine?.status()).toMatchObject({ ready: true, memoryMaxBytes: LIMIT });
    expect(testCluster.replica(3).engine?.status().limitation).toContain('replica');

    // A write that does not add data is accepted.
    expect(client.do({ type: 'setData', path: '/n0', data: new Uint8Array(10_000), version: null }).code).toBe(0);
    expect(client.do({ type: 'setData', path: '/n0', data: new Uint8Array(10_001), version: null }).code).toBe(ErrorCode.THROTTLEDOP);

    const leader = testCluster.leader?.id ?? 0;
    testCluster.replica(leader).crash();
    testCluster.clock.until(() => testCluster.leader !== undefined && testCluster.leader.id !== leader);
    for (let n = 0; n < 100; n += 1) {
      testCluster.clock.run(20);
      // The new leader keeps rejecting writes until every member has reported its memory status.
      if (leader !== 1) expect(refuses(testCluster, testCluster.leader?.id ?? 0)).toBe(true);
    }
    testCluster.replica(leader).start();
    testCluster.untilReady();
    testCluster.clock.run(1_000);
    expect([1, 2, 3].map((id) => refuses(testCluster, id))).toEqual([true, true, true]);

    const last = new TestClient(testCluster).open(2);
    for (let n = 0; n < 5; n += 1) expect(last.do({ type: 'delete', path: `/n${n}`, version: null }).code).toBe(0);
    testCluster.clock.until(() => ![1, 2, 3].some((id) => refuses(testCluster, id)));
    expect(last.do(create('/again', DATA)).code).toBe(0);
    testCluster.untilConverged();
    testCluster.assertHealthy();
  },
);

test('a small deletion does not clear memory pressure', () => {
  const testCluster = cluster([LIMIT]);
  const client = new TestClient(testCluster).open(1);
  fill(client, 'n');
  client.do({ type: 'delete', path: '/n0', version: null });
  testCluster.clock.run(1_000);
  expect(refuses(testCluster, 1)).toBe(true);
  for (const path of ['/n1', '/n2']) client.do({ type: 'delete', path, version: null });
  testCluster.clock.run(1_000);
  expect(refuses(testCluster, 1)).toBe(false);
});
