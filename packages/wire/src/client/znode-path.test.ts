import { isWithin, parentOf } from './znode-path';

test.each([
  ['/a/b', '/a'],
  ['/a', '/'],
  ['/', '/'],
])('the parent of %s is %s', (path, parent) => {
  expect(parentOf(path)).toBe(parent);
});

test.each([
  ['/a', '/', true],
  ['/a', '/a', true],
  ['/a/b/c', '/a', true],
  ['/ab', '/a', false],
  ['/b/c', '/a', false],
  ['/a', '/a/b', false],
])('%s is within %s: %s', (path, root, expected) => {
  expect(isWithin(path, root)).toBe(expected);
});
