import {
  LockQueue,
  foreignSemaphoreClues,
  foreignSemaphoreRefusal,
  nameTag,
  parseLockNode,
  type LockKind,
  type SemaphoreEvidence,
} from './index';

const refusalLike = (part: string | undefined): unknown => (part === undefined ? null : expect.stringContaining(part));

test.each<[LockKind, Parameters<typeof nameTag>[2], string]>([
  ['exclusive', {}, 'lock-'],
  ['read', {}, '__READ__'],
  ['write', {}, '__WRIT__'],
  ['exclusive', { election: true }, 'latch--lock-'],
  ['exclusive', { kazooNaming: true }, '__lock__'],
  ['read', { kazooNaming: true }, '__rlock__'],
  ['write', { kazooNaming: true }, '__lock__'],
  ['exclusive', { election: true, kazooNaming: true }, '__lock__'],
  ['semaphore', {}, 'permits-7-'],
  ['instance', {}, 'instance-'],
])('a node of kind %s with %j has the tag %s', (kind, options, tag) => {
  expect(nameTag(kind, 7, options)).toBe(tag);
});

test.each([
  ['_c_x-lock-0000000003', 'exclusive', 1, 3],
  ['_c_x-__READ__0000000003', 'read', 1, 3],
  ['_c_x-__WRIT__0000000003', 'write', 1, 3],
  ['_c_x-latch--lock-0000000003', 'exclusive', 1, 3],
  ['_c_x-latch-0000000003', 'exclusive', 1, 3],
  ['0123456789ab4def8123456789abcdef__lock__0000000004', 'exclusive', 1, 4],
  ['0123456789ab4def8123456789abcdef__rlock__0000000004', 'read', 1, 4],
  ['_c_x-permits-7-0000000003', 'semaphore', 7, 3],
  ['_c_x-instance-0000000003', 'instance', 1, 3],
  ['lock-2147483647', 'exclusive', 1, 2147483647],
  ['lock--2147483648', 'exclusive', 1, -2147483648],
  ['lock--000000001', 'exclusive', 1, -1],
])('parses the name %s', (name, kind, permits, sequence) => {
  expect(parseLockNode(name)).toMatchObject({ kind, permits, sequence });
});

test.each([
  'lock-12',
  'lock-0000000003x',
  'lock-0000000003\n',
  'lock-\u0660\u0660\u0660\u0660\u0660\u0660\u0660\u0660\u0660\u0660',
  'permits--0000000003',
  'done',
])('%j is not a lock node', (name) => {
  expect(parseLockNode(name)).toBeNull();
});

/** The lock nodes in order. Each has the number of nodes that it waits for and, if it is refused, a part of the message. */
type Positions = Record<string, number | [number, string]>;

test.each<[string, string[], Positions]>([
  [
    'mutexes of Grove, Curator and kazoo wait for each other',
    ['_c_x-lock-0000000002', '_c_x-__lock__0000000001', '_c_x-lock-0000000000'],
    { '_c_x-lock-0000000000': 0, '_c_x-__lock__0000000001': 1, '_c_x-lock-0000000002': 2 },
  ],
  [
    'readers share, and a later reader waits for a writer',
    ['_c_x-__READ__0000000003', '_c_x-__WRIT__0000000002', '_c_x-__rlock__0000000001', '_c_x-__READ__0000000000'],
    { '_c_x-__READ__0000000000': 0, '_c_x-__rlock__0000000001': 0, '_c_x-__WRIT__0000000002': 2, '_c_x-__READ__0000000003': 1 },
  ],
  [
    'a semaphore admits its permits',
    ['_c_x-permits-2-0000000003', '_c_x-permits-2-0000000002', '_c_x-permits-2-0000000001', '_c_x-permits-2-0000000000'],
    { '_c_x-permits-2-0000000000': 0, '_c_x-permits-2-0000000001': 0, '_c_x-permits-2-0000000002': 1, '_c_x-permits-2-0000000003': 2 },
  ],
  [
    'a semaphore admits nobody beyond the number of an earlier holder',
    ['_c_x-permits-5-0000000001', '_c_x-permits-1-0000000000'],
    { '_c_x-permits-1-0000000000': 0, '_c_x-permits-5-0000000001': 1 },
  ],
  [
    'a semaphore admits the smallest number of the earlier nodes, until that node is gone',
    [
      '_c_x-permits-5-0000000004',
      '_c_x-permits-5-0000000003',
      '_c_x-permits-2-0000000002',
      '_c_x-permits-5-0000000001',
      '_c_x-permits-3-0000000000',
    ],
    {
      '_c_x-permits-3-0000000000': 0,
      '_c_x-permits-5-0000000001': 0,
      '_c_x-permits-2-0000000002': 1,
      '_c_x-permits-5-0000000003': 1,
      '_c_x-permits-5-0000000004': 2,
    },
  ],
  [
    'a semaphore with one permit is a mutex',
    ['_c_x-permits-1-0000000001', '_c_x-permits-1-0000000000'],
    { '_c_x-permits-1-0000000000': 0, '_c_x-permits-1-0000000001': 1 },
  ],
  [
    'a semaphore waits for a mutex on its path',
    ['_c_x-permits-3-0000000002', '_c_x-permits-3-0000000001', '_c_x-lock-0000000000'],
    { '_c_x-lock-0000000000': 0, '_c_x-permits-3-0000000001': 1, '_c_x-permits-3-0000000002': 1 },
  ],
  [
    'a mutex waits for all permits on its path',
    ['_c_x-lock-0000000002', '_c_x-permits-3-0000000001', '_c_x-permits-3-0000000000'],
    { '_c_x-permits-3-0000000000': 0, '_c_x-permits-3-0000000001': 0, '_c_x-lock-0000000002': 2 },
  ],
  [
    'instances neither wait nor block',
    ['_c_x-lock-0000000003', '_c_x-instance-0000000002', '_c_x-lock-0000000001', '_c_x-instance-0000000000'],
    { '_c_x-instance-0000000000': 0, '_c_x-lock-0000000001': 0, '_c_x-instance-0000000002': 0, '_c_x-lock-0000000003': 1 },
  ],
  [
    'the order survives the wrap of sequence numbers, and other children are ignored',
    ['c-lock--2147483647', 'done', 'b-lock--2147483648', 'a-lock-2147483647', 'lock-12'],
    { 'a-lock-2147483647': 0, 'b-lock--2147483648': 1, 'c-lock--2147483647': 2 },
  ],
  [
    'a candidate waits for a candidate',
    ['_c_x-latch--lock-0000000001', '_c_x-latch--lock-0000000000'],
    { '_c_x-latch--lock-0000000000': 0, '_c_x-latch--lock-0000000001': 1 },
  ],
  [
    'a lock behind a LeaderLatch is refused',
    ['_c_x-lock-0000000001', '_c_x-latch-0000000000'],
    { '_c_x-latch-0000000000': 0, '_c_x-lock-0000000001': [1, 'LeaderLatch'] },
  ],
  [
    'only the candidate behind a waiting LeaderLatch is refused',
    ['_c_x-latch--lock-0000000002', '_c_x-latch-0000000001', '_c_x-latch--lock-0000000000'],
    { '_c_x-latch--lock-0000000000': 0, '_c_x-latch-0000000001': 1, '_c_x-latch--lock-0000000002': [2, 'LeaderLatch'] },
  ],
  [
    'an instance behind a LeaderLatch stays',
    ['_c_x-instance-0000000001', '_c_x-latch-0000000000'],
    { '_c_x-latch-0000000000': 0, '_c_x-instance-0000000001': 0 },
  ],
  [
    "a permit on the path of Curator's semaphore is refused",
    ['locks', 'leases', '_c_x-permits-2-0000000000'],
    { '_c_x-permits-2-0000000000': [0, "does not count Grove's permits"] },
  ],
  [
    "a permit on the path of kazoo's semaphore is refused",
    ['0123456789ab4def8123456789abcdef', '_c_x-permits-2-0000000000'],
    { '_c_x-permits-2-0000000000': [0, "does not count Grove's permits"] },
  ],
])('P12 %s', (_name, children, positions) => {
  const queue = new LockQueue(children);
  const expected = Object.entries(positions).map(([name, each]) =>
    typeof each === 'number' ? [name, each, null] : [name, each[0], refusalLike(each[1])],
  );
  expect(queue.nodes.map(({ name }, at) => [name, queue.ahead(at), queue.refusalAt(at)])).toEqual(expected);
});

test.each<{ name: string; children: string[]; reads: string[]; refusal?: string } & SemaphoreEvidence>([
  {
    name: "a lease of Curator's",
    children: ['locks', 'leases'],
    reads: ['leases'],
    leases: ['_c_x-lease-0000000000'],
    refusal: 'InterProcessSemaphoreMutex',
  },
  { name: "Curator's leases have all been returned", children: ['locks', 'leases'], reads: ['leases'], leases: [] },
  { name: "the application's own leases", children: ['leases'], reads: ['leases'], leases: ['host-a'] },
  {
    name: "a permit of kazoo's",
    children: ['0123456789ab4def8123456789abcdef'],
    reads: ['hasKazooMutex'],
    hasKazooMutex: true,
    refusal: "kazoo's Semaphore",
  },
  { name: "the application's own UUIDs", children: ['0123456789ab4def8123456789abcdef'], reads: ['hasKazooMutex'], hasKazooMutex: false },
  { name: 'only lock nodes', children: ['0123456789ab4def8123456789abcdef__lock__0000000000', '_c_x-lock-0000000001'], reads: [] },
])('P12 decides whether to refuse a lock given $name', (each) => {
  expect(foreignSemaphoreClues(each.children)).toEqual(each.reads);
  expect(foreignSemaphoreRefusal(each)).toEqual(refusalLike(each.refusal));
});
