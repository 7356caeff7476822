import { ErrorCode, type MultiPart, type Operation } from '@grove/wire';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const MIB = 1024 * 1024;
const EMPTY = new Uint8Array(0);

function started(memoryMaxBytes: number): { testCluster: TestCluster; client: TestClient } {
  const testCluster = TestCluster.started(3, { memoryMaxBytes, sessionTimeoutMsMax: 1_000_000 });
  testCluster.clock.run(1_000);
  return { testCluster, client: new TestClient(testCluster).open(1, 1_000_000) };
}

const large = (path: string): Operation => ({
  type: 'create',
  path,
  data: new Uint8Array(1_000_000),
  kind: 'persistent',
  sequential: false,
});
const multi = (count: number, part: (n: number) => object): Operation => ({
  type: 'multi',
  parts: Array.from(
    { length: count },
    (_, n) => ({ type: 'create', data: EMPTY, kind: 'persistent', sequential: false, ...part(n) }) as MultiPart,
  ),
});
const readLarge: Operation = { type: 'multi', parts: [{ type: 'getData', path: '/large' }] };
const memoryOf = (testCluster: TestCluster): number => testCluster.replica(2).engine?.status().memoryBytes ?? NaN;

test.each<[string, Operation, RegExp]>([
  ['too many missing parents', multi(600, (n) => ({ path: `/${n}${'/a'.repeat(100)}`, parents: true })), /60600 znodes.*limit is 50000/],
  [
    'parents with too long paths',
    multi(30, (n) => ({ path: `/${n}`.padEnd(16_000, 'x') + '/a'.repeat(100), parents: true })),
    /limit for one write is 23 MiB/,
  ],
])('a multi with %s is refused before it is logged, with the limit', (_, operation, message) => {
  const { testCluster, client } = started(64 * MIB);
  expect(client.do(operation)).toMatchObject({ code: ErrorCode.DATATOOLARGE, message: expect.stringMatching(message) as string });
  expect(memoryOf(testCluster)).toBeLessThan(MIB);
});

test('parents that the creates of a multi share are charged once', () => {
  const { client } = started(64 * MIB);
  expect(client.do(multi(10_000, (n) => ({ path: `/a/b/c/d/e/f/g/${n}`, parents: true }))).code).toBe(0);
});

test('a session cannot own more ephemeral znodes than one step can delete', () => {
  const { client } = started(0);
  const ephemerals = (prefix: string, count: number): number =>
    client.do(multi(count, (n) => ({ path: `/${prefix}${n}`, kind: 'ephemeral' }))).code;
  expect([ephemerals('a', 50_000), ephemerals('b', 50_000), ephemerals('c', 1)]).toEqual([0, 0, ErrorCode.QUOTAEXCEEDED]);
});

test('a burst at all replicas stops close to the limit, and a full cluster still deletes, overwrites and reads in a multi', () => {
  const { testCluster, client } = started(24 * MIB);
  expect(client.do(large('/large')).code).toBe(0);
  const writers = Array.from({ length: 90 }, (_, n) => new TestClient(testCluster).open((n % 3) + 1, 1_000_000));
  for (const writer of writers) writer.do(create('/'));
  for (let round = 0; round < 3; round++) {
    for (const [n, writer] of writers.entries()) {
      writer.add(large(`/${round}-${n}`));
      writer.flush();
    }
    testCluster.clock.run(2_000);
  }
  const status = testCluster.replica(2).engine?.status();
  expect(status).toMatchObject({ refusedForMemory: true, limitation: expect.stringMatching(/with \d+ MiB for znodes/) as string });
  expect(status?.memoryBytes).toBeLessThan(31 * MIB);
  const overwrite: Operation = { type: 'setData', path: '/large', data: new Uint8Array(1_000_000), version: null };
  const codes = [create('/more'), readLarge, overwrite, { type: 'delete', path: '/large', version: null } as const].map(
    (each) => client.do(each).code,
  );
  expect(codes).toEqual([ErrorCode.THROTTLEDOP, 0, 0, 0]);
});

test('the stored results of reads stay within their share, and an idle session releases them', () => {
  const { testCluster, client } = started(64 * MIB);
  client.do(large('/large'));
  const readers = Array.from({ length: 30 }, () => new TestClient(testCluster).open(1, 1_000_000));
  const codes = readers.map((reader) => reader.do(readLarge).code);
  expect([codes.filter((code) => code === 0).length, codes.at(-1)]).toEqual([9, ErrorCode.THROTTLEDOP]);
  for (const reader of readers) reader.acknowledge(1);
  testCluster.clock.run(3_000);
  expect(memoryOf(testCluster)).toBeLessThan(3 * MIB);
  expect(client.do(readLarge).code).toBe(0);
});
