import { openChunk, sealChunk } from '@grove/storage';
import { TestClient, create } from '../testing/test-client';
import { TestCluster, type TestReplica } from '../testing/test-cluster';

const CHUNK_ROWS = 0x63;
/** Offset of the format number in a snapshot header, after the type byte. */
const FORMAT_AT = 1;

/** Changes the format number of all of this replica's snapshots. Returns a function that undoes the change. */
function ofFormat(format: number, { snapshots }: TestReplica): () => void {
  const rows = snapshots.dump().filter(({ key }) => key[0] === CHUNK_ROWS);
  const write = (values: readonly { readonly key: Uint8Array; readonly value: Uint8Array }[]): void => {
    snapshots.batch(
      values.map(({ key, value }) => ({ type: 'put' as const, key, value })),
      true,
      () => undefined,
    );
  };
  write(
    rows.flatMap(({ key, value }) => {
      const index = Number(new DataView(value.buffer, value.byteOffset).getBigUint64(0, true));
      const opened = openChunk(value, index, 0);
      if (!opened.ok) return [];
      const payload = opened.payload.slice();
      payload[FORMAT_AT] = format;
      return [{ key, value: sealChunk(index, 0, opened.digest, payload) }];
    }),
  );
  return () => {
    write(rows);
  };
}

function compacted(size: number): { readonly cluster: TestCluster; readonly write: (count: number) => void } {
  const cluster = TestCluster.started(size, { snapshotEveryEntries: 20, logKeepEntries: 5 });
  let [client, written] = [new TestClient(cluster), 0];
  const write = (count: number): void => {
    client = new TestClient(cluster).open(cluster.leader?.id ?? 0, 40_000);
    for (let n = 0; n < count; n += 1) expect(client.do(create(`/n${(written += 1)}`)).code).toBe(0);
    cluster.clock.run(100);
  };
  write(60);
  return { cluster, write };
}

// No older snapshot format exists, so simulate one with the number just below the first real format.
test.each([
  ['older', 2],
  ['newer', 11],
])('a snapshot whose format is %s fails startup with instructions and is left unchanged', (_, format) => {
  const { cluster } = compacted(1);
  const replica = cluster.replica(1);
  replica.crash();
  const putBack = ofFormat(format, replica);
  cluster.clock.run(10);
  for (let start = 1; start <= 2; start += 1) {
    const before = replica.snapshots.dump();
    replica.start();
    cluster.clock.run(2_000);
    expect(replica.fatal).toHaveLength(start);
    expect(replica.fatal[start - 1]).toMatch(
      new RegExp(`has format ${format}, but this version of Grove reads only formats 3 to 10.*Start the version of Grove that wrote it`),
    );
    expect(replica.snapshots.dump()).toEqual(before);
    replica.crash();
  }
  putBack();
  cluster.clock.run(10);
  replica.start();
  cluster.clock.until(() => replica.engine?.status().ready === true);
  expect(replica.fatal).toHaveLength(2);
  expect(new TestClient(cluster).open(1).do({ type: 'exists', path: '/n1', watch: false }).code).toBe(0);
});

test("a leader's snapshot in another format is rejected at its first chunk, logged once and not stored", () => {
  const { cluster, write } = compacted(3);
  const down = [1, 2, 3].find((id) => id !== cluster.leader?.id) ?? 0;
  cluster.replica(down).crash();
  write(60);
  const leader = cluster.leader;
  if (leader === undefined) throw new Error('there is no leader');
  const putBack = ofFormat(11, leader);
  cluster.clock.run(10);
  const replica = cluster.replica(down);
  const before = replica.snapshots.dump().length;
  let sent = 0;
  const send = cluster.send.bind(cluster);
  cluster.send = (from, to, channel, bytes) => {
    if (to === down && channel === 'snapshot') sent += 1;
    send(from, to, channel, bytes);
  };
  replica.start();
  cluster.clock.run(10_000);
  expect(replica.logLines.filter((line) => /rejected the leader's snapshot .*has format 11/.test(line))).toHaveLength(1);
  expect(replica.engine?.status().appliedIndex).toBeLessThan((leader.engine?.status().appliedIndex ?? 0) - 50);
  expect(replica.snapshots.dump()).toHaveLength(before);
  // The snapshot is resent only a few times per second, and the replica can still start after a crash.
  expect(sent).toBeLessThan(50);
  replica.crash();
  replica.start();
  cluster.clock.run(3_000);
  expect(replica.fatal).toEqual([]);
  putBack();
  cluster.untilConverged();
  cluster.assertHealthy();
});
