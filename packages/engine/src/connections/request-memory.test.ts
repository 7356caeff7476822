import { ErrorCode, encodeOperation, type Operation } from '@grove/wire';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const LIMIT = 2_000_000;
const LARGE_READ: Operation = { type: 'exists', path: '/'.padEnd(100_000, 'p'), watch: false };

/** Starts a cluster in which linearizable reads and writes stay pending until the test advances the clock. */
function start() {
  const cluster = TestCluster.started(3, { maxBacklogBytes: LIMIT });
  const engine = cluster.replica(1).running;
  const client = new TestClient(cluster).open(1, 40_000);
  client.do(create('/a'));
  cluster.clock.run(100);
  return { cluster, engine, client, memoryBytes: () => engine.status().memoryBytes };
}

test('the memory used by the queued reads of a session is counted and limited', () => {
  const { cluster, client, memoryBytes } = start();
  const before = memoryBytes();
  let last = 0;
  for (let n = 0; n < 50; n += 1) {
    last = client.add(LARGE_READ, { linearizable: true });
    client.flush();
  }
  expect(memoryBytes() - before).toBeGreaterThan(0.9 * LIMIT);
  expect(memoryBytes() - before).toBeLessThanOrEqual(LIMIT);
  expect(client.responseTo(last).code).toBe(ErrorCode.THROTTLEDOP);
  cluster.clock.run(100);
  expect(memoryBytes()).toBe(before);
});

test('small reads between large writes are not rejected', () => {
  const { client } = start();
  let last = 0;
  for (let n = 0; n < 12; n += 1) {
    client.add({ type: 'setData', path: '/a', data: new Uint8Array(500_000), version: null });
    last = client.add({ type: 'exists', path: '/a', watch: false });
    client.flush();
  }
  client.responseTo(last);
  expect(client.answers.filter(({ code }) => code !== 0)).toEqual([]);
});

test('the memory used by frames that arrive before a session starts is limited across all sessions', () => {
  const { cluster, memoryBytes } = start();
  const before = memoryBytes();
  const clients = Array.from({ length: 5 }, () => new TestClient(cluster).open(1, 40_000));
  for (const client of clients) {
    for (let n = 0; n < 9; n += 1) client.add(LARGE_READ);
    client.flush();
  }
  expect(clients.map(({ ended }) => ended?.code ?? 0)).toEqual([0, 0, ...Array<number>(3).fill(ErrorCode.THROTTLEDOP)]);
  for (const client of clients) client.disconnect();
  expect(memoryBytes()).toBe(before);
});

test('the memory used by waiting unary reads is limited', () => {
  const { cluster, engine, memoryBytes } = start();
  const before = memoryBytes();
  const call = { operation: encodeOperation(LARGE_READ), sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: true, minZxid: 0 };
  let answered = 0;
  for (let n = 0; n < 50; n += 1) engine.call(call, () => (answered += 1));
  // Only the rejected reads are answered before the leader responds.
  expect(answered).toBe(31);
  cluster.clock.run(200);
  expect(answered).toBe(50);
  expect(memoryBytes()).toBe(before);
});
