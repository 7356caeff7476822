import { ELECTION_TAG, LockQueue, canSharePath, nameTag, parseLockNode } from './index';

const queueOf = (tags: readonly string[]): LockQueue =>
  new LockQueue(tags.map((tag, at) => `_c_x-${tag}${String(at).padStart(10, '0')}`).reverse());

test.each([
  ['mutexes of Grove, Curator and kazoo', ['lock-', '__lock__', 'lock-'], [0, 1, 2], [-1, 0, 1]],
  ['readers share, and a later reader waits for a writer', ['__READ__', '__rlock__', '__WRIT__', '__READ__'], [0, 0, 2, 1], [-1, -1, 1, 2]],
  ['a semaphore admits its permits', ['permits-2-', 'permits-2-', 'permits-2-', 'permits-2-'], [0, 0, 1, 2], [-1, -1, -1, -1]],
  ['a semaphore with one permit is a mutex', ['permits-1-', 'permits-1-'], [0, 1], [-1, 0]],
  ['a semaphore waits for a mutex on its path', ['lock-', 'permits-3-', 'permits-3-'], [0, 1, 1], [-1, 0, 0]],
  ['instances neither wait nor block', ['instance-', 'lock-', 'instance-', 'lock-'], [0, 0, 0, 1], [-1, -1, -1, 1]],
])('%s', (_, tags, ahead, blockers) => {
  const queue = queueOf(tags);
  expect(tags.map((_tag, at) => queue.ahead(at))).toEqual(ahead);
  expect(tags.map((_tag, at) => queue.blocker(at)?.sequence ?? -1)).toEqual(blockers);
});

test('keeps the order when sequence numbers wrap, and ignores children that are not lock nodes', () => {
  const queue = new LockQueue(['c-lock--2147483647', 'done', 'b-lock--2147483648', 'a-lock-2147483647', 'lock-12']);
  expect(queue.nodes.map(({ name }) => name[0])).toEqual(['a', 'b', 'c']);
  expect([queue.indexOf('b-lock--2147483648'), queue.indexOf('done')]).toEqual([1, -1]);
});

test.each(['exclusive', 'read', 'write', 'semaphore', 'instance'] as const)('parses a lock node name generated for kind %s', (kind) => {
  expect(parseLockNode(`x-${nameTag(kind, 7)}0000000003`)).toMatchObject({ kind, permits: kind === 'semaphore' ? 7 : 1, sequence: 3 });
});

test('kazoo lock nodes can share a path with any kind of lock except a semaphore', () => {
  const { nodes } = queueOf(['__lock__']);
  expect((['exclusive', 'read', 'write', 'semaphore'] as const).map((kind) => nodes.every((node) => canSharePath(kind, node)))).toEqual([
    true,
    true,
    true,
    false,
  ]);
});

test.each([
  ['a lock behind a LeaderLatch', ['latch-', 'lock-'], 'LeaderLatch'],
  ['a candidate behind a waiting LeaderLatch', [ELECTION_TAG, 'latch-', ELECTION_TAG], 'LeaderLatch'],
  ['a candidate behind a candidate', [ELECTION_TAG, ELECTION_TAG], undefined],
  ['an instance behind a LeaderLatch', ['latch-', 'instance-'], undefined],
])('P12 decides whether to refuse %s', (_, tags, cause) => {
  const queue = queueOf(tags);
  expect(queue.refusalAt(0)).toBeNull();
  expect(queue.refusalAt(tags.length - 1)?.match(/LeaderLatch/)?.[0]).toBe(cause);
});

test.each([
  ['Curator', ['locks', 'leases']],
  ['kazoo', ['0123456789ab4def8123456789abcdef']],
])("P12 refuses a permit, but no lock, on the path of %s's semaphore", (_, names) => {
  const queue = new LockQueue(names);
  expect(queue.refusal('semaphore')).toContain("does not count Grove's permits");
  expect(queue.refusal('exclusive')).toBeNull();
});
