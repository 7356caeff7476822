import type { DiagnosisApi } from '@grove/engine';
import { ErrorCode, encodeUtf8 } from '@grove/wire';
import { QueueTestCluster, creation, encodePart, path } from './work-queue.testkit';

const withCode = (code: number): Error => expect.objectContaining({ code }) as Error;
let world: QueueTestCluster;
beforeEach(() => {
  world = new QueueTestCluster();
});

/** Takes `count` items at alternating replicas, and fails those whose text starts with `bad`. */
function drain(count: number): unknown[] {
  return Array.from({ length: count }, (_, n) => {
    const item = world.take(1 + (n % 3));
    if (item.text?.startsWith('bad') === true) world.call(1, 'ReleaseItem', { ...item, retryDelayMs: 0 });
    else world.call(2, 'CompleteItem', item);
    return item.text;
  });
}

function openSession() {
  let session = { sessionId: 0, sessionSecret: new Uint8Array(0) as Uint8Array };
  world.cluster.replica(1).engine?.openSession(30_000, (result) => (session = result.ok ? result.value : session));
  world.cluster.clock.until(() => session.sessionId !== 0);
  return { ...session, linearizable: false, minZxid: 0 };
}

test('items are taken by priority and then by age, and nothing is left behind', () => {
  world.put('b');
  world.put('d', { priority: 999 });
  world.put('c');
  world.put('a', { priority: 0 });
  expect(drain(4)).toEqual(['a', 'b', 'c', 'd']);
  world.cluster.clock.run(100);
  expect(['entries', 'taken', 'attempts', 'line'].flatMap((name) => world.children(`${path}/${name}`))).toEqual([]);
  expect(world.sessions()).toBe(0);
  world.cluster.clock.run(10_000);
  expect([1, 2, 3].map((id) => world.holding(id).pathsInUse)).toEqual([0, 0, 0]);
});

test('a put that is repeated on every replica adds one item', () => {
  const request = { path, id: world.newId(), data: encodeUtf8('a') };
  for (const call of [1, 2, 3].map((id) => world.start(id, 'PutItem', request))) expect(world.responseOf(call).ok).toBe(true);
  for (const id of [1, 2, 3]) world.call(id, 'PutItem', request);
  expect(world.children(`${path}/entries`)).toEqual(['entry-100-0000000000']);
});

test('a take that is repeated on every replica claims one item', () => {
  for (const text of ['a', 'b', 'c']) world.put(text);
  const request = { path, id: world.newId() };
  const responses = [1, 2, 3].map((id) => world.start(id, 'TakeItem', request)).map((call) => world.responseOf(call));
  for (const response of responses)
    expect(response).toMatchObject({ value: { state: 'held', znode: `${path}/taken/entry-100-0000000000`, attempt: 1 } });
  expect(world.children(`${path}/taken`)).toHaveLength(1);
});

test('a waiting take returns as soon as an item is added, or a delay has passed', () => {
  const { clock } = world.cluster;
  const calls = [2, 3].map((id) => world.start(id, 'TakeItem', { path, id: world.newId(), waitMs: 5_000 }));
  clock.run(500);
  const startMs = clock.nowMs;
  world.put('later', { delayMs: 2_000, priority: 0 });
  world.put('now');
  clock.until(() => calls.some(({ answer }) => answer !== null));
  expect(clock.nowMs - startMs).toBeLessThan(50);
  clock.until(() => calls.every(({ answer }) => answer !== null));
  expect(clock.nowMs - startMs).toBeGreaterThanOrEqual(2_000);
  expect(clock.nowMs - startMs).toBeLessThan(2_050);
  expect(world.children(`${path}/taken`)).toHaveLength(2);
});

test('a delayed item takes its place among the others when it is due', () => {
  world.put('b', { delayMs: 100 });
  world.put('a');
  world.cluster.clock.run(200);
  world.put('c');
  expect(drain(3)).toEqual(['a', 'b', 'c']);
});

test('retries alternate with new items, and go round-robin', () => {
  for (const text of ['bad1', 'a', 'bad2', 'b', 'c']) world.put(text);
  expect(drain(10)).toEqual(['bad1', 'a', 'bad1', 'bad2', 'bad1', 'b', 'bad2', 'c', 'bad1', 'bad2']);
});

test('successful retries alternate with new items too', () => {
  for (let n = 0; n < 3; n += 1) world.put('retry', { priority: 999 });
  for (const item of [world.take(), world.take(), world.take()]) world.call(1, 'ReleaseItem', item);
  for (let n = 0; n < 3; n += 1) world.put('new', { priority: 0 });
  expect(drain(6)).toEqual(['retry', 'new', 'retry', 'new', 'retry', 'new']);
});

test('the backoff starts after the second failure, and applies on every replica', () => {
  world.put('bad');
  for (const replica of [1, 2]) world.call(replica, 'ReleaseItem', { ...world.take(replica), retryDelayMs: 500 });
  expect(world.take(3).state).toBe('queued');
  expect(world.take(3, { waitMs: 600 })).toMatchObject({ state: 'held', attempt: 3 });
});

test('P12 an item goes to the next worker only after the hold has expired, and the first worker cannot complete it', () => {
  world.put('a');
  const startMs = world.cluster.clock.nowMs;
  const first = world.take();
  const second = world.take(2, { timeoutMs: 20_000, waitMs: 10_000 });
  expect(second).toMatchObject({ state: 'held', attempt: 2, text: 'a' });
  expect(world.cluster.clock.nowMs - startMs).toBeGreaterThan(first.validMs ?? Infinity);
  expect(second.token).toBeGreaterThan(first.token ?? Infinity);
  expect(world.call(3, 'TakeItem', first).state).toBe('lost');
  const parts = [encodePart(creation('/result'))];
  expect(() => world.call(1, 'CompleteItem', { ...first, parts })).toThrow(withCode(ErrorCode.LOCKEXPIRED));
  expect(() => world.call(1, 'CompleteItem', { ...second, id: first.id, parts })).toThrow(withCode(ErrorCode.LOCKEXPIRED));
  world.call(1, 'ReleaseItem', first);
  expect(world.children('/')).not.toContain('result');
  expect(world.call(3, 'TakeItem', second).state).toBe('held');
});

test('renewals keep an item beyond the timeout, until its claim is deleted', () => {
  world.put('a');
  const item = world.take();
  for (let n = 0; n < 10; n += 1) {
    world.cluster.clock.run(1_000);
    expect(world.call(1 + (n % 3), 'TakeItem', item)).toMatchObject({ state: 'held', token: item.token });
  }
  world.do({ type: 'delete', path: item.znode ?? '', version: null });
  expect(world.call(2, 'TakeItem', item).state).toBe('lost');
});

test("a completion applies the caller's parts once, and can be tried again after a part has failed", () => {
  world.put('a');
  const item = world.take();
  const failing = [encodePart(creation('/results/', true)), encodePart({ type: 'check', path: '/missing', version: null })];
  const response = world.responseOf(world.start(1, 'CompleteItem', { ...item, parts: failing }));
  expect(response).toMatchObject({ code: ErrorCode.NONODE, operation: { path: '/missing', multi: { part: 1 } } });
  for (const replica of [1, 2, 3]) world.call(replica, 'CompleteItem', { ...item, parts: [encodePart(creation('/results/', true))] });
  expect(world.children('/results')).toHaveLength(1);
  expect(world.children(`${path}/entries`)).toEqual([]);
});

test('the same parts succeed with a new request ID after the cause of their failure has gone, and a retry returns the same zxid', () => {
  world.put('a');
  const request = { ...world.take(), parts: [encodePart({ type: 'check', path: '/missing', version: null })] };
  expect(() => world.call(1, 'CompleteItem', request)).toThrow(withCode(ErrorCode.NONODE));
  world.do(creation('/missing'));
  const call = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0, requestId: new Uint8Array(16).fill(1) };
  const { zxid } = world.call(1, 'CompleteItem', { ...request, call });
  world.put('b');
  expect(world.call(2, 'CompleteItem', { ...request, call }).zxid).toBe(zxid);
});

test('a completion does not remove a new item that has the name of the held one', () => {
  world.put('old');
  const item = world.take();
  world.do({ type: 'delete', path: `${path}/entries`, version: null, subtree: true });
  world.put('new');
  expect(world.call(1, 'TakeItem', item).state).toBe('lost');
  expect(() => world.call(1, 'CompleteItem', item)).toThrow(withCode(ErrorCode.LOCKEXPIRED));
  world.call(1, 'ReleaseItem', item);
  expect(world.take()).toMatchObject({ text: 'new', attempt: 1 });
});

test('a delayed item keeps its ACL, and the znodes of a private queue are private', () => {
  const owner = { credentials: [{ scheme: 'digest', credential: encodeUtf8('app:secret') }] };
  const acl = [{ rights: 31, identity: { scheme: 'auth', id: '' } }];
  world.call(1, 'PutItem', { path, id: world.newId(), delayMs: 1, acl }, owner);
  world.call(1, 'PutItem', { path, id: world.newId(), priority: 999 }, owner);
  expect(world.call(1, 'TakeItem', { path, id: world.newId() }, owner).state).toBe('held');
  const znodes = ['entries', 'taken', 'attempts', 'line'].flatMap((name) => {
    const names = world.do({ type: 'getChildren', path: `${path}/${name}`, watch: false }, 'app:secret')?.result?.children ?? [];
    return names.map((each) => `${path}/${name}/${each}`);
  });
  expect(znodes.map((each) => world.do({ type: 'getData', path: each, watch: false })?.code)).toEqual(Array(5).fill(ErrorCode.NOAUTH));
});

test('a take can use the ID of a put, and a release needs the right token', () => {
  const id = world.newId();
  world.put('a', { id });
  const item = world.take(1, { id });
  expect(() => world.call(2, 'ReleaseItem', { ...item, token: 1 })).toThrow('token must be');
  expect(world.call(3, 'TakeItem', item).state).toBe('held');
});

describe("in the caller's own session", () => {
  test('a take that arrives after the release or the completion claims nothing', () => {
    const call = openSession();
    for (const text of ['a', 'b']) world.put(text);
    const released = { path, id: world.newId(), call };
    world.call(1, 'ReleaseItem', released);
    const completed = world.take(1, { call });
    world.call(2, 'CompleteItem', completed);
    for (const request of [released, { ...completed, token: 0 }]) expect(world.call(3, 'TakeItem', request).state).toBe('lost');
    expect(world.children(`${path}/taken`)).toEqual([]);
  });

  test('a release returns an item whose response was lost, and counts no attempt', () => {
    const call = openSession();
    world.put('a');
    world.call(2, 'ReleaseItem', { ...world.take(1, { call }), token: 0 });
    expect(world.take(3)).toMatchObject({ text: 'a', attempt: 1 });
  });

  test("a release returns the item although the worker's znode was deleted", () => {
    const call = openSession();
    world.put('a');
    const item = world.take(1, { call });
    world.do({ type: 'delete', path: `${path}/line`, version: null, subtree: true });
    world.call(2, 'ReleaseItem', item);
    expect(world.take(3)).toMatchObject({ text: 'a', attempt: 2 });
  });

  test('a release returns the item although the worker may no longer delete', () => {
    const call = openSession();
    world.put('a');
    const item = world.take(1, { call });
    const acl = [{ rights: 1, identity: { scheme: 'world', id: 'anyone' } }];
    for (const name of ['line', 'taken']) world.do({ type: 'setAcl', path: `${path}/${name}`, acl, aversion: null });
    world.call(2, 'ReleaseItem', item);
    world.cluster.clock.run(100);
    expect(['line', 'taken'].flatMap((name) => world.children(`${path}/${name}`))).toEqual([]);
  });

  test.each(['TakeItem', 'ReleaseItem'] as const)('%s without that session is refused', (method) => {
    world.put('a');
    const item = world.take(1, { call: openSession() });
    expect(() => world.call(2, method, { ...item, call: null })).toThrow('another session');
  });
});

test.each([
  ['PutItem', { id: 'short' }, 'id must be'],
  ['PutItem', { priority: 1_000 }, 'priority must be'],
  ['PutItem', { delayMs: -1 }, 'delay_ms must be'],
  ['PutItem', { delayMs: 1e14 }, 'delay_ms must be'],
  ['TakeItem', { path: '/queue/' }, 'must not end with /'],
  ['TakeItem', { waitMs: -1 }, 'must not be negative'],
  ['TakeItem', { maxAttempts: -1 }, 'must not be negative'],
  ['DescribeQueue', { limit: 1_001 }, 'limit must be'],
  ['ReleaseItem', { error: 'failed' }, 'a failure needs the token'],
  ['CompleteItem', { token: 5, item: '../line' }, 'token and item must be'],
] as const)('%s refuses %j', (method, fields, message) => {
  expect(() => world.call(1, method, { path, id: world.newId(), ...fields })).toThrow(message);
});

test('a take and its completion read the same number of znodes with 100 and with 10,000 items, half of them failing', () => {
  const readsOf = (items: number): number => {
    world = new QueueTestCluster();
    const names = Array.from({ length: items }, (_, n) => `entry-100-${String(n).padStart(10, '0')}`);
    const data = encodeUtf8('{"count":3,"delayMs":60000}');
    world.do({ type: 'multi', parts: names.map((name) => creation(`${path}/entries/${name}`)) });
    world.do({ type: 'multi', parts: names.slice(0, items / 2).map((name) => ({ ...creation(`${path}/attempts/${name}`), data })) });
    world.cluster.clock.run(100);
    const read = jest.spyOn(world.cluster.replica(1).engine?.diagnosis as DiagnosisApi, 'read');
    for (let n = 0; n < 10; n += 1) world.call(1, 'CompleteItem', world.take());
    expect(read.mock.calls.filter(([{ type }]) => type === 'getChildren')).toEqual([]);
    return read.mock.calls.length;
  };
  expect(readsOf(10_000)).toBe(readsOf(100));
});
