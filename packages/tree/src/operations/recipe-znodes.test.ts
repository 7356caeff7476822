import { CauseMessage, ErrorCode, type Operation } from '@grove/wire';
import { Feature } from '../feature-level';
import { TreeDriver } from '../testing/tree-driver';

const aclOf = (rights: number) => [{ rights, identity: { scheme: 'world', id: 'anyone' } }];
const NO_WRITE = aclOf(29);
const PARENT = { kind: 'container', parents: true, forRecipe: true } as const;
const setData = { type: 'setData', path: '/app', data: Uint8Array.of(1), version: null } as const;
const deleteTree = (path: string, breakLocks = false) => ({ type: 'delete', path, version: null, subtree: true, breakLocks }) as const;

function treeAt(level: number): TreeDriver {
  const driver = new TreeDriver();
  driver.raiseFeatureLevel(level);
  return driver;
}

/** Uses a lock once, and returns the kind of `/app` after the cluster has deleted all that it can. */
function kindAfterUse(driver: TreeDriver): string | undefined {
  driver.create('/app/locks/node');
  driver.write({ type: 'delete', path: '/app/locks/node', version: null });
  while (driver.reapable().length > 0) driver.reap(driver.reapable());
  expect(driver.tree.recomputeDigest()).toBe(driver.tree.digest());
  const { result } = driver.read({ type: 'exists', path: '/app', watch: false });
  return result?.type === 'exists' ? result.stat.kind : undefined;
}

describe("a recipe's container", () => {
  it.each<[string, Operation, string | undefined]>([
    ['data', setData, 'persistent'],
    ['put', { type: 'put', path: '/app', data: Uint8Array.of(1) }, 'persistent'],
    ['multi', { type: 'multi', parts: [setData] }, 'persistent'],
    ['ACL', { type: 'setAcl', path: '/app', acl: NO_WRITE, aversion: null }, 'persistent'],
    ['quota', { type: 'setQuota', path: '/app', quota: { countHard: 9, countSoft: -1, bytesHard: -1, bytesSoft: -1 } }, 'persistent'],
    ['failed multi', { type: 'multi', parts: [setData, { type: 'check', path: '/missing', version: null }] }, undefined],
  ])('after a write of %s', (_, write, kind) => {
    const driver = treeAt(Feature.recipeZnodes);
    expect(driver.create('/app/locks', PARENT).answer?.result).toMatchObject({ stat: { kind: 'container', ownerSessionId: 0, ttlMs: 0 } });
    driver.write(write);
    expect(kindAfterUse(driver)).toBe(kind);
  });

  it.each([
    ['a client has asked for it', Feature.recipeZnodes, false],
    ['the feature level is lower', Feature.recipeZnodes - 1, true],
  ])('is deleted despite its data if %s', (_, level, forRecipe) => {
    const driver = treeAt(level);
    for (const path of ['/app', '/app/locks']) driver.create(path, { kind: 'container', forRecipe });
    driver.write(setData);
    expect(kindAfterUse(driver)).toBeUndefined();
  });
});

it('a container from before the feature level becomes persistent by a later write, but not by a failed or an earlier one', () => {
  const failing = { type: 'multi', parts: [setData, { type: 'check', path: '/missing', version: null }] } as const;
  const kinds = [setData, failing].map((write) => {
    const driver = treeAt(Feature.recipeZnodes - 1);
    for (const path of ['/app', '/app/locks']) driver.create(path, { kind: 'container' });
    driver.write(setData);
    driver.raiseFeatureLevel(Feature.recipeZnodes);
    driver.write(write);
    return kindAfterUse(driver);
  });
  expect(kinds).toEqual(['persistent', undefined]);
});

it.each([
  ['the nearest ancestor', Feature.recipeZnodes, '/private', {}, NO_WRITE],
  ['the request', Feature.recipeZnodes, '/private', { acl: aclOf(21) }, aclOf(21)],
  ['nobody below the feature level', Feature.recipeZnodes - 1, '/private', {}, aclOf(31)],
])("a recipe's znode and its parents get the ACL of %s", (_, level, root, fields, acl) => {
  const driver = treeAt(level);
  driver.create(root, { acl: NO_WRITE });
  driver.create(`${root}/a/b`, { parents: true, forRecipe: true, ...fields });
  for (const path of [`${root}/a`, `${root}/a/b`]) expect(driver.read({ type: 'getAcl', path }).result).toMatchObject({ acl });
});

describe('P12 a subtree deletion', () => {
  function withLock(name: string, level: number = Feature.protectedLocks) {
    const driver = treeAt(level);
    const [owner, other] = [{ sessionId: driver.open() }, { sessionId: driver.open() }];
    driver.create('/app/data', { parents: true });
    driver.create(`/app/lock/${name}`, { kind: 'ephemeral', parents: true }, owner);
    return { driver, owner, other, node: `/app/lock/${name}` };
  }
  const LOCK = '_c_x-lock-0000000000';

  it.each<[string, number]>([
    ...['lock-', 'latch-', 'latch--lock-', '__READ__', '__WRIT__', '__lock__', '__rlock__', 'permits-3-', 'lease-'].map(
      (tag): [string, number] => [`_c_x-${tag}0000000007`, ErrorCode.NOTEMPTY],
    ),
    ['0123456789ab4def8123456789abcdef', ErrorCode.NOTEMPTY],
    ['_c_x-instance-0000000007', ErrorCode.OK],
    ['member-0000000007', ErrorCode.OK],
  ])('with the ephemeral znode %s of another session returns %i', (name, code) => {
    const { driver, other } = withLock(name);
    expect(driver.write(deleteTree('/app'), other).code).toBe(code);
    expect(driver.read({ type: 'exists', path: '/app/data', watch: false }).code).toBe(code === ErrorCode.OK ? ErrorCode.NONODE : 0);
  });

  it('is refused in a multi, without a session, and at the lock node itself', () => {
    const { driver, node } = withLock(LOCK);
    for (const write of [{ type: 'multi', parts: [deleteTree('/app')] } as const, deleteTree('/app'), deleteTree(node)])
      expect(driver.write(write).answer).toMatchObject({ code: ErrorCode.NOTEMPTY, message: CauseMessage.LIVE_LOCK });
  });

  it("succeeds for the lock's owner, if it breaks locks, and below the feature level; so does a deletion by name", () => {
    const [own, broken, old, named] = [withLock(LOCK), withLock(LOCK), withLock(LOCK, Feature.protectedLocks - 1), withLock(LOCK)];
    const responses = [
      own.driver.write(deleteTree('/app'), own.owner),
      broken.driver.write(deleteTree('/app', true)),
      old.driver.write(deleteTree('/app')),
      named.driver.write({ type: 'delete', path: named.node, version: null }),
    ];
    expect(responses.map(({ code }) => code)).toEqual([0, 0, 0, 0]);
  });
});
