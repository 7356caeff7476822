import { locksAmong } from './locks-among';

test('finds the locks of every recipe among ephemeral znodes, most contended first', () => {
  const names = ['lock-0000000001', '_c_a1-lock-0000000002', 'b__lock__0000000007', '__READ__-2147483640'];
  const paths = [
    ...names.map((name) => `/locks/report/${name}`),
    '/locks/a/lock-0000000003',
    '/services/instance-0000000001',
    '/lock-0000000009',
  ];
  expect(locksAmong([...paths, '/free', '/locks/a/other'])).toEqual([
    { path: '/locks/report', holding: 1, waiting: 3, unknown: 0 },
    { path: '/', holding: 1, waiting: 0, unknown: 0 },
    { path: '/locks/a', holding: 1, waiting: 0, unknown: 0 },
  ]);
});

test.each([
  ['a read-write lock', ['__READ__', '__READ__', '__WRIT__', '__READ__', '__READ__'], 2],
  ["kazoo's read-write lock", ['a__rlock__', 'b__rlock__', 'c__rlock__', 'd__lock__', 'e__rlock__'], 3],
  ['a semaphore', Array<string>(5).fill('permits-2-'), 2],
  ['an election', Array<string>(5).fill('lock-'), 1],
])('counts the holders and waiters of %s', (_, tags, holding) => {
  const paths = tags.map((tag, at) => `/a/${tag}000000000${at}`).reverse();
  expect(locksAmong(paths)).toEqual([{ path: '/a', holding, waiting: 5 - holding, unknown: 0 }]);
});
