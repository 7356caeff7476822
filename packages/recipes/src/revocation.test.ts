import { ErrorCode, decodeUtf8, encodeUtf8 } from '@grove/wire';
import { POLICY_ACL, POLICY_PATH, encodePolicy, rightNames, type AccessUser } from '@grove/access-policy';
import type { SessionResult } from '@grove/engine';
import { REQUEST_ID_KEPT_MS } from '@grove/tree/internal/state/request-id-limits';
import { TestClient, create } from '@grove/engine/testing/test-client';
import type { CallerAuth } from './index';
import { decoded, RecipeTestCluster, idOf, tokenOf } from './recipe-cluster.testkit';

const TIMEOUT_MS = 4_000;
const ROOT: CallerAuth = { caller: { identities: ['x509:CN=root'] }, credentials: [] };
const hashOf = (password: string): string => `$scrypt$ln=10,r=8,p=1$${'A'.repeat(22)}$${password.padEnd(43, 'A')}`;
const annWith = (password: string, id = '0123456789abcdef'): AccessUser => ({ name: 'ann', id, password: hashOf(password) });
const withHeader = (scheme: string, credential: string): CallerAuth => ({
  caller: { identities: [], authorization: { scheme, credential: encodeUtf8(credential) } },
  credentials: [],
});
const ANN = withHeader('password', 'ann:one');

/** A cluster whose access policy lets only the role `workers` use /lock. A bearer token encodes the virtual time at which it expires. */
function restrictedCluster() {
  const world = new RecipeTestCluster(
    { superuserX509: 'CN=root' },
    {
      takesTokens: true,
      password: (password, hash, _address, done) =>
        done(
          hashOf(decodeUtf8(password) ?? '') === hash ? { type: 'valid', verified: null } : { type: 'refused', reason: 'wrong password' },
        ),
      token: (token, _address, done) =>
        done({ type: 'valid', verified: { identities: ['oidc:ann'], expiresAtMs: 1_700_000_000_000 + Number(decodeUtf8(token)) } }),
    },
  );
  const policy = (users: readonly AccessUser[], members: readonly string[]): Uint8Array =>
    encodePolicy({
      anonymous: false,
      users,
      roles: [
        { name: 'admin', members: ['x509:CN=root'] },
        { name: 'workers', members },
      ],
      rules: [{ path: '/lock', who: 'role:workers', allow: rightNames }],
    });
  const workers = ['user:ann', 'oidc:ann'];
  const root = new TestClient(world.cluster, ROOT.caller).open(1, 40_000);
  root.do(create('/lock'));
  const data = policy([annWith('one')], workers);
  expect(root.do({ type: 'create', path: POLICY_PATH, data, acl: POLICY_ACL, kind: 'persistent', sequential: false }).code).toBe(0);
  world.cluster.untilConverged();
  const change = (users: readonly AccessUser[], members: readonly string[] = workers): void =>
    expect(root.do({ type: 'setData', path: POLICY_PATH, data: policy(users, members), version: null }).code).toBe(0);
  const resultOf = <T>(call: (done: (result: SessionResult<T>) => void) => void): SessionResult<T> => {
    const results: SessionResult<T>[] = [];
    call((result) => results.push(result));
    world.cluster.clock.until(() => results.length > 0);
    const [result] = results;
    if (result === undefined) throw new Error('no result');
    return result;
  };
  const engine = world.cluster.replica(2).running;
  return { world, root, change, resultOf, engine };
}

type Closed = ReturnType<typeof restrictedCluster>;

test.each<[string, CallerAuth, (closed: Closed) => void, number]>([
  ['its user is removed', ANN, ({ change }) => change([], []), ErrorCode.AUTHFAILED],
  [
    'its user is replaced by one with the same name and password',
    ANN,
    ({ change }) => change([annWith('one', 'f'.repeat(16))]),
    ErrorCode.AUTHFAILED,
  ],
  ['its role is removed', ANN, ({ change }) => change([annWith('one')], []), ErrorCode.NOAUTH],
  [
    'its token expires',
    withHeader('bearer', '3000'),
    ({ world }) => world.cluster.clock.run(3_000 - world.cluster.clock.nowMs),
    ErrorCode.AUTHFAILED,
  ],
])('renewals are rejected and the holder loses the lock after %s', (_, auth, revoke, code) => {
  const closed = restrictedCluster();
  const { world } = closed;
  const token = tokenOf(world.held(1, {}, auth));
  expect(world.held(1, { token }, auth).state).toBe('held');
  revoke(closed);
  const codes = new Set<number>();
  for (const endMs = world.cluster.clock.nowMs + TIMEOUT_MS - 1_000; world.cluster.clock.nowMs < endMs; world.cluster.clock.run(200)) {
    codes.add(world.refused({ token }, auth).code);
  }
  expect([...codes]).toEqual([code]);
  world.cluster.clock.run(1_500);
  expect(world.held(2, { id: idOf('b') }, ROOT).state).toBe('held');
});

test.each<[string, number, readonly AccessUser[]]>([
  ['user is removed', 1, []],
  ['user is removed', 2, []],
  ['role is removed', 2, [annWith('one')]],
])('a holder whose %s can still release, through replica %i', (_, replica, users) => {
  const { world, change } = restrictedCluster();
  const token = tokenOf(world.held(1, {}, ANN));
  change(users, []);
  world.cluster.untilConverged();
  expect(world.responseOf(world.hold(replica, { id: idOf('other'), token, release: true }, ANN)).ok).toBe(false);
  expect(world.held(replica, { token, release: true }, ANN)).toEqual({ state: 'lost', reason: 'released' });
  expect(world.held(3, { id: idOf('b'), waitMs: 1 }, ROOT).state).toBe('held');
});

test.each<[string, CallerAuth, (closed: Closed) => void, number]>([
  ['a wrong password', withHeader('password', 'ann:two'), () => undefined, ErrorCode.AUTHFAILED],
  ['a removed user', ANN, ({ change }) => change([], []), ErrorCode.AUTHFAILED],
  [
    'a full quota',
    ANN,
    ({ root }) => root.do({ type: 'setQuota', path: '/lock', quota: { countHard: 1, countSoft: -1, bytesHard: -1, bytesSoft: -1 } }),
    ErrorCode.QUOTAEXCEEDED,
  ],
])('Hold with %s and large data fails at once, and leaves no lock node or session', (_, auth, prepare, code) => {
  const closed = restrictedCluster();
  const { world, root } = closed;
  prepare(closed);
  world.cluster.untilConverged();
  const [sessions, startMs] = [world.sessions(), world.cluster.clock.nowMs];
  expect(world.refused({ data: new Uint8Array(2_000) }, auth).code).toBe(code);
  expect(world.cluster.clock.nowMs - startMs).toBeLessThan(100);
  world.cluster.clock.run(100);
  expect(world.sessions()).toBe(sessions);
  expect(root.do({ type: 'getChildren', path: '/lock', watch: false }).result).toMatchObject({ children: [] });
});

test('a session from OpenSession grants no permissions, and expires despite KeepAlive calls after its user is removed', () => {
  const { world, change, resultOf, engine } = restrictedCluster();
  const opened = resultOf<{ sessionId: number; sessionSecret: Uint8Array }>((done) => engine.openSession(TIMEOUT_MS, done, ANN.caller));
  if (!opened.ok) throw new Error(opened.message);
  const session = opened.value;
  const keepAlive = (): number => {
    const result = resultOf<unknown>((done) => engine.keepAlive(session, done));
    return result.ok ? ErrorCode.OK : result.code;
  };
  expect(new TestClient(world.cluster, { identities: [] }).open(1).do(create('/lock/a')).code).toBe(ErrorCode.NOAUTH);
  expect(
    world.do({ type: 'create', path: '/lock/a', data: new Uint8Array(0), kind: 'ephemeral', sequential: false }, '', session)?.code,
  ).toBe(ErrorCode.AUTHFAILED);
  change([annWith('two')]);
  world.cluster.untilConverged();
  expect(keepAlive()).toBe(ErrorCode.OK);
  change([], []);
  world.cluster.untilConverged();
  const codes = new Set<number>();
  for (let waitedMs = 0; waitedMs < TIMEOUT_MS + 500; waitedMs += 250) {
    codes.add(keepAlive());
    world.cluster.clock.run(250);
  }
  expect([...codes]).toEqual([ErrorCode.AUTHFAILED, ErrorCode.SESSIONEXPIRED]);
});

test('a removed user cannot keep its session by attaching repeatedly', () => {
  const { world, change } = restrictedCluster();
  const client = new TestClient(world.cluster, { identities: [] }).open(2, TIMEOUT_MS);
  client.do({ type: 'addAuth', credential: { scheme: 'password', credential: encodeUtf8('ann:one') } });
  expect(client.do(create('/lock/a-lock-', '', 'ephemeral', true)).code).toBe(0);
  change([], []);
  world.cluster.untilConverged();
  for (let waitedMs = 0; waitedMs < TIMEOUT_MS + 500; waitedMs += 250) {
    expect(() => client.attach(2).do({ type: 'whoAmI' })).toThrow();
    world.cluster.clock.run(250);
  }
  expect(world.held(1, {}, ROOT).state).toBe('held');
});

test('FollowHolders survives a password change, and ends when the user is removed', () => {
  const { world, change } = restrictedCluster();
  let lists = 0;
  const ends: number[] = [];
  const sink = { send: () => void (lists += 1), backlogBytes: () => 0, end: (code: number) => void ends.push(code) };
  world.holding(2).follow(decoded('FollowHoldersRequest', { path: '/lock' }), ANN, sink);
  world.cluster.clock.run(500);
  change([annWith('two')]);
  world.held(1, {}, ROOT);
  world.cluster.clock.run(1_000);
  expect({ lists, ends }).toEqual({ lists: 3, ends: [] });
  change([], []);
  world.cluster.clock.run(2_000);
  expect(ends).toEqual([ErrorCode.AUTHFAILED]);
});

describe("in the caller's own session", () => {
  function withSession() {
    const closed = restrictedCluster();
    const opened = closed.resultOf<{ sessionId: number; sessionSecret: Uint8Array }>((done) =>
      closed.engine.openSession(TIMEOUT_MS, done, ANN.caller),
    );
    if (!opened.ok) throw new Error(opened.message);
    const { sessionId, sessionSecret } = opened.value;
    const session = { sessionId, sessionSecret };
    return { ...closed, session, token: tokenOf(closed.world.held(1, { session }, ANN)) };
  }

  function workerIn(session: { sessionId: number; sessionSecret: Uint8Array }, zxidBeforeFirstAttempt = 0) {
    const call = { ...session, zxidBeforeFirstAttempt, linearizable: false, minZxid: 0 };
    return { path: '/lock/queue', id: idOf('worker'), waitMs: 1, call };
  }

  test('locks share the session, and a release leaves the others', () => {
    const { world, session, token } = withSession();
    const other = world.held(2, { id: idOf('b'), session, waitMs: 1 }, ANN);
    expect(other).toMatchObject({ state: 'queued', sessionId: session.sessionId });
    expect(world.held(3, { session, token, release: true }).state).toBe('lost');
    expect(world.held(1, { id: idOf('b'), session, token: tokenOf(other) }, ANN).state).toBe('held');
  });

  test('a renewal needs no password, and ignores an outdated one', () => {
    const { world, change, session, token } = withSession();
    change([annWith('two')]);
    expect([world.held(2, { session, token }, ANN).state, world.held(3, { session, token }).state]).toEqual(['held', 'held']);
  });

  test.each([
    ['with', 1],
    ['without', 0],
  ])('a holder that has lost its role is refused, and can release %s its token', (_, hasToken) => {
    const { world, change, session, token } = withSession();
    change([annWith('one')], []);
    expect(world.refused({ session, token }, ANN).code).toBe(ErrorCode.NOAUTH);
    expect(world.held(3, { session, token: hasToken * token, release: true }).state).toBe('lost');
    expect(world.held(2, { id: idOf('b'), waitMs: 1 }, ROOT).state).toBe('held');
  });

  test('a session on a stream keeps its password login too', () => {
    const { world, change } = restrictedCluster();
    const ann = new TestClient(world.cluster).open(1);
    expect(ann.do({ type: 'addAuth', credential: { scheme: 'password', credential: encodeUtf8('ann:one') } }).code).toBe(ErrorCode.OK);
    change([annWith('two')]);
    const worker = workerIn({ sessionId: ann.sessionId, sessionSecret: ann.secret });
    expect(world.call(1, 'TakeItem', worker, ANN).state).toBe('queued');
  });

  test('a worker whose session has an expired token must retry, and can release after the session has resumed with a new one', () => {
    const { world } = restrictedCluster();
    const { clock } = world.cluster;
    const tokenFor = (ms: number): CallerAuth => withHeader('bearer', `${Math.ceil(clock.nowMs) + ms}`);
    const ann = new TestClient(world.cluster, tokenFor(1_000).caller).open(1);
    clock.run(100);
    const worker = workerIn({ sessionId: ann.sessionId, sessionSecret: ann.secret });
    expect(world.call(1, 'TakeItem', worker, tokenFor(1_000)).state).toBe('queued');
    ann.disconnect();
    clock.run(1_500);
    const renewed = tokenFor(10_000);
    expect(world.responseOf(world.start(2, 'ReleaseItem', worker, renewed))).toMatchObject({ ok: false, code: ErrorCode.CONNECTIONLOSS });
    ann.caller = { identities: [], ...renewed.caller };
    ann.attach(2);
    clock.run(100);
    expect(ann.ended).toBeNull();
    world.call(2, 'ReleaseItem', worker, renewed);
    expect(world.cluster.replica(2).engine?.ephemeralsOf(ann.sessionId, worker.path)).toEqual([]);
  });

  test('a worker that has lost its role can release its item', () => {
    const { world, change, session } = withSession();
    const worker = workerIn(session);
    world.call(1, 'PutItem', { ...worker, id: idOf('item') });
    const { token } = world.call(1, 'TakeItem', worker);
    change([annWith('one')], []);
    world.call(3, 'ReleaseItem', { ...worker, token: token ?? 0 });
    expect(world.call(2, 'TakeItem', { path: worker.path, id: idOf('next') }, ROOT)).toMatchObject({ state: 'held', attempt: 2 });
  });

  test('a worker whose znode is deleted after its ID was forgotten gets LOST', () => {
    const { world, root, session, token } = withSession();
    const worker = workerIn(session, token);
    for (let waitedMs = 0; waitedMs <= REQUEST_ID_KEPT_MS + 10_000; waitedMs += 2_000) {
      expect(world.call(1, 'TakeItem', worker).state).toBe('queued');
      root.ping();
      root.flush();
      world.cluster.clock.run(2_000);
    }
    world.held(1, { id: idOf('unused'), session, release: true });
    const [name] = world.cluster.replica(1).engine?.ephemeralsOf(session.sessionId, worker.path) ?? [];
    const deletion = { type: 'delete', path: name ?? '', version: null } as const;
    expect(root.do(deletion).code).toBe(ErrorCode.OK);
    world.cluster.untilConverged();
    expect(world.call(1, 'TakeItem', worker).state).toBe('lost');
  });

  test('no call of a removed user renews the session', () => {
    const { world, change, session, token } = withSession();
    change([], []);
    world.cluster.untilConverged();
    for (let waitedMs = 0; waitedMs < TIMEOUT_MS + 500; waitedMs += 250) {
      expect(world.refused({ session, token }).code).toBe(ErrorCode.SESSIONEXPIRED);
      expect(world.refused({ id: idOf('other'), session, token, release: true }).code).toBe(ErrorCode.SESSIONEXPIRED);
      world.cluster.clock.run(250);
    }
    expect(world.held(2, { id: idOf('b'), waitMs: 1 }, ROOT).state).toBe('held');
  });

  test('a call with a wrong secret, or without the session, neither renews nor releases', () => {
    const { world, session, token } = withSession();
    for (const release of [false, true]) {
      const wrong = { ...session, sessionSecret: new Uint8Array(16) };
      expect(world.refused({ session: wrong, token, release }, ANN).code).toBe(ErrorCode.SESSIONEXPIRED);
      expect(world.refused({ token, release }, ANN).code).toBe(ErrorCode.BADARGUMENTS);
    }
    expect(world.held(1, { session, token }).state).toBe('held');
  });

  test('a first call that arrives after the release creates no lock node, even once its ID is forgotten', () => {
    const { world, session, token } = withSession();
    const first = { id: idOf('late'), session, zxidBeforeFirstAttempt: token };
    world.held(2, { ...first, release: true });
    expect(world.held(3, first).state).toBe('lost');
    for (let waitedMs = 0; waitedMs <= REQUEST_ID_KEPT_MS + 10_000; waitedMs += 2_000) {
      world.held(1, { session, token });
      world.cluster.clock.run(2_000);
    }
    world.held(1, { id: idOf('unused'), session, release: true });
    expect(world.refused(first).code).toBe(ErrorCode.OUTCOMEUNKNOWN);
    expect(world.held(1, { session, token, release: true }).state).toBe('lost');
    expect(world.held(2, { id: idOf('b'), waitMs: 1 }, ROOT).state).toBe('held');
  });
});

describe('waiters', () => {
  const long = { timeoutMs: 40_000, waitMs: 20_000 };

  test('with different addresses share one list of the queue', () => {
    const { world } = restrictedCluster();
    for (let at = 0; at < 100; at++) {
      world.hold(1, { id: idOf(`w${at}`), ...long }, { ...ANN, caller: { ...ANN.caller, identities: [`ip:10.0.0.${at}`] } });
      world.cluster.clock.run(10);
    }
    expect(world.holding(1).pathsInUse).toBe(1);
    expect(world.lists).toBeLessThan(300);
  });

  test.each([
    ['is released', true],
    ['stays held', false],
  ])('that have lost their role are refused if the lock %s', (_, isReleased) => {
    const { world, change } = restrictedCluster();
    const token = tokenOf(world.held(1, { id: idOf('holder'), ...long }, ROOT));
    const waiting = world.hold(2, long, ANN);
    world.cluster.clock.run(500);
    change([annWith('one')], []);
    if (isReleased) world.held(1, { id: idOf('holder'), token, release: true }, ROOT);
    world.cluster.clock.run(200);
    expect(waiting.answer).toMatchObject({ ok: false, code: ErrorCode.NOAUTH });
  });

  test("have their own session's identities", () => {
    const world = new RecipeTestCluster();
    const ann = new TestClient(world.cluster).open(1);
    ann.do({ type: 'addAuth', credential: { scheme: 'digest', credential: encodeUtf8('ann:secret') } });
    ann.do(create('/private'));
    ann.do({ type: 'setAcl', path: '/private', acl: [{ rights: 31, identity: { scheme: 'auth', id: '' } }], aversion: null });
    const request = { path: '/private/lock', session: { sessionId: ann.sessionId, sessionSecret: ann.secret }, waitMs: 1 };
    const token = tokenOf(world.held(1, request));
    expect([world.held(2, { ...request, token }).state, world.held(3, { ...request, id: idOf('b') }).state]).toEqual(['held', 'queued']);
    expect(world.refused({ path: request.path, id: idOf('c') }).code).toBe(ErrorCode.NOAUTH);
  });
});
