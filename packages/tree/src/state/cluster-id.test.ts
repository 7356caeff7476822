import { Feature } from '../feature-level';
import { TEST_LIMITS, loadSnapshot } from '../testing/tree-driver';
import { Tree } from '../tree';

const FIRST = '11111111-1111-4111-8111-111111111111';
const SECOND = '22222222-2222-4222-8222-222222222222';

function treeAt(level: number, clusterId?: string): Tree {
  const tree = new Tree(TEST_LIMITS);
  tree.applyLevel(1, level, clusterId);
  return tree;
}

test('the first cluster ID is kept if a later block proposes another', () => {
  const tree = treeAt(Feature.clusterId, FIRST);
  tree.applyLevel(2, Feature.clusterId, SECOND);
  expect(tree.clusterId).toBe(FIRST);
});

test('the cluster ID is part of the digest and of snapshots', () => {
  const tree = treeAt(Feature.clusterId, FIRST);
  expect(tree.digest()).not.toBe(treeAt(Feature.clusterId, SECOND).digest());
  expect(loadSnapshot(tree.beginSnapshot()).clusterId).toBe(FIRST);
});

test('below feature level 4, a cluster ID changes nothing', () => {
  const tree = treeAt(Feature.clusterId - 1, FIRST);
  expect(tree.digest()).toBe(treeAt(Feature.clusterId - 1).digest());
  tree.beginNewCluster(100, SECOND);
  expect(tree.clusterId).toBe('');
});

test('a recovery keeps the cluster ID unless it is given a new one', () => {
  const tree = treeAt(Feature.clusterId, FIRST);
  tree.beginNewCluster(100);
  expect(tree.clusterId).toBe(FIRST);
  tree.beginNewCluster(200, SECOND);
  expect(tree.clusterId).toBe(SECOND);
});
