import { ErrorCode } from '@grove/wire';
import { QueueTestCluster, creation, encodePart, path } from './work-queue.testkit';

const MIB = 1024 * 1024;
const noLimits = { countSoft: -1, countHard: -1, bytesSoft: -1, bytesHard: -1 };
const withCode = (code: number): Error => expect.objectContaining({ code }) as Error;

const result = (bytes: number): Uint8Array => encodePart({ ...creation('/results/', true), data: new Uint8Array(bytes) });

function fillMemory(world: QueueTestCluster): void {
  const data = new Uint8Array(100_000);
  for (let code = 0; code === 0; world.cluster.clock.run(300)) code = world.do({ ...creation('/data/', true), data })?.code ?? -1;
}

function fillDisk({ cluster }: QueueTestCluster): void {
  for (const replica of cluster.replicas) replica.freeBytes = 90 * MIB;
  cluster.clock.run(15_000);
}

const fillQuota = (limit: object) => (world: QueueTestCluster) =>
  void world.do({ type: 'setQuota', path: '/', quota: { ...noLimits, ...limit } });
const newWorld = (): QueueTestCluster => new QueueTestCluster({ memoryMaxBytes: 6 * MIB, diskReserveBytes: 100 * MIB });

function openSession(world: QueueTestCluster) {
  let session = { sessionId: 0, sessionSecret: new Uint8Array(0) as Uint8Array };
  world.cluster.replica(1).engine?.openSession(40_000, (result) => (session = result.ok ? result.value : session));
  world.cluster.clock.until(() => session.sessionId !== 0);
  return session;
}

test.each([
  ['the memory', fillMemory, ErrorCode.THROTTLEDOP],
  ['the disk', fillDisk, ErrorCode.THROTTLEDOP],
  ['a count quota', fillQuota({ countHard: 1 }), ErrorCode.QUOTAEXCEEDED],
  ['a byte quota', fillQuota({ bytesHard: 1 }), ErrorCode.QUOTAEXCEEDED],
])('when %s is full, a queue can be drained and clients can coordinate, but data is refused', (_, fill, code) => {
  const world = newWorld();
  for (const text of ['bad', 'good']) world.put(text);
  world.put('late', { delayMs: 1 });
  fill(world);
  expect(() => world.put('more')).toThrow(withCode(code));
  for (const kind of ['exclusive', 'semaphore', 'instance'] as const)
    expect(world.held(2, { path: `/new/${kind}`, kind, permits: kind === 'semaphore' ? 2 : 0, data: new Uint8Array(1024) }).state).toBe(
      'held',
    );
  expect(world.call(3, 'EnterBarrier', { path: '/barrier', id: world.newId(), members: 1 }).state).toBe('held');
  expect(world.refused({ data: new Uint8Array(1025) }).code).toBe(code);
  expect(world.do({ ...creation('/kazoo-lock'), kind: 'ephemeral' }, '', openSession(world))?.code).toBe(ErrorCode.OK);
  expect(world.do(creation(`${path}/taken`))?.code).toBe(ErrorCode.OK);
  const texts = [1, 2, 3, 1].map((replica) => {
    const item = world.take(replica, { maxAttempts: 2 });
    world.call(replica, item.text === 'bad' ? 'ReleaseItem' : 'CompleteItem', { ...item, parts: [result(900)] });
    return item.text;
  });
  expect(texts).toEqual(['bad', 'good', 'bad', 'late']);
  expect(world.take().state).toBe('queued');
  expect(world.call(1, 'RemoveDeadLetter', { path, item: world.describe().deadLetters[0]?.item, retry: true }).found).toBe(true);
  // A larger result is refused, which costs no attempt.
  const item = world.take(1, { maxAttempts: 1 });
  expect(() => world.call(2, 'CompleteItem', { ...item, parts: [result(1024)] })).toThrow(withCode(ErrorCode.QUOTAEXCEEDED));
  world.call(3, 'ReleaseItem', { ...item, error: 'refused' });
  expect(world.describe()).toMatchObject({ dead: 0, delayed: 1, failedItems: [{ error: expect.stringContaining('no space') as string }] });
  expect(world.take(2, { timeoutMs: 30_000, waitMs: 11_000 }).attempt).toBe(1);
});

test.each([
  ['the memory', fillMemory, ErrorCode.THROTTLEDOP, 1, 4_000, 5_000],
  ['a quota', fillQuota({ countHard: 1 }), ErrorCode.QUOTAEXCEEDED, 100, 9_900, 10_100],
])('coordination exceeds %s only by a bounded amount, and a take works even then', (_, fill, code, batch, min, max) => {
  const world = newWorld();
  world.put('a');
  fill(world);
  const session = openSession(world);
  const parts = Array(batch).fill({ ...creation('/x-', true), kind: 'ephemeral', data: new Uint8Array(batch === 1 ? 1024 : 0) }) as never;
  let count = 0;
  for (; count <= max && world.do({ type: 'multi', parts }, '', session)?.code === ErrorCode.OK; count += batch) world.cluster.clock.run(2);
  expect(count).toBeGreaterThan(min);
  expect(count).toBeLessThan(max);
  expect(world.refused({}).code).toBe(code);
  expect(world.take().text).toBe('a');
});

test('once failing items have used half of the reserve, only they are taken, and locks still work', () => {
  const world = newWorld();
  const long = `/${'q'.repeat(900)}`;
  for (let n = 0; n < 30; n += 1) {
    world.do({ type: 'multi', parts: Array(100).fill(creation(`${long}/entries/entry-100-`, true)) as never });
    world.cluster.clock.run(300);
  }
  fillMemory(world);
  const call = { ...openSession(world), linearizable: false, minZxid: 0 };
  for (let item; (item = world.take(1, { path: long, call })).state === 'held';)
    world.call(1, 'ReleaseItem', { ...item, retryDelayMs: 1e9, maxRetryDelayMs: 1e9, error: 'e'.repeat(200) });
  const { ready, delayed } = world.describe(1, { path: long });
  expect([ready > 0, delayed > 1_000]).toEqual([true, true]);
  expect(world.held(1, {}).state).toBe('held');
});
