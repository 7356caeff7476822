import { encodeOperation, type Acl, type MultiPart, type Operation } from '@grove/wire';
import { OPEN, QUOTA, TOO_LARGE, check, create, multi, read, remove, setData } from './cases';
import type { Code } from './codes';
import { createFixtureTree } from './fixture-tree';
import { ConformanceHarness } from './harness';

/**
 * If several errors apply to a request, the server must return the error that comes first in the specified order of checks. The caller is
 * anonymous, and only `ann` has access to the locked znodes. The operations in a multi are checked in the same order as standalone
 * operations.
 */
const ANN = 'CN=ann';
const locked: readonly Acl[] = [{ rights: 31, identity: { scheme: 'x509', id: ANN } }];
const invalid: readonly Acl[] = [{ rights: 31, identity: { scheme: 'none', id: '' } }];
const WRONG_VERSION = 99;
const TOO_MUCH = new Uint8Array(5);
const NO_LIMITS = { countHard: -1, countSoft: -1, bytesHard: -1, bytesSoft: -1 };

const world = new ConformanceHarness();
createFixtureTree(world);
const ann = world.session({ identities: [`x509:${ANN}`] });
for (const operation of [
  create('/locked', { acl: locked }),
  create('/locked/c'),
  create('/locked/c/d'),
  create('/locked-e', { kind: 'ephemeral', acl: locked }),
  // /tight has used up its quota of two znodes, and its child is ephemeral.
  create('/tight'),
  create('/tight/e', { kind: 'ephemeral' }),
  { type: 'setQuota', path: '/tight', quota: QUOTA },
  // /strict has a restrictive ACL and has also used up its quota.
  create('/strict', { acl: locked }),
  create('/strict/c'),
  { type: 'setQuota', path: '/strict', quota: QUOTA },
  { type: 'setAcl', path: '/zookeeper/quota', acl: locked, aversion: null },
] satisfies Operation[]) {
  const { code } = ann.do(encodeOperation(operation));
  if (code !== 'OK') throw new Error(`${JSON.stringify(operation)} was answered ${code}`);
}

type Row = readonly [expected: Code, before: readonly Code[], call: Operation];
const ttl = (path: string) => create(path, { kind: 'ttl', ttlMs: 0 });
const sequential = { sequential: true } as const;
const parents = { parents: true } as const;
const subtree = (path: string, version: number | null = null) => ({ ...remove(path, version), subtree: true });
const setAcl = (path: string, acl: readonly Acl[]): Operation => ({ type: 'setAcl', path, acl, aversion: WRONG_VERSION });
const notExists = (path: string): MultiPart => ({ type: 'checkNotExists', path });
const pages = (path: string, pageSize: number, pageToken = new Uint8Array(0)) => ({ ...read('getChildren', path), pageSize, pageToken });

/** Cases that are tested both as standalone operations and inside a multi. */
const asPartToo: readonly (readonly [expected: Code, before: readonly Code[], call: MultiPart & Operation])[] = [
  // The order of checks for create is: TTL, path, ACL, parent exists, NOAUTH, NODEEXISTS, NOCHILDRENFOREPHEMERALS, QUOTAEXCEEDED. Two pairs
  // of errors never apply together: a missing parent has no ACL that could deny access, and a child of an ephemeral znode cannot already
  // exist.
  ['BADARGUMENTS', ['NOAUTH', 'NODEEXISTS'], ttl('/locked/c')],
  ['BADARGUMENTS', ['NODEEXISTS', 'QUOTAEXCEEDED'], ttl('/full/c')],
  ['BADARGUMENTS', ['NOCHILDRENFOREPHEMERALS', 'QUOTAEXCEEDED'], ttl('/tight/e/x')],
  ['BADARGUMENTS', ['NODEEXISTS'], create('/leaf', { ttlMs: 1 })],
  ['BADARGUMENTS', ['NONODE'], create('/none//x')],
  ['BADARGUMENTS', ['NOAUTH', 'NODEEXISTS'], create('/locked/c/')],
  ['BADARGUMENTS', ['NOCHILDRENFOREPHEMERALS', 'QUOTAEXCEEDED'], create('/tight/e/x/')],
  ['INVALIDACL', ['NOAUTH', 'NODEEXISTS'], create('/locked/c', { acl: invalid })],
  ['INVALIDACL', ['NODEEXISTS', 'QUOTAEXCEEDED'], create('/full/c', { acl: invalid })],
  ['INVALIDACL', ['NOCHILDRENFOREPHEMERALS', 'QUOTAEXCEEDED'], create('/tight/e/x', { acl: invalid })],
  ['INVALIDACL', ['NONODE'], create('/none/x', { acl: invalid })],
  ['NOAUTH', ['NODEEXISTS'], create('/locked/c')],
  ['NOAUTH', ['NODEEXISTS', 'QUOTAEXCEEDED'], create('/strict/c')],
  ['NOAUTH', ['QUOTAEXCEEDED'], create('/strict/x')],
  ['NOAUTH', ['QUOTAEXCEEDED'], create('/strict/x-', sequential)],
  ['NOAUTH', ['QUOTAEXCEEDED'], create('/strict/x/y', parents)],
  ['NOAUTH', ['NOCHILDRENFOREPHEMERALS'], create('/locked-e/x')],
  ['NOAUTH', ['NOCHILDRENFOREPHEMERALS'], create('/locked-e/x-', sequential)],
  ['NOAUTH', ['NOCHILDRENFOREPHEMERALS'], create('/locked-e/x/y', parents)],
  ['NODEEXISTS', ['QUOTAEXCEEDED'], create('/full/c')],
  ['NOCHILDRENFOREPHEMERALS', ['QUOTAEXCEEDED'], create('/tight/e/x')],
  ['NOCHILDRENFOREPHEMERALS', ['QUOTAEXCEEDED'], create('/tight/e/x-', sequential)],
  ['NOCHILDRENFOREPHEMERALS', ['QUOTAEXCEEDED'], create('/tight/e/x/y', parents)],
  // The replica rejects an oversized request on arrival, before any other check.
  ['DATATOOLARGE', ['BADARGUMENTS'], create('/none/./x', { data: TOO_LARGE })],
  ['DATATOOLARGE', ['INVALIDACL', 'NODEEXISTS'], create('/leaf', { data: TOO_LARGE, acl: invalid })],
  ['DATATOOLARGE', ['NOAUTH', 'QUOTAEXCEEDED'], create('/strict/x', { data: TOO_LARGE })],

  // The order of checks for delete is: path, parent exists, NOAUTH, znode exists, BADVERSION, NOTEMPTY.
  ['BADARGUMENTS', ['NONODE', 'BADVERSION'], remove('/none/x/', WRONG_VERSION)],
  ['BADARGUMENTS', ['NOAUTH', 'BADVERSION', 'NOTEMPTY'], remove('/locked/c/', WRONG_VERSION)],
  ['BADARGUMENTS', ['BADVERSION', 'NOTEMPTY'], remove('/zookeeper', WRONG_VERSION)],
  ['NONODE', ['BADVERSION'], remove('/none/x', WRONG_VERSION)],
  ['NOAUTH', ['NONODE', 'BADVERSION'], remove('/locked/none', WRONG_VERSION)],
  ['NOAUTH', ['BADVERSION', 'NOTEMPTY'], remove('/locked/c', WRONG_VERSION)],
  ['NOAUTH', ['NOTEMPTY'], remove('/locked/c', 0)],
  ['NONODE', ['BADVERSION'], remove('/none', WRONG_VERSION)],
  ['BADVERSION', ['NOTEMPTY'], remove('/p', WRONG_VERSION)],
  ['NOAUTH', ['NONODE'], subtree('/locked/none')],
  ['NOAUTH', ['BADVERSION'], subtree('/locked/c', WRONG_VERSION)],
  ['BADVERSION', ['NOAUTH'], subtree('/locked', WRONG_VERSION)],

  // The order of checks for setData is: size (on arrival), path, NONODE, NOAUTH, QUOTAEXCEEDED, BADVERSION.
  ['DATATOOLARGE', ['NOAUTH', 'BADVERSION'], setData('/locked', WRONG_VERSION, TOO_LARGE)],
  ['DATATOOLARGE', ['QUOTAEXCEEDED', 'BADVERSION'], setData('/full', WRONG_VERSION, TOO_LARGE)],
  ['BADARGUMENTS', ['NONODE', 'BADVERSION'], setData('/none/', WRONG_VERSION)],
  ['BADARGUMENTS', ['NOAUTH', 'QUOTAEXCEEDED', 'BADVERSION'], setData('/strict/', WRONG_VERSION, TOO_MUCH)],
  ['NONODE', ['QUOTAEXCEEDED', 'BADVERSION'], setData('/full/none', WRONG_VERSION, TOO_MUCH)],
  ['NOAUTH', ['BADVERSION'], setData('/locked', WRONG_VERSION)],
  ['NOAUTH', ['QUOTAEXCEEDED', 'BADVERSION'], setData('/strict', WRONG_VERSION, TOO_MUCH)],
  ['QUOTAEXCEEDED', ['BADVERSION'], setData('/full', WRONG_VERSION, TOO_MUCH)],

  // The order of checks for reads is: path, NONODE, NOAUTH.
  ['BADARGUMENTS', ['NONODE'], { type: 'getData', path: '/none/', watch: false }],
  ['BADARGUMENTS', ['NOAUTH'], { type: 'getData', path: '/locked/', watch: false }],
];

const alone: readonly Row[] = [
  // The order of checks for setACL is: path, ACL, NONODE, NOAUTH, BADVERSION.
  ['BADARGUMENTS', ['INVALIDACL', 'NOAUTH', 'BADVERSION'], setAcl('/locked/', invalid)],
  ['INVALIDACL', ['NONODE', 'BADVERSION'], setAcl('/none', [])],
  ['INVALIDACL', ['NOAUTH', 'BADVERSION'], setAcl('/locked', [])],
  ['INVALIDACL', ['BADVERSION'], setAcl('/leaf', invalid)],
  ['NONODE', ['BADVERSION'], setAcl('/none', OPEN)],
  ['NOAUTH', ['BADVERSION'], setAcl('/locked', OPEN)],
  // The order of checks for getChildren is: path, NONODE, NOAUTH, paging arguments.
  ['NONODE', ['BADARGUMENTS'], pages('/none', -1)],
  ['NONODE', ['BADARGUMENTS'], pages('/none', 1, Uint8Array.of(1, 2, 3))],
  ['NOAUTH', ['BADARGUMENTS'], pages('/locked', -1)],
  ['NOAUTH', ['BADARGUMENTS'], pages('/locked', 1, Uint8Array.of(1, 2, 3))],
  // Cases for the `check` and `checkNotExists` operations of a multi.
  ['BADARGUMENTS', ['NOAUTH', 'BADVERSION'], multi(check('/locked/', WRONG_VERSION))],
  ['NONODE', ['BADVERSION'], multi(check('/none', WRONG_VERSION))],
  ['NOAUTH', ['BADVERSION'], multi(check('/locked', WRONG_VERSION))],
  ['BADARGUMENTS', ['NOAUTH', 'NODEEXISTS'], multi(notExists('/locked/c/'))],
  ['NOAUTH', ['NODEEXISTS'], multi(notExists('/locked/c'))],
  // The checks on arrival, such as the data size, cover all operations of a multi before any is executed. After those checks, the first
  // operation that fails determines the error.
  ['DATATOOLARGE', ['NONODE'], multi(create('/none/x'), setData('/leaf', null, TOO_LARGE))],
  ['NONODE', ['BADARGUMENTS'], multi(create('/none/x'), check('x'))],
  // The order of checks for quota operations is: path and limits, NONODE, NOAUTH, nested quotas.
  ['BADARGUMENTS', ['NONODE', 'NOAUTH'], { type: 'setQuota', path: '/none', quota: NO_LIMITS }],
  ['BADARGUMENTS', ['NOAUTH'], { type: 'setQuota', path: '/leaf', quota: { ...QUOTA, bytesSoft: -3 } }],
  ['NONODE', ['NOAUTH'], { type: 'setQuota', path: '/none', quota: QUOTA }],
  ['NOAUTH', ['BADARGUMENTS'], { type: 'setQuota', path: '/full/c', quota: QUOTA }],
  ['BADARGUMENTS', ['NONODE', 'NOAUTH'], { type: 'removeQuota', path: '/none/' }],
  ['NONODE', ['NOAUTH'], { type: 'removeQuota', path: '/leaf' }],
  ['BADARGUMENTS', ['NOAUTH'], { type: 'listQuotas', path: '/full/' }],
];

const rows: readonly Row[] = [
  ...asPartToo.flatMap(([expected, before, call]): Row[] => [
    [expected, before, call],
    // Also run the operation inside a multi, after a check that succeeds.
    [expected, before, multi(check('/p'), call)],
  ]),
  ...alone,
];

const named = rows.map((row, at) => {
  const [expected, before, call] = row;
  const shown = call.type === 'multi' ? `multi of ${call.parts.map(({ type }) => type).join(', ')}` : call.type;
  return [`${shown}: ${expected} before ${before.join(', ')} (${at})`, row] as const;
});

const session = world.session();
test.each(named)('stream: %s', (_, [expected, , call]) => {
  expect(session.do(encodeOperation(call))).toMatchObject({ code: expected, ended: false });
});

test.each(named)('unary: %s', (_, [expected, , call]) => {
  expect(world.unary(encodeOperation(call)).code).toBe(expected);
});

const writing = named.filter(([, [, , { type }]]) => !['getChildren', 'getData', 'listQuotas'].includes(type));
/**
 * Returns true if the server checks for the case's error only after it checks the session. DATATOOLARGE is detected on arrival, before the
 * session check. TTL cases are excluded because the server validates the TTL both before and after the session check.
 */
const isBehindSession = ([expected, , call]: Row): boolean =>
  expected !== 'DATATOOLARGE' && !(call.type === 'create' && call.ttlMs !== undefined);

test.each(writing.filter(([, row]) => row[2].type !== 'multi' && isBehindSession(row)))(
  'unary: SESSIONEXPIRED takes precedence if the session closes in flight: %s',
  (_, [, , call]) => {
    const ending = world.session();
    const { engine } = world.cluster.replica(1);
    // Close the session without waiting for the response, so that the write below is in flight directly behind the close request.
    engine?.closeSession({ sessionId: ending.id, sessionSecret: ending.secret }, () => undefined);
    expect(world.unary(encodeOperation(call), { session: ending }).code).toBe('SESSIONEXPIRED');
  },
);

afterAll(() => {
  world.cluster.assertHealthy();
});
