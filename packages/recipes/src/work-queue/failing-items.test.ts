import { ErrorCode, decodeUtf8, encodeUtf8 } from '@grove/wire';
import { QueueTestCluster, creation, path } from './work-queue.testkit';

let world: QueueTestCluster;
beforeEach(() => {
  world = new QueueTestCluster();
});
const withCode = (code: number): Error => expect.objectContaining({ code }) as Error;

test('a hand-back is no attempt, and keeps the last error', () => {
  world.put('a');
  const handBack = (): unknown => {
    const item = world.take(1, { maxAttempts: 2 });
    world.call(2, 'ReleaseItem', { ...item, token: 0 });
    return item.attempt;
  };
  expect([handBack(), handBack()]).toEqual([1, 1]);
  world.call(1, 'ReleaseItem', { ...world.take(), error: 'broken' });
  expect([handBack(), handBack()]).toEqual([2, 2]);
  expect(world.describe()).toMatchObject({ ready: 1, dead: 0, failedItems: [{ attempts: 1, error: 'broken' }] });
});

test('the last failed attempt makes a dead letter, which can be retried or deleted', () => {
  world.put('poison', { priority: 7 });
  const fail = (error: string): void => {
    const item = world.take(1, { maxAttempts: 2 });
    for (const replica of [2, 3]) world.call(replica, 'ReleaseItem', { ...item, error });
  };
  fail('first');
  fail(`${'x'.repeat(199)}😀`);
  const dead = { priority: 7, attempts: 2, error: `${'x'.repeat(199)}\ufffd`, dataPrefix: encodeUtf8('poison'), dataLength: 6 };
  expect(world.describe()).toMatchObject({ ready: 0, delayed: 0, active: 0, dead: 1, oldestAgeMs: 0, deadLetters: [dead] });
  const remove = (retry: boolean): unknown[] => {
    const item = world.describe().deadLetters[0]?.item ?? '';
    const calls = [1, 2].map((replica) => world.start(replica, 'RemoveDeadLetter', { path, item, retry }));
    return calls.map((call) => world.responseOf(call)).map((result) => result.ok && result.value.found);
  };
  expect(remove(true).sort()).toEqual([false, true]);
  expect(world.children(`${path}/entries`)).toEqual(['entry-007-0000000001']);
  fail('first');
  fail('second');
  expect(world.call(1, 'RemoveDeadLetter', { path, item: '../line' }).found).toBe(false);
  expect(remove(false).sort()).toEqual([false, true]);
  expect(['entries', 'taken', 'attempts', 'dead'].flatMap((name) => world.children(`${path}/${name}`))).toEqual([]);
});

test('an item that crashes its workers becomes a dead letter', () => {
  world.put('crash');
  const attempts = [1, 2].map((replica) => {
    const { attempt } = world.take(replica, { maxAttempts: 2, timeoutMs: 1_000 });
    world.cluster.clock.run(3_000);
    expect(world.describe().failedItems[0]?.error).toContain('without a result');
    return attempt;
  });
  world.put('next');
  expect([attempts, world.take(3).text, world.take(3).state]).toEqual([[1, 2], 'next', 'queued']);
  expect(world.describe().deadLetters).toMatchObject([{ attempts: 2, error: expect.stringContaining('without a result') as string }]);
});

test('P12 a waiting worker gets an item after its processing deadline, and the hung worker cannot complete it', () => {
  const { clock } = world.cluster;
  world.put('hung');
  const startMs = clock.nowMs;
  const first = world.take(1, { timeoutMs: 30_000, processingTimeoutMs: 2_000 });
  expect(first.validMs).toBeLessThan(2_100);
  const second = world.take(2, { timeoutMs: 30_000, waitMs: 10_000 });
  expect(second).toMatchObject({ text: 'hung', attempt: 2 });
  expect(clock.nowMs - startMs).toBeGreaterThan(3_000);
  expect(clock.nowMs - startMs).toBeLessThan(3_200);
  expect(() => world.call(1, 'CompleteItem', first)).toThrow(withCode(ErrorCode.LOCKEXPIRED));
  world.call(1, 'ReleaseItem', first);
  expect(world.describe().activeItems).toMatchObject([{ attempts: 2, error: 'the processing timeout has passed', untilMs: 0 }]);
  world.call(2, 'CompleteItem', second);
});

test('renewals do not extend the processing deadline', () => {
  world.put('hung');
  const item = world.take(1, { processingTimeoutMs: 1_500, maxAttempts: 1 });
  const renewals = [1, 2].map((replica) => (world.cluster.clock.run(1_000), world.call(replica, 'TakeItem', item)));
  expect(renewals).toMatchObject([{ state: 'held' }, { state: 'lost', reason: 'the processing timeout has passed' }]);
  expect(renewals[0]?.validMs).toBeLessThan(600);
  expect(world.describe()).toMatchObject({ active: 0, dead: 1 });
});

test('every replica describes each state of a queue', () => {
  const { clock } = world.cluster;
  for (const text of ['slow', 'bad']) world.put(text);
  world.put('later', { delayMs: 60_000 });
  const request = { path, id: world.newId(), timeoutMs: 30_000, processingTimeoutMs: 20_000 };
  const slow = world.call(1, 'TakeItem', request, { credentials: [], caller: { identities: [], name: 'worker-1' } });
  for (const replica of [2, 3]) world.call(replica, 'ReleaseItem', { ...world.take(replica), retryDelayMs: 9_000, error: 'boom' });
  world.take(2, { timeoutMs: 30_000 });
  clock.run(5_000);
  for (const priority of [0, 1]) world.put('ready', { priority });
  for (const replica of [1, 2, 3]) {
    const state = world.describe(replica);
    const [active, failed] = [state.activeItems[0], state.failedItems[0]];
    expect(state).toMatchObject({ ready: 2, delayed: 2, active: 1, dead: 0, waiting: 1 });
    expect(active).toMatchObject({
      item: slow.item,
      worker: 'worker-1',
      sessionId: slow.sessionId,
      untilMs: (active?.sinceMs ?? 0) + 20_000,
    });
    expect(failed).toMatchObject({ attempts: 2, error: 'boom', dataPrefix: encodeUtf8('bad'), untilMs: (failed?.sinceMs ?? 0) + 9_000 });
    expect(Math.round(state.oldestAgeMs / 1_000)).toBe(5);
  }
});

test('dead letters come in pages, and a page can have the maximum size', () => {
  const names = Array.from({ length: 1_001 }, (_, n) => `entry-100-0000000000@${n}`);
  world.put('a');
  world.do({ type: 'multi', parts: names.map((name) => creation(`${path}/dead/${name}/attempts`)) });
  const first = world.describe(1, { limit: 1_000 });
  const second = world.describe(2, { limit: 1_000, pageToken: first.nextPageToken });
  expect([...first.deadLetters, ...second.deadLetters].map(({ item }) => item)).toEqual(names.toReversed());
  expect([first.dead, second.nextPageToken]).toEqual([1_001, undefined]);
});

test('a description needs only READ, and shows nothing that the caller may not read', () => {
  const owner = { credentials: [{ scheme: 'digest', credential: encodeUtf8('app:secret') }] };
  const own = { rights: 31, identity: { scheme: 'auth', id: '' } };
  const acl = [own, { rights: 1, identity: { scheme: 'world', id: 'anyone' } }];
  for (const [text, each] of [['public', acl] as const, ['secret', [own]] as const]) {
    world.call(1, 'PutItem', { path, id: world.newId(), data: encodeUtf8(text), acl: each }, owner);
    const request = { path, id: world.newId(), maxAttempts: 1 };
    world.call(1, 'ReleaseItem', { ...request, token: world.call(1, 'TakeItem', request, owner).token, error: text }, owner);
  }
  const { deadLetters } = world.describe();
  expect(deadLetters.flatMap(({ dataPrefix, error }) => [decodeUtf8(dataPrefix), error])).toEqual(['', '', 'public', 'public']);
  expect(() => world.call(1, 'RemoveDeadLetter', { path, item: deadLetters[1]?.item })).toThrow(withCode(ErrorCode.NOAUTH));
  world.call(1, 'PutItem', { path: '/private', id: world.newId(), acl: [own] }, owner);
  expect(() => world.describe(1, { path: '/private' })).toThrow(withCode(ErrorCode.NOAUTH));
  world.held(1, { path: '/services/line', kind: 'instance' });
  expect(() => world.describe(1, { path: '/services' })).toThrow(withCode(ErrorCode.NONODE));
});
