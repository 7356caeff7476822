import { startCpuTimer } from '@grove/test-kit';
import { TreeRows } from './tree-rows';

function treeOf(lists: Readonly<Record<string, readonly string[]>>): TreeRows {
  const tree = new TreeRows();
  for (const [path, names] of Object.entries(lists)) {
    tree.open(path);
    tree.addPage(path, names, 1);
    tree.finish(path);
  }
  return tree;
}

const paths = (tree: TreeRows, first = 0, count = 100): readonly string[] => tree.slice(first, count).map(({ path }) => path);

test('sorts children below their parent regardless of arrival order', () => {
  const tree = treeOf({ '/': ['b', 'a'], '/a': ['y', 'x'], '/a/x': ['1'] });
  tree.addPage('/', ['c', 'a'], 2);
  const all = ['/', '/a', '/a/x', '/a/x/1', '/a/y', '/b', '/c'];
  expect(paths(tree)).toEqual(all);
  expect(tree.count).toBe(all.length);
  expect(all.map((path) => tree.indexOf(path))).toEqual(all.map((_, index) => index));
  expect(tree.slice(1, 1)).toEqual([{ path: '/a', name: 'a', level: 2, isOpen: true, position: 1, siblings: 3 }]);
  for (let first = 0; first < all.length; first += 1) {
    for (let count = 1; count < 4; count += 1) expect(paths(tree, first, count)).toEqual(all.slice(first, first + count));
  }
});

test('the children of a collapsed znode have no rows', () => {
  const tree = treeOf({ '/': ['a', 'b'], '/a': ['x'] });
  tree.close('/a');
  expect(paths(tree)).toEqual(['/', '/a', '/b']);
  expect(tree.indexOf('/a/x')).toBe(-1);
});

test('an older page of children does not undo newer watch events', () => {
  const tree = treeOf({ '/': [] });
  tree.clear('/');
  tree.deleted('/gone', 12);
  tree.created('/made');
  tree.addPage('/', ['gone', 'kept'], 11);
  expect(paths(tree)).toEqual(['/', '/kept', '/made']);
  // This page of children was read after the deletion and lists `/gone`, so `/gone` is shown again.
  tree.addPage('/', ['gone'], 13);
  expect(paths(tree)).toContain('/gone');
});

test('a truncated list of children is marked incomplete and drops its recorded deletions', () => {
  const tree = treeOf({ '/': ['a'] });
  tree.clear('/');
  tree.addPage('/', ['a', 'b'], 5);
  tree.finish('/', false);
  expect(tree.isComplete('/')).toBe(false);
  tree.deleted('/a', 9);
  tree.addPage('/', ['a'], 8);
  expect(paths(tree)).toEqual(['/', '/a', '/b']);
});

test('reloading the children of a znode keeps expanded children expanded if they still exist', () => {
  const tree = treeOf({ '/': ['a', 'b'], '/a': ['x'], '/b': ['y'] });
  tree.clear('/');
  tree.addPage('/', ['b'], 9);
  tree.finish('/');
  expect(paths(tree)).toEqual(['/', '/b', '/b/y']);
  expect(tree.openPaths).toEqual(['/', '/b']);
});

test('quickly computes one screen of rows among 100,000 children', () => {
  const names = Array.from({ length: 100_000 }, (_, index) => `n${String(index).padStart(6, '0')}`);
  const tree = treeOf({ '/': names });
  const cpuMs = startCpuTimer();
  for (let first = 0; first < 100_000; first += 1_000) expect(tree.slice(first, 40)).toHaveLength(40);
  expect(cpuMs()).toBeLessThan(1_000);
  expect(tree.indexOf('/n050000')).toBe(50_001);
});
