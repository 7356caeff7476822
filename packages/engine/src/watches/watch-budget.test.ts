import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { ErrorCode, type Operation } from '@grove/wire';
import type { EngineApi } from '../api';
import type { EngineOptions } from '../options';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const MIB = 1024 * 1024;

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

function heapBytes(): number {
  // Collect several times, because some garbage survives the first collections.
  for (let round = 0; round < 3; round++) collect();
  return process.memoryUsage().heapUsed;
}

function start(options: Partial<EngineOptions> = {}) {
  const cluster = TestCluster.started(1, options);
  const engine = cluster.replica(1).running;
  const memoryBytes = (): number => {
    cluster.clock.run(100);
    return engine.status().memoryBytes;
  };
  return { cluster, engine, memoryBytes, client: new TestClient(cluster).open(1, 40_000) };
}

const pathOf = (n: number, length: number): string => `/${n}`.padEnd(length, 'p');
const exists = (path: string): Operation => ({ type: 'exists', path, watch: true });
const addWatch = (path: string): Operation => ({ type: 'addWatch', path, mode: 'persistent' });
const setWatches = (...existsPaths: string[]): Operation => ({
  type: 'setWatches',
  relativeZxid: 0,
  dataPaths: [],
  existsPaths,
  childPaths: [],
  persistentPaths: [],
  persistentRecursivePaths: [],
});
const routes: [string, (path: string) => Operation][] = [
  ['a read', exists],
  ['addWatch', addWatch],
];

/** Sets many watches and returns how many were rejected. The client keeps no responses. */
function watchMany(client: TestClient, count: number, operation: (n: number) => Operation): number {
  let refused = 0;
  for (let n = 0; n < count; n += 1) {
    const id = client.add(operation(n));
    if (n % 1_000 !== 999 && n !== count - 1) continue;
    client.flush();
    client.responseTo(id);
    refused += client.answers.splice(0).filter(({ code }) => code === ErrorCode.THROTTLEDOP).length;
    client.received.length = 0;
  }
  return refused;
}

function openStream(engine: EngineApi, path: string, reads = true) {
  const seen = { code: 0, bytes: 0 };
  const call = { path, recursive: true, startCursor: new Uint8Array(0), types: [], minZxid: 0, withData: true };
  const stream = engine.openWatch(call, {
    send: (response) => (seen.bytes += response.length),
    backlogBytes: () => (reads ? 0 : seen.bytes),
    end: (code) => (seen.code = code),
  });
  return { seen, cancel: () => stream.cancel() };
}

test('by default a session can have more than 100,000 watches', () => {
  const { client, engine } = start();
  expect(watchMany(client, 100_001, (n) => exists(`/${n}`))).toBe(0);
  expect(engine.status().watches).toBe(100_001);
});

test.each<[string, (path: string) => Operation, number]>([
  ['a read', exists, 200],
  ['addWatch', addWatch, 60],
])(
  'the reported watch memory matches the actual heap usage: %s',
  (_, operation, length) => {
    const { client, memoryBytes } = start();
    watchMany(client, 50_000, (n) => operation(pathOf(n, length)));
    // Measure the memory freed by a disconnect. Measuring while watches are added would be inaccurate, because V8 also collects garbage
    // from earlier tests during that time.
    const before = { reported: memoryBytes(), heap: heapBytes() };
    client.disconnect();
    const reportedFreed = before.reported - memoryBytes();
    const ratio = (before.heap - heapBytes()) / reportedFreed;
    expect(ratio).toBeGreaterThan(0.6);
    expect(ratio).toBeLessThan(1.25);
  },
  30_000,
);

test.each(routes)('watch memory is limited, and is freed on disconnect: %s', (_, operation) => {
  const { cluster, client, memoryBytes } = start({ maxWatchBytes: MIB });
  client.do(create('/a'));
  const other = new TestClient(cluster).open(1, 40_000);
  other.do(create('/b'));
  const before = memoryBytes();
  const accepted = 200 - watchMany(client, 200, (n) => operation(pathOf(n, 10_000)));
  expect(accepted).toBeGreaterThan(80);
  expect(accepted).toBeLessThan(105);
  expect(memoryBytes() - before).toBeGreaterThan(accepted * 10_000);
  expect(client.do(operation(pathOf(200, 10_000))).message).toContain('--watches-max-bytes');
  // A watch that is already set costs nothing, and a session with few watches is still served.
  expect(client.do(operation(pathOf(0, 10_000))).code).not.toBe(ErrorCode.THROTTLEDOP);
  expect(other.do(addWatch('/lock')).code).toBe(0);
  // The streams count too, so both clients connect again, without their watches.
  for (const each of [other, client]) {
    each.disconnect();
    each.attach(1);
  }
  expect(memoryBytes()).toBe(before);
});

test('a setWatches beyond the limit ends the stream, so that the client cannot lose its watches unnoticed', () => {
  const { client, engine } = start({ maxWatchBytes: MIB });
  const paths = Array.from({ length: 120 }, (_, n) => pathOf(n, 10_000));
  expect(client.do(setWatches(...paths.slice(0, 60))).code).toBe(0);
  expect(client.do(setWatches(...paths.slice(0, 60))).code).toBe(0);
  expect(() => client.do(setWatches(...paths.slice(60)))).toThrow('--watches-max-bytes');
  expect(client.ended?.code).toBe(ErrorCode.THROTTLEDOP);
  expect(engine.status()).toMatchObject({ watches: 0, watchLimitReached: true });
});

test('a setWatches beyond the watch count limit also ends the stream', () => {
  const { client, engine } = start({ maxWatchesPerSession: 2 });
  expect(() => client.do(setWatches('/a', '/b', '/c'))).toThrow('--session-watches-max');
  expect(engine.status().watches).toBe(0);
});

test('the default limit follows the memory limit, and watches never block writes', () => {
  const { client, memoryBytes } = start({ memoryMaxBytes: 4 * MIB });
  const codes = Array.from({ length: 20 }, (_, n) => client.do(addWatch(pathOf(n, 1_000_000))).code);
  expect(codes.at(-1)).toBe(ErrorCode.THROTTLEDOP);
  expect(memoryBytes()).toBeLessThan(20 * MIB);
  expect(client.do(create('/a', 'data')).code).toBe(0);
});

test('Watch streams count towards the same limit', () => {
  const { engine, memoryBytes } = start({ maxWatchBytes: MIB });
  const before = memoryBytes();
  const streams = Array.from({ length: 20 }, (_, n) => openStream(engine, pathOf(n, 100_000)));
  const accepted = streams.filter(({ seen }) => seen.code === 0).length;
  expect(accepted).toBeGreaterThan(5);
  expect(accepted).toBeLessThanOrEqual(10);
  expect(streams.at(-1)?.seen.code).toBe(ErrorCode.THROTTLEDOP);
  expect(memoryBytes() - before).toBeGreaterThan(accepted * 100_000);
  for (const stream of streams) stream.cancel();
  expect(memoryBytes()).toBe(before);
});

test('unread responses of all Watch streams are bounded, and a stream that is read receives every event', () => {
  const { cluster, client, engine } = start({ maxBacklogBytes: 2 * MIB });
  const stalled = Array.from({ length: 30 }, () => openStream(engine, '/', false));
  const healthy = openStream(engine, '/');
  for (let n = 0; n < 20; n += 1) client.do(create(`/n${n}`, 'x'.repeat(50_000)));
  cluster.clock.run(500);
  expect(stalled.reduce((sum, { seen }) => sum + seen.bytes, 0)).toBeLessThan(3 * MIB);
  cluster.clock.run(20_000);
  expect(stalled.map(({ seen }) => seen.code)).toContain(ErrorCode.THROTTLEDOP);
  expect(healthy.seen.code).toBe(0);
  expect(healthy.seen.bytes).toBeGreaterThan(20 * 50_000);
});

test.each([
  ['listings', { initialState: true }, 50_000],
  ['large events', {}, 10],
])('slow readers of %s do not delay an unrelated event', (_, options, eventBytes) => {
  const { cluster, client, engine } = start({ maxBacklogBytes: 4 * MIB });
  const open = (path: string, bytesPerMs: number, more: object) => {
    const seen = { bytes: 0, unread: 0, sinceMs: cluster.clock.nowMs };
    const backlogBytes = (): number => Math.max(0, seen.unread - bytesPerMs * (cluster.clock.nowMs - seen.sinceMs));
    const send = ({ length }: Uint8Array): void =>
      void Object.assign(seen, { bytes: seen.bytes + length, unread: backlogBytes() + length, sinceMs: cluster.clock.nowMs });
    const call = { path, recursive: true, startCursor: new Uint8Array(0), types: [], minZxid: 0, withData: true, ...more };
    engine.openWatch(call, { send, backlogBytes, end: () => undefined });
    return seen;
  };
  for (const path of ['/big', '/other']) client.do(create(path));
  const unrelated = [open('/other', 1e9, {}), open('/other', 1e9, { initialState: true })];
  const fill = (prefix: string): void => {
    for (let n = 0; n < 30; n += 1) client.do(create(`/big/${prefix}${n}`, 'x'.repeat(100_000)));
  };
  fill('a');
  const slow = Array.from({ length: 100 }, () => open('/big', 80, options));
  fill('b');
  for (let n = 0; n < 20; n += 1) {
    cluster.clock.run(500);
    const before = unrelated.map(({ bytes }) => bytes);
    client.do(create(`/other/${n}`, 'x'.repeat(eventBytes)));
    cluster.clock.run(10);
    expect(unrelated.map(({ bytes }, at) => bytes - (before[at] ?? 0) > eventBytes)).toEqual([true, true]);
  }
  expect(slow.reduce((sum, { bytes }) => sum + bytes, 0)).toBeGreaterThan(4 * MIB);
});
