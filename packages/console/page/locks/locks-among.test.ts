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
    { path: '/locks/report', lockNodeCount: 4 },
    { path: '/', lockNodeCount: 1 },
    { path: '/locks/a', lockNodeCount: 1 },
  ]);
});
