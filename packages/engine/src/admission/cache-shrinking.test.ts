import { ErrorCode, type Operation } from '@grove/wire';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const LIMIT = 1_000_000;

function start(): { cluster: TestCluster; client: TestClient; status: () => { memoryBytes: number; refusedForMemory: boolean } } {
  const cluster = TestCluster.started(1, { memoryMaxBytes: LIMIT, historyMaxBytes: 16 * LIMIT, valueHistoryMaxBytes: 64 * LIMIT });
  const status = () => cluster.replica(1).engine?.status() ?? { memoryBytes: NaN, refusedForMemory: true };
  return { cluster, client: new TestClient(cluster).open(1, 40_000), status };
}

const remove = (path: string): Operation => ({ type: 'delete', path, version: null });
const largeAcl = (n: number) => [
  { rights: 31, identity: { scheme: 'world', id: 'anyone' } },
  ...Array.from({ length: 70 }, (_, entry) => ({ rights: 31, identity: { scheme: 'x509', id: `CN=${n}-${entry}`.padEnd(200, 'u') } })),
];

test.each<[string, (n: number) => Operation]>([
  ['values of changes', () => create('/a/b', 'x'.repeat(100_000))],
  ['paths in the change history', () => create('/a/'.padEnd(15_000, 'b'))],
  [
    'ACLs that only the change history references',
    (n) => ({ type: 'create', path: '/a/b', data: new Uint8Array(0), kind: 'persistent', sequential: false, acl: largeAcl(n) }),
  ],
])('%s shrink before writes are refused', (_, creation) => {
  const { cluster, client, status } = start();
  client.do(create('/a'));
  client.do({ type: 'addWatch', path: '/', mode: 'persistentRecursive', withData: true, withPreviousData: true });
  for (let n = 0; n < 100; n += 1) {
    const operation = creation(n);
    // The write has no sequence number, so the session does not cache its response.
    expect(client.do(operation, { sequence: 0 }).code).toBe(0);
    expect(client.do(remove('path' in operation ? operation.path : '')).code).toBe(0);
    cluster.clock.run(100);
  }
  cluster.clock.run(200);
  expect(status().refusedForMemory).toBe(false);
  // Caches alone must not raise the memory alert.
  expect(status().memoryBytes).toBeLessThan(0.8 * LIMIT);
  expect(client.events).toHaveLength(200);
  expect(client.details.filter((details) => details.dataAbsent === true || details.previousDataAbsent === true)).toEqual([]);
});

test('data can reach the memory limit while a watch requests values, and writes resume after the data is deleted', () => {
  const { cluster, client, status } = start();
  client.do({ type: 'addWatch', path: '/', mode: 'persistentRecursive', withData: true });
  let count = 0;
  for (; client.do(create(`/n${count}`, 'x'.repeat(20_000))).code !== ErrorCode.THROTTLEDOP; count += 1) cluster.clock.run(100);
  expect(count * 20_000).toBeGreaterThan(0.8 * LIMIT);
  expect(count * 20_000).toBeLessThan(1.05 * LIMIT);
  for (let n = 0; n < count; n += 1) client.do(remove(`/n${n}`));
  cluster.clock.run(300);
  expect(status().refusedForMemory).toBe(false);
  expect(client.do(create('/again')).code).toBe(0);
});
