import { encodeOperation } from '@grove/wire';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';
import { BlockTimes } from './block-times';

const SLOW_MS = 100;

function running(): { readonly cluster: TestCluster; readonly client: TestClient; readonly follower: TestCluster['replicas'][number] } {
  const cluster = TestCluster.started(3, { slowRequestMs: SLOW_MS });
  const follower = cluster.replicas.find((replica) => replica !== cluster.leader);
  if (follower === undefined) throw new Error('no follower');
  const client = new TestClient(cluster).open(follower.id);
  client.do(create('/a'));
  expect(follower.slowRequests).toEqual([]);
  return { cluster, client, follower };
}

test('reports a slow write with its path and a latency breakdown', () => {
  const { cluster, client, follower } = running();
  cluster.hold('append');
  const id = client.add({ type: 'setData', path: '/a', data: new Uint8Array(1), version: null });
  client.flush();
  cluster.clock.run(2 * SLOW_MS);
  cluster.release();
  cluster.clock.run(SLOW_MS / 2);
  expect(client.responseTo(id).code).toBe(0);
  const [slow] = follower.slowRequests;
  expect(slow).toMatchObject({ operation: 'setData', path: '/a', sessionId: client.sessionId, suppressedCount: 0 });
  expect(slow?.parts.map(({ name }) => name)).toEqual(['waiting', 'leader', 'majority', 'apply']);
  const sum = slow?.parts.reduce((all, { ms }) => all + ms, 0) ?? 0;
  expect(Math.abs(sum - (slow?.ms ?? 0))).toBeLessThan(0.001);
  expect(slow?.parts[1]?.ms).toBeGreaterThan(SLOW_MS);
});

test('reports a read that waits for an earlier write, but not a fast read', () => {
  const { cluster, client, follower } = running();
  cluster.hold('append');
  client.add({ type: 'setData', path: '/a', data: new Uint8Array(1), version: null });
  const id = client.add({ type: 'getData', path: '/a', watch: false });
  client.flush();
  cluster.clock.run(2 * SLOW_MS);
  cluster.release();
  cluster.clock.run(SLOW_MS / 2);
  expect(client.responseTo(id).code).toBe(0);
  const reads = follower.slowRequests.filter(({ operation }) => operation === 'getData');
  expect(reads).toMatchObject([{ path: '/a', parts: [{ name: 'queue' }], diskMs: null }]);
  client.do({ type: 'getData', path: '/a', watch: false });
  expect(follower.slowRequests).toHaveLength(2);
});

test('reports only the first ten slow requests of a burst and counts the rest', () => {
  const { cluster, follower } = running();
  cluster.hold('append');
  const operation = encodeOperation({ type: 'setData', path: '/a', data: new Uint8Array(1), version: null });
  const call = { operation, sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0 };
  for (let n = 0; n < 1_000; n++) follower.engine?.call(call, () => undefined);
  cluster.clock.run(2 * SLOW_MS);
  cluster.release();
  cluster.clock.run(10_000);
  expect(follower.slowRequests).toHaveLength(10);
  cluster.hold('append');
  follower.engine?.call(call, () => undefined);
  cluster.clock.run(2 * SLOW_MS);
  cluster.release();
  cluster.clock.run(SLOW_MS / 2);
  expect(follower.slowRequests[10]?.suppressedCount).toBe(990);
});

test('returns the timings of the block that contains an entry while that block is tracked', () => {
  const times = new BlockTimes();
  for (const [at, lastIndex] of [3, 7, 8].entries()) times.onAppended(lastIndex, 10 * (at + 1));
  times.onPersisted(1, 35);
  times.onCommitted(7, 40);
  expect(times.of(1)).toEqual({ appendedMs: 10, durableMs: 35, committedMs: 40 });
  expect(times.of(4)).toEqual({ appendedMs: 20, durableMs: 35, committedMs: 40 });
  expect(times.of(8)).toEqual({ appendedMs: 30, durableMs: 0, committedMs: 0 });
  expect(times.of(9)).toBeNull();
  for (let index = 9; index < 2_000; index++) times.onAppended(index, 50);
  times.onCommitted(1_999, 60);
  expect(times.of(4)).toBeNull();
  expect(times.of(1_999)?.committedMs).toBe(60);
});
