import { ErrorCode, type Operation } from '@grove/wire';
import { Feature } from '../feature-level';
import { TreeDriver } from '../testing/tree-driver';

const CREATE_ONLY = [{ rights: 4, identity: { scheme: 'world', id: 'anyone' } }];
const remove = (path: string, fields: object = { asOwner: true }): Operation => ({ type: 'delete', path, version: null, ...fields });

function setUp(level: number) {
  const driver = new TreeDriver();
  driver.raiseFeatureLevel(level);
  const [owner, other] = [{ sessionId: driver.open() }, { sessionId: driver.open() }];
  driver.create('/lock', { acl: CREATE_ONLY });
  driver.create('/lock/persistent');
  driver.create('/lock/ttl', { kind: 'ttl', ttlMs: owner.sessionId });
  driver.create('/lock/own', { kind: 'ephemeral', acl: CREATE_ONLY }, owner);
  return { driver, owner, other, mzxid: driver.tree.appliedZxid };
}

describe('a delete as owner', () => {
  it('removes an ephemeral znode of the session without any permission, and keeps its conditions', () => {
    const { driver, owner, mzxid } = setUp(Feature.deleteAsOwner);
    expect(driver.write(remove('/lock/own', {}), owner).code).toBe(ErrorCode.NOAUTH);
    expect(driver.write(remove('/lock/own', { asOwner: true, expectedMzxid: mzxid + 1 }), owner).code).toBe(ErrorCode.BADVERSION);
    expect(driver.write(remove('/lock/own', { asOwner: true, expectedMzxid: mzxid }), owner).code).toBe(ErrorCode.OK);
    expect(driver.write(remove('/lock/own'), owner).code).toBe(ErrorCode.NONODE);
    expect(driver.tree.recomputeDigest()).toBe(driver.tree.digest());
  });

  it('reports every other path as missing', () => {
    const { driver, owner, other } = setUp(Feature.deleteAsOwner);
    for (const path of ['/', '/zookeeper', '/lock', '/lock/persistent', '/lock/ttl', '/lock/missing', '/missing/child']) {
      expect([path, driver.write(remove(path), owner).code]).toEqual([path, ErrorCode.NONODE]);
    }
    expect(driver.write(remove('/lock/own'), other).code).toBe(ErrorCode.NONODE);
    expect(driver.write(remove('/lock/own')).code).toBe(ErrorCode.NONODE);
  });

  it('is an ordinary delete below its feature level', () => {
    const { driver, owner } = setUp(Feature.deleteAsOwner - 1);
    expect(driver.write(remove('/lock/own'), owner).code).toBe(ErrorCode.NOAUTH);
  });
});
