import { SeededRandom } from '@grove/test-kit';
import { ErrorCode, encodeUtf8, errorName, type Operation } from '@grove/wire';
import { POLICY_ACL, POLICY_PATH, encodePolicy, rightNames, type AccessPolicy, type AccessRule } from '@grove/access-policy';
import { encodeLogin } from '../state/login';
import { TEST_LIMITS, TreeDriver, loadSnapshot } from '../testing/tree-driver';
import { Tree } from '../tree';

const LIMITS = { ...TEST_LIMITS, maxDataBytes: 1 << 20 };
const ROOT = { caller: ['super:'] };
const subject = 'x509:CN=ann';
const ANN = { caller: [subject] };
const READER = { sessionId: 0, identities: [subject] };
const data = new Uint8Array(0);
const BASE: AccessPolicy = { anonymous: false, users: [], roles: [{ name: 'admin', members: ['x509:CN=boss'] }], rules: [] };
const FIRST = { data: encodePolicy(BASE), acl: POLICY_ACL };

function atLevel(level: number): TreeDriver {
  const driver = new TreeDriver(new Tree(LIMITS));
  driver.raiseFeatureLevel(level);
  return driver;
}

function treeWithRules(rules: readonly AccessRule[]): TreeDriver {
  const driver = atLevel(3);
  expect(driver.create(POLICY_PATH, { ...FIRST, data: encodePolicy({ ...BASE, rules }) }, ROOT).code).toBe(0);
  return driver;
}

const setPolicy = (change: object) =>
  ({ type: 'setData', path: POLICY_PATH, data: encodeUtf8(JSON.stringify({ ...BASE, ...change })), version: null }) as const;
const reloaded = ({ tree }: TreeDriver): TreeDriver => new TreeDriver(loadSnapshot(tree.beginSnapshot(), [], LIMITS));

describe('the policy znode', () => {
  test('can be created only by a superuser, from feature level 3 on', () => {
    expect(atLevel(2).create(POLICY_PATH, FIRST, ROOT).code).toBe(ErrorCode.INVALIDACL);
    expect(atLevel(3).create(POLICY_PATH, FIRST, ANN).code).toBe(ErrorCode.NOAUTH);
    expect(atLevel(3).create(POLICY_PATH, { ...FIRST, kind: 'container' }, ROOT).code).toBe(ErrorCode.BADARGUMENTS);
  });

  test('from feature level 8, rejects a new rule that cannot work, but loads, keeps and drops a stored one', () => {
    const stored: AccessRule = { path: '/a/*', who: subject, deny: ['read'] };
    expect(atLevel(8).create(POLICY_PATH, { ...FIRST, data: setPolicy({ rules: [stored] }).data }, ROOT).code).toBe(ErrorCode.BADARGUMENTS);
    const old = atLevel(7);
    expect(old.create(POLICY_PATH, { ...FIRST, data: setPolicy({ rules: [stored] }).data }, ROOT).code).toBe(0);
    old.raiseFeatureLevel(8);
    const driver = reloaded(old);
    const write = (...rules: AccessRule[]): string => driver.write(setPolicy({ rules }), ROOT).answer?.message ?? '';
    expect(write(stored, { ...stored, path: '/a' })).toBe('');
    expect(write(stored, { ...stored, path: '/a', who: 'x509:CN=é*' })).toMatch(/^rules\[1\]: no client can have this identity.* hash$/);
    expect(write()).toBe('');
    expect(write(stored)).toMatch(/^rules\[0\]: paths have no wildcards/);
  });

  test('cannot be forged by creating it before an upgrade, by a later setACL, or as a missing parent', () => {
    const early = atLevel(2);
    early.create(POLICY_PATH, { data: FIRST.data });
    early.raiseFeatureLevel(3);
    expect(early.write({ type: 'setAcl', path: POLICY_PATH, acl: POLICY_ACL, aversion: null }).code).toBe(ErrorCode.BADARGUMENTS);
    const parent = atLevel(3);
    expect(parent.create(`${POLICY_PATH}/x`, { ...FIRST, parents: true }).code).toBe(ErrorCode.BADARGUMENTS);
    expect([early, parent].map((driver) => reloaded(driver).tree.callers.policy)).toEqual([null, null]);
  });

  test.each<Operation>([
    { type: 'multi', parts: [setPolicy({ anonymous: true })] },
    { type: 'multi', parts: [{ type: 'delete', path: POLICY_PATH, version: 0 }] },
    { type: 'delete', path: POLICY_PATH, version: null },
    { type: 'setAcl', path: POLICY_PATH, acl: [{ rights: 31, identity: { scheme: 'world', id: 'anyone' } }], aversion: null },
  ])('cannot be changed indirectly: $type', (operation) => {
    expect(treeWithRules([]).write(operation, ROOT).code).toBe(ErrorCode.BADARGUMENTS);
  });

  test.each([
    [{ anonymous: 'no' }, 'anonymous: true or false'],
    [{ roles: [] }, 'needs a member'],
    [{ roles: [{ name: 'admin', members: ['world:anyone'] }] }, 'takes no members of world'],
    [{ rules: [{ path: '/a/', who: subject, allow: [] }] }, 'rules[0]: invalid path'],
    [{ rules: [{ path: '/a', who: 'role:nobody', deny: ['read'] }] }, 'no such role'],
    [{ rules: [{ path: '/a', who: 'ip:1.2.3', deny: ['read'] }] }, 'not of its form'],
    [{ rules: [{ path: '/a', who: subject, allow: ['read'], denny: ['read'] }] }, 'no other fields'],
    [{ users: [{ name: 'a', id: '0'.repeat(16), password: 'plain' }] }, 'a hash is wanted'],
    [{ rules: Array(10_001).fill({ path: '/a', who: subject, allow: [] }) }, 'at most 10000'],
  ])('rejects invalid policy %# with a specific message', (change, words) => {
    expect(treeWithRules([]).write(setPolicy(change), ROOT).answer?.message).toContain(words);
  });
});

describe('a Kerberos principal', () => {
  const rule = { path: '/kerberos', who: 'kerberos:ann', allow: rightNames };

  test.each([
    [3, ErrorCode.BADARGUMENTS, ErrorCode.INVALIDACL],
    [4, 0, 0],
  ])('can be named in rules and ACLs from feature level 4 on (level %i)', (level, policyCode, aclCode) => {
    const driver = atLevel(level);
    expect(driver.create('/a', { acl: [{ rights: 31, identity: { scheme: 'kerberos', id: 'ann' } }] }).code).toBe(aclCode);
    expect(driver.create(POLICY_PATH, { ...FIRST, data: encodePolicy({ ...BASE, rules: [rule] }) }, ROOT).code).toBe(policyCode);
  });
});

test('a grant on a path covers neither its ancestors nor siblings with the same prefix', () => {
  const driver = treeWithRules([{ path: '/teams/a', who: subject, allow: rightNames }]);
  expect(driver.create('/teams/a/x', { parents: true }, ANN).code).toBe(ErrorCode.NOAUTH);
  driver.create('/teams', {}, ROOT);
  const results = [
    driver.create('/teams/a/x', { parents: true }, ANN),
    driver.create('/teams/ab', {}, ANN),
    driver.create('/teams/a', { sequential: true }, ANN),
  ];
  expect(results.map(({ code }) => errorName(code))).toEqual(['OK', 'NOAUTH', 'NOAUTH']);
});

test('a stored response is not replayed after read permission is revoked, or to the holder of another token', () => {
  const driver = treeWithRules([{ path: '/', who: 'auth:', allow: ['read'] }]);
  const read: Operation = { type: 'multi', parts: [{ type: 'getData', path: '/' }] };
  const as = (name: string, expiresAtMs: number) => ({
    requestId: new Uint8Array(16).fill(1),
    caller: [encodeLogin({ identities: [name], expiresAtMs, userId: '' })],
  });
  const numbered = { sessionId: driver.open(1, 10_000, [subject]), sequence: 1 };
  const { zxid } = driver.write(read, as('oidc:a', 1));
  driver.write(read, numbered);
  expect(driver.write(read, as('oidc:a', 2)).answer).toMatchObject({ code: 0, zxid });
  expect(driver.write(read, as('oidc:b', 2)).code).toBe(ErrorCode.BADARGUMENTS);
  driver.write(setPolicy({}), ROOT);
  for (const again of [as('oidc:a', 1), numbered])
    expect(driver.write(read, again).answer).toMatchObject({ code: ErrorCode.OUTCOMEUNKNOWN, result: null });
});

test('cached results are invalidated when a row is reused or the policy changes', () => {
  const driver = treeWithRules([{ path: '/a', who: subject, allow: ['read'] }]);
  const read = (path: string): string => errorName(driver.read({ type: 'getData', path, watch: false }, READER).code);
  driver.create('/a', {}, ROOT);
  expect(read('/a')).toBe('OK');
  driver.write({ type: 'delete', path: '/a', version: null }, ROOT);
  driver.create('/b', {}, ROOT);
  expect(read('/b')).toBe('NOAUTH');
  driver.write(setPolicy({ rules: [{ path: '/b', who: subject, allow: ['read'] }] }), ROOT);
  expect(read('/b')).toBe('OK');
});

test('a deny rule does not authenticate a digest identity, and a rule for another caller removes no permission', () => {
  const driver = treeWithRules([
    { path: '/c', who: 'auth:', allow: ['delete'] },
    { path: '/c/z', who: 'digest:bob:HASH', deny: ['read'] },
  ]);
  driver.create('/c', {}, ROOT);
  const codes = [{ caller: ['digest:bob:HASH'] }, ANN].map((by) => driver.write({ type: 'delete', path: '/c', version: null }, by).code);
  expect(codes).toEqual([ErrorCode.NOAUTH, 0]);
});

test('filtering work is bounded: hidden children are not scanned, and a multi fails if evaluating its rules takes too many steps', () => {
  const many = treeWithRules([3, 250, 251].map((n) => ({ path: `/t/${n}`, who: subject, allow: ['read'] })));
  for (let n = 0; n < 500; n += 1) many.create(`/t/${n}`, { parents: true }, ROOT);
  const { result, rows } = many.read({ type: 'getChildren', path: '/t', watch: false, pageSize: 9 }, READER);
  expect(result).toMatchObject({ children: ['251', '250', '3'] });
  expect(rows).toBeLessThan(150);
  const driver = treeWithRules(Array.from({ length: 2_000 }, (_, n) => ({ path: `/${n}`, who: subject, allow: ['read'] })));
  const parts = Array.from({ length: 20 }, () => ({ type: 'exists', path: '/' }) as const);
  expect(driver.write({ type: 'multi', parts }, ANN).answer?.message).toContain('many rules');
});

const NAMES = ['/a', '/ab', '/é'];
const PATHS = NAMES.flatMap((top) => [top, ...NAMES.flatMap((middle) => [top + middle, top + middle + '/a'])]);
const covers = (above: string, path: string): boolean => above === '/' || `${path}/`.startsWith(`${above}/`);

test.each(Array.from({ length: 25 }, (_, seed) => seed))(
  'S47 random rules (seed %i): a caller can read exactly what the rules allow, and no response depends on hidden znodes',
  (seed) => {
    const random = new SeededRandom(seed);
    const rules: AccessRule[] = [
      { path: seed % 2 === 0 ? '/' : random.pick(NAMES), who: 'auth:', allow: rightNames },
      ...[1, 2].map(() => ({ path: random.pick(PATHS), who: subject, allow: ['read'] as const })),
      ...[1, 2, 3].map(() => ({ path: random.pick(PATHS), who: subject, deny: rightNames })),
    ];
    const mayRead = (path: string): boolean =>
      rules.some((rule) => covers(rule.path, path)) && !rules.some((rule) => rule.deny && covers(rule.path, path));
    const isVisible = (path: string): boolean => PATHS.some((below) => covers(path, below) && mayRead(below));
    // Both trees have the same zxids and timestamps, but the second tree has no hidden znodes.
    const [full, bare] = [true, false].map((hasHidden) => {
      const built = treeWithRules(rules);
      for (const path of PATHS) {
        built.create(hasHidden || isVisible(path) ? path : '/', { data: encodeUtf8(hasHidden || mayRead(path) ? path : '') }, ROOT);
        const quota = { countHard: 99, countSoft: -1, bytesHard: -1, bytesSoft: -1 };
        built.write({ type: 'setQuota', path, quota }, ROOT);
      }
      const driver = hasHidden ? reloaded(built) : built;
      driver.timeMs = built.timeMs;
      expect(PATHS.filter((path) => driver.read({ type: 'getData', path, watch: false }, READER).code === 0)).toEqual(
        PATHS.filter(mayRead),
      );
      const read = ['/', '/zookeeper', '/zookeeper/quota/a', ...PATHS].flatMap((path) =>
        readsOf(path).map((operation) => ({ path, ...driver.read(operation, READER), rows: 0 })),
      );
      return JSON.stringify(
        [read, PATHS.toReversed().flatMap((path) => writesOf(path).map((operation) => driver.write(operation, ANN).answer))],
        null,
        1,
      );
    });
    expect(full).toBe(bare);
  },
);

function readsOf(path: string): Operation[] {
  return [
    ...(['exists', 'getData', 'getChildren'] as const).map((type) => ({ type, path, watch: true })),
    ...(['getAcl', 'getAllChildrenNumber', 'listQuotas'] as const).map((type) => ({ type, path })),
    { type: 'getChildren', path, watch: false, withData: true, withStat: true, pageSize: 9 },
    {
      type: 'multiRead',
      parts: [
        { type: 'getChildren', path },
        { type: 'getData', path },
      ],
    },
  ];
}

function writesOf(path: string): Operation[] {
  return [
    { type: 'multi', parts: [{ type: 'checkNotExists', path }] },
    {
      type: 'multi',
      parts: [
        { type: 'exists', path },
        { type: 'getChildren', path },
      ],
    },
    { type: 'setData', path, data, version: 0 },
    { type: 'create', path, data, kind: 'persistent', sequential: false },
    { type: 'removeQuota', path },
    { type: 'delete', path, version: null },
    { type: 'delete', path, version: null, subtree: true },
  ];
}
