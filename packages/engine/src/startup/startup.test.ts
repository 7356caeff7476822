import { ErrorCode } from '@grove/wire';
import { TestClient, create } from '../testing/test-client';
import { TestCluster, type TestReplica } from '../testing/test-cluster';

/** Creates a cluster whose logs were compacted, so that the state cannot be rebuilt without a snapshot. */
function compacted(size: number): TestCluster {
  const cluster = TestCluster.started(size, { snapshotEveryEntries: 20, logKeepEntries: 5 });
  const client = new TestClient(cluster).open(1, 40_000);
  for (let n = 0; n < 60; n += 1) expect(client.do(create(`/n${n}`)).code).toBe(0);
  cluster.untilConverged();
  cluster.clock.run(100);
  return cluster;
}

/** In the snapshot store, metadata keys start with `m` and chunk keys with `c`. */
const losses: readonly (readonly [string, (replica: TestReplica) => void])[] = [
  ['missing', ({ snapshots }) => void snapshots.dropRange(new Uint8Array(0), Uint8Array.of(0xff))],
  ['without their chunks', ({ snapshots }) => void snapshots.dropRange(Uint8Array.of(0x63), Uint8Array.of(0x64))],
  [
    'empty',
    ({ snapshots }) => {
      for (const { key } of snapshots.dump()) snapshots.batch([{ type: 'put', key, value: new Uint8Array(0) }], true, () => undefined);
    },
  ],
];

describe.each(losses)('all snapshots %s after log compaction', (_, lose) => {
  test('S13 a sole replica refuses to start instead of serving an empty tree (ZK-2325, 3056, 3644)', () => {
    const cluster = compacted(1);
    const replica = cluster.replica(1);
    replica.crash();
    lose(replica);
    cluster.clock.run(10);
    // Every start fails in the same way, because a failed start deletes nothing that an operator could recover.
    for (let start = 1; start <= 2; start += 1) {
      replica.start();
      cluster.clock.run(2_000);
      expect(replica.fatal).toHaveLength(start);
      expect(replica.fatal[start - 1]).toContain('no intact snapshot reaches that index, and there is no other replica to restore it from');
      expect(replica.engine?.status()).toMatchObject({ ready: false, role: 'learner' });
      replica.crash();
    }
  });

  test('S13 one of three replicas neither votes nor serves until it has the state from its peers (ZK-2325, 3056, 3644)', () => {
    const cluster = compacted(3);
    const leader = cluster.leader?.id ?? 0;
    const [lost, other] = [1, 2, 3].filter((id) => id !== leader) as [number, number];
    for (const id of [1, 2, 3]) cluster.replica(id).crash();
    lose(cluster.replica(lost));
    cluster.clock.run(10);
    // An acknowledged write may exist only on the leader and this replica. If this replica voted, it could elect the third replica, which
    // lacks that write.
    cluster.replica(lost).start();
    cluster.replica(other).start();
    cluster.clock.run(5_000);
    expect(cluster.leader).toBeUndefined();
    expect(cluster.replica(lost).engine?.status()).toMatchObject({ ready: false });
    cluster.replica(leader).start();
    cluster.untilReady();
    cluster.untilConverged();
    const reader = new TestClient(cluster).open(lost, 40_000);
    expect(reader.do({ type: 'exists', path: '/n0', watch: false }).code).toBe(ErrorCode.OK);
    cluster.assertHealthy();
  });
});

test("a restarted replica becomes ready only after applying up to the leader's commit index", () => {
  const cluster = compacted(3);
  const leader = cluster.leader?.id ?? 0;
  const follower = cluster.replica((leader % 3) + 1);
  const client = new TestClient(cluster).open(leader, 40_000);
  for (let n = 0; n < 15; n += 1) expect(client.do(create(`/late${n}`)).code).toBe(0);
  cluster.untilConverged();
  follower.crash();
  cluster.clock.run(100);
  follower.start();
  cluster.clock.until(() => follower.engine?.status().ready === true);
  const { appliedIndex, znodes } = follower.engine?.status() ?? {};
  expect(appliedIndex).toBe(cluster.replica(leader).engine?.status().appliedIndex);
  expect(znodes).toBe(cluster.replica(leader).engine?.status().znodes);
  cluster.assertHealthy();
});

test('a replica that crashed while it reinitialized its data directory deletes the old snapshots at its next start', () => {
  const cluster = compacted(3);
  const replica = cluster.replica(1);
  const old = replica.snapshots.dump();
  for (const each of cluster.replicas) each.crash();
  replica.log.dropRange(new Uint8Array(0), Uint8Array.of(0xff));
  replica.tailMarker.lose();
  replica.start();
  cluster.clock.run(100);
  replica.crash();
  replica.snapshots.batch(
    old.map(({ key, value }) => ({ type: 'put', key, value })),
    true,
    () => undefined,
  );
  cluster.clock.run(10);
  expect(replica.snapshots.dump()).not.toEqual([]);
  replica.start();
  cluster.clock.run(100);
  expect(replica.snapshots.dump()).toEqual([]);
});
