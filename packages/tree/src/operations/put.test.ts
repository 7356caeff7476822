import { ErrorCode, MZXID_ABSENT, encodeUtf8, errorName, type Acl, type PutRequest } from '@grove/wire';
import { POLICY_ACL, POLICY_PATH, encodePolicy, type AccessRule } from '@grove/access-policy';
import { TreeDriver, loadSnapshot, type Applied } from '../testing/tree-driver';

const ANN = { caller: ['x509:CN=ann'] };
const world = (rights: number): Acl[] => [{ rights, identity: { scheme: 'world', id: 'anyone' } }];
const put = (path: string, more: Partial<PutRequest> = {}): PutRequest => ({ type: 'put', path, data: encodeUtf8('new'), ...more });
const failureOf = ({ code, answer }: Applied): string => `${errorName(code)}: ${answer?.message ?? ''}`;

function atLevel(level: number): TreeDriver {
  const driver = new TreeDriver();
  driver.raiseFeatureLevel(level);
  return driver;
}

test('put leaves the same state, changes and audit records as the create and the setData that it replaces', () => {
  const [withPut, without] = [atLevel(4), atLevel(4)];
  const audited: string[] = [];
  withPut.tree.audit.auditor = { record: ({ operation }) => void audited.push(operation) };
  withPut.tree.audit.isEnabled = true;
  expect(withPut.write(put('/a/b', { parents: true, acl: world(3) })).answer?.result).toMatchObject({ created: true });
  expect(withPut.write(put('/a/b', { acl: world(31) })).answer?.result).toMatchObject({ created: false, stat: { version: 1 } });
  without.create('/a/b', { data: encodeUtf8('new'), parents: true, acl: world(3) });
  without.write({ type: 'setData', path: '/a/b', data: encodeUtf8('new'), version: null });
  expect(withPut.tree.digest()).toBe(without.tree.digest());
  expect(withPut.changes()).toEqual(without.changes());
  expect(audited).toEqual(['create', 'setData']);
});

test('from feature level 8, a put with an ACL writes only to a znode that has this ACL', () => {
  const driver = atLevel(8);
  const own: Acl[] = [{ rights: 31, identity: { scheme: 'auth', id: '' } }];
  driver.create('/open');
  driver.write(put('/shared', { acl: [...own, ...world(1)] }), ANN);
  const changes = driver.changes().length;
  for (const [path, acl] of [
    ['/open', own],
    ['/shared', own],
    ['/shared', world(31)],
    ['/shared', [...own, ...world(3)]],
  ] as const)
    expect(failureOf(driver.write(put(path, { acl }), ANN))).toMatch(/^INVALIDACL: the znode exists with another ACL.* keep it$/);
  expect(driver.changes()).toHaveLength(changes);
  for (const operation of [put('/shared', { acl: [...world(1), ...own] }), put('/shared'), put('/open', { acl: world(31) })])
    expect(driver.write(operation, ANN).code).toBe(ErrorCode.OK);
  expect(driver.write(put('/shared', { acl: world(31) })).code).toBe(ErrorCode.NOAUTH);
});

test('an expected mzxid detects a recreated znode, and the error says what was expected and found', () => {
  const driver = atLevel(4);
  const expectedMzxid = driver.create('/a').zxid;
  driver.write({ type: 'delete', path: '/a', version: null, expectedMzxid });
  expect(failureOf(driver.write(put('/a', { expectedMzxid })))).toBe('BADVERSION: expected mzxid 2, but the znode does not exist');
  expect(driver.write(put('/a', { expectedMzxid: MZXID_ABSENT }))).toMatchObject({ code: 0, zxid: 5 });
  const remove = { type: 'delete', path: '/a', version: 0, expectedMzxid } as const;
  for (const operation of [put('/a', { expectedMzxid }), remove, { type: 'multi', parts: [remove] } as const]) {
    expect(failureOf(driver.write(operation))).toBe('BADVERSION: expected mzxid 2, but the znode has mzxid 5');
  }
  expect(failureOf(driver.write(put('/a', { expectedMzxid: MZXID_ABSENT })))).toBe('BADVERSION: expected no znode, but the znode exists');
  expect(driver.write(put('/a', { expectedMzxid: 5 })).code).toBe(ErrorCode.OK);
});

test('P8 a retried put returns its first response, also after a snapshot', () => {
  const driver = atLevel(4);
  const retries = [{ requestId: new Uint8Array(16).fill(7) }, { sessionId: driver.open(), sequence: 1 }];
  const first = retries.map((fields, at) => driver.write(put(`/a${at}`), fields).answer);
  const restored = new TreeDriver(loadSnapshot(driver.tree.beginSnapshot()));
  expect(retries.map((fields, at) => restored.write(put(`/a${at}`), fields).answer)).toEqual(first);
  expect(first).toMatchObject([{ result: { created: true } }, { result: { created: true } }]);
});

test('below feature level 4, a logged put fails and a logged delete ignores its expected mzxid, as in version 0.1.0', () => {
  const driver = atLevel(3);
  expect(failureOf(driver.write(put('/a')))).toBe('UNIMPLEMENTED: ');
  for (const expectedMzxid of [99, -5]) {
    driver.create('/a');
    expect(driver.write({ type: 'delete', path: '/a', version: null, expectedMzxid }).code).toBe(ErrorCode.OK);
  }
});

describe('what a caller can learn', () => {
  function withRule(allow: NonNullable<AccessRule['allow']>): { driver: TreeDriver; mzxid: number } {
    const driver = atLevel(4);
    driver.create('/p');
    const mzxid = driver.create('/p/there').zxid;
    const rules = [{ path: '/p', who: 'x509:CN=ann', allow }];
    const data = encodePolicy({ anonymous: false, users: [], roles: [{ name: 'admin', members: ['x509:CN=boss'] }], rules });
    expect(driver.write(put(POLICY_PATH, { data, acl: POLICY_ACL }), { caller: ['super:'] }).code).toBe(ErrorCode.OK);
    return { driver, mzxid };
  }

  test.each<Partial<PutRequest>>([
    {},
    { expectedMzxid: MZXID_ABSENT },
    { expectedMzxid: 3 },
    { acl: world(32) },
    { data: new Uint8Array(2_000) },
  ])('a put to a hidden path fails in the same way whether or not the znode exists: case %#', (more) => {
    const { driver } = withRule(['admin']);
    const [existing, missing] = ['/p/there', '/p/missing'].map((path) => failureOf(driver.write(put(path, more), ANN)));
    expect(existing).toBe(missing);
    expect(existing).not.toMatch(/^OK/);
  });

  test.each(['policy', 'ACL'])('if the %s denies READ, a right and a wrong mzxid both fail with NOAUTH', (deniedBy) => {
    const { driver, mzxid } = withRule(deniedBy === 'ACL' ? ['read', 'write', 'delete'] : ['write', 'delete']);
    if (deniedBy === 'ACL') driver.write({ type: 'setAcl', path: '/p/there', acl: world(30), aversion: null }, { caller: ['super:'] });
    for (const expectedMzxid of [mzxid, mzxid + 1]) {
      expect(failureOf(driver.write(put('/p/there', { expectedMzxid }), ANN))).toBe('NOAUTH: ');
      expect(failureOf(driver.write({ type: 'delete', path: '/p/there', version: null, expectedMzxid }, ANN))).toBe('NOAUTH: ');
    }
    expect(driver.write(put('/p/there'), ANN).code).toBe(ErrorCode.OK);
  });
});
