import { END_OF_ZXID, ErrorCode, decodeUtf8, decodeWatchResponse, encodeCursor, encodeUtf8, errorName, type Operation } from '@grove/wire';
import { POLICY_ACL, POLICY_PATH, encodePolicy, rightNames, type AccessRule } from '@grove/access-policy';
import type { Verifier } from '../ports';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const identity = 'oidc:ann';
const ALL: AccessRule = { path: '/app', who: identity, allow: rightNames };
const HIDDEN: AccessRule = { path: '/app/hidden', who: identity, deny: rightNames };
const OPEN = [{ rights: 31, identity: { scheme: 'world', id: 'anyone' } }];
const NO_WATCHES = { dataPaths: [], existsPaths: [], childPaths: [], persistentPaths: [], persistentRecursivePaths: [] };
const get: Operation = { type: 'getData', path: '/app', watch: false };
const set = (path: string, data: Uint8Array = encodeUtf8('new')): Operation => ({ type: 'setData', path, data, version: null });
const policyOf = (rules: readonly AccessRule[]) =>
  encodePolicy({ anonymous: false, users: [], roles: [{ name: 'admin', members: ['oidc:boss'] }], rules });
/** Creates a fake token whose content is its expiry time on the cluster's clock. */
const tokenUntil = (ms: number | 'unknown') => ({ scheme: 'bearer', credential: encodeUtf8(String(ms)) });

function closed(rules: readonly AccessRule[], seed = 1) {
  const cluster = new TestCluster(3, { superuserX509: 'CN=root', snapshotEveryEntries: 40, logKeepEntries: 5 }, seed);
  const verifier: Verifier = {
    takesTokens: true,
    password: (_password, _hash, _address, done) => done({ type: 'refused', reason: '' }),
    token: (token, _address, done) => {
      const verified = { identities: [identity], expiresAtMs: 1_700_000_000_000 + Number(decodeUtf8(token)) };
      cluster.clock.after(30, () =>
        done(Number.isNaN(verified.expiresAtMs) ? { type: 'unavailable', reason: 'no keys' } : { type: 'valid', verified }),
      );
    },
  };
  for (const replica of cluster.replicas) replica.access = { verifier };
  cluster.start();
  cluster.untilReady();
  const root = new TestClient(cluster, { identities: ['x509:CN=root'] }).open(1, 40_000);
  root.do(create('/app'));
  root.do({ type: 'create', path: POLICY_PATH, data: policyOf(rules), acl: POLICY_ACL, kind: 'persistent', sequential: false });
  const bearer = (untilMs = 1e9) => new TestClient(cluster, { identities: [], authorization: tokenUntil(untilMs) }).open(1, 40_000);
  return { cluster, root, bearer };
}

test('P2 requests after a credential wait for its verification, and earlier requests do not get its permissions', () => {
  const client = new TestClient(closed([ALL]).cluster).open(2);
  for (const operation of [get, set('/app'), { type: 'addAuth', credential: tokenUntil(1e9) } as const, get, set('/app')])
    client.add(operation);
  client.flush();
  client.do(get);
  expect(client.answers.map(({ id, code }) => `${id} ${errorName(code)}`)).toEqual([
    '1 NOAUTH',
    '2 NOAUTH',
    '3 OK',
    '4 OK',
    '5 OK',
    '6 OK',
  ]);
});

test.each<[string, Operation, number]>([
  ['a policy change', set(POLICY_PATH, policyOf([ALL, HIDDEN])), 1],
  ["a change of another caller's rules", set(POLICY_PATH, policyOf([ALL, { ...HIDDEN, who: 'x509:CN=other' }])), 0],
  ['an ACL change that hides a watched znode', { type: 'setAcl', path: '/app/a', acl: POLICY_ACL, aversion: null }, 1],
  ['an ACL change that keeps a watched znode readable', { type: 'setAcl', path: '/app/a', acl: OPEN, aversion: null }, 0],
  ['an ACL change elsewhere', { type: 'setAcl', path: '/other', acl: POLICY_ACL, aversion: null }, 0],
  ['a write', set('/app/a'), 0],
])(
  '%s is reported as an access change only if it can hide events, both live and after the session moves to another replica',
  (_name, change, count) => {
    const { root, bearer } = closed([ALL]);
    for (const path of ['/app/a', '/other']) root.do(create(path));
    const [live, moved] = [bearer(), bearer()];
    live.do({ type: 'addWatch', path: '/app', mode: 'persistentRecursive' });
    const { zxid, code } = root.do(change);
    live.do({ type: 'sync', path: '/' });
    moved.do({ type: 'setWatches', relativeZxid: zxid - 1, ...NO_WATCHES, persistentRecursivePaths: ['/app'] });
    expect([code, live.accessChanges, moved.accessChanges]).toEqual([0, count, count]);
  },
);

test('a credential that cannot be verified ends the stream without consuming a sequence number', () => {
  const client = new TestClient(closed([ALL]).cluster).open(2);
  expect(() => client.do({ type: 'addAuth', credential: tokenUntil('unknown') })).toThrow('no keys');
  expect(client.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
  expect(client.attach(3).do({ type: 'addAuth', credential: tokenUntil(1e9) }, { sequence: 1 }).code).toBe(0);
});

test('an expired token ends the stream, and a new token continues the session before or after the expiry', () => {
  const { cluster, bearer } = closed([ALL]);
  const [late, timely] = [bearer(5_000), bearer(5_000)];
  late.do(create('/app/mine', '', 'ephemeral'));
  late.do({ type: 'addAuth', credential: tokenUntil(5_001) });
  timely.do({ type: 'addAuth', credential: tokenUntil(1e9) });
  cluster.clock.until(() => late.ended !== null);
  expect(cluster.clock.nowMs).toBeLessThan(6_100);
  expect(timely.do(get).code).toBe(0);
  late.caller = { identities: [] };
  expect(() => late.attach(2).do(get)).toThrow('the token has expired');
  late.caller = { identities: [], authorization: tokenUntil(1e9) };
  expect(late.attach(3).do(set('/app/mine')).code).toBe(0);
});

test('a removed administrator cannot save a snapshot or change members through a lagging replica', () => {
  const { cluster, root } = closed([]);
  root.do(set(POLICY_PATH, encodePolicy({ anonymous: false, users: [], roles: [{ name: 'admin', members: ['x509:CN=ex'] }], rules: [] })));
  cluster.untilConverged();
  const behind = cluster.leader?.id === 3 ? 2 : 3;
  for (const other of [1, 5 - behind]) cluster.partition(behind, other);
  root.do(set(POLICY_PATH, policyOf([])));
  const call = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0, caller: { identities: ['x509:CN=ex'] } };
  const codes: number[] = [];
  const { engine } = cluster.replica(behind);
  cluster.heal();
  engine?.saveSnapshot(call, { send: () => undefined, backlogBytes: () => 0, end: (code) => codes.push(code) });
  engine?.changeMembers(call, { version: null, joining: [], leaving: [1], members: null }, (result) =>
    codes.push(result.ok ? 0 : result.code),
  );
  cluster.clock.until(() => codes.length === 2);
  expect(codes).toEqual([ErrorCode.NOAUTH, ErrorCode.NOAUTH]);
});

test('ends a stream that does not authenticate if anonymous access is disabled', () => {
  const { cluster } = closed([{ ...ALL, who: 'world:anyone' }]);
  const client = new TestClient(cluster).open(1, 40_000);
  expect(client.do(get).code).toBe(ErrorCode.NOAUTH);
  cluster.clock.until(() => client.ended !== null, 13_000);
  expect(client.ended?.message).toContain('anonymous access is disabled');
});

test('an anonymous session cannot outlive its grace period by reconnecting, unless anonymous access is enabled again', () => {
  const { cluster, root } = closed([]);
  const client = new TestClient(cluster).open(1, 40_000);
  cluster.clock.until(() => client.ended !== null, 13_000);
  client.attach(1);
  cluster.clock.run(500);
  expect(client.ended).toMatchObject({ code: ErrorCode.AUTHFAILED });
  root.do(set(POLICY_PATH, encodePolicy({ anonymous: true, users: [], roles: [{ name: 'admin', members: ['oidc:boss'] }], rules: [] })));
  client.attach(1);
  cluster.clock.run(500);
  expect(client.ended).toBeNull();
});

test('S47 a child hidden by the access policy neither fires nor consumes a watch on its parent, live or in setWatches', () => {
  const { root, bearer } = closed([ALL, HIDDEN]);
  const [live, moved] = [bearer(), bearer()];
  const { zxid: relativeZxid } = live.do({ type: 'getChildren', path: '/app', watch: true });
  root.do(create('/app/hidden'));
  const hidden = ['/app/hidden', '/app/hidden/missing'];
  moved.do({ type: 'setWatches', ...NO_WATCHES, relativeZxid, childPaths: ['/app', ...hidden], dataPaths: hidden, existsPaths: hidden });
  const { zxid } = root.do(create('/app/shown'));
  for (const client of [live, moved]) {
    client.do(get);
    expect(client.events).toEqual([{ type: 'childrenChanged', path: '/app', zxid }]);
  }
});

test('S47 events and history reveal no hidden name, value or count, and nothing after access is revoked', () => {
  const { cluster, root, bearer } = closed([ALL, HIDDEN]);
  const client = bearer();
  const values = { withData: true, withPreviousData: true };
  const watch = { type: 'addWatch', path: '/', mode: 'persistentRecursive', ...values } as const;
  const { zxid: relativeZxid } = client.do(watch);
  expect(client.do({ ...watch, path: '/other' }).code).toBe(ErrorCode.NOAUTH);
  const streamed: string[] = [];
  cluster.replica(1).engine?.openWatch(
    { path: '/app', recursive: true, startCursor: new Uint8Array(0), types: [], minZxid: 0, ...values, credentials: [tokenUntil(1e9)] },
    {
      send: (bytes) => streamed.push(...(decodeWatchResponse(bytes)?.events.map(({ path }) => path) ?? [])),
      backlogBytes: () => 0,
      end: (code) => streamed.push(errorName(code)),
    },
  );
  const replayed = (): TestClient => {
    const again = bearer();
    again.do({ type: 'setWatches', ...NO_WATCHES, relativeZxid, persistentWatches: [{ watch }] });
    return again;
  };
  replayed();
  for (const operation of [create('/app/hidden', 'old'), set('/app/hidden'), create('/other'), set('/'), set('/app')]) root.do(operation);
  const before = replayed();
  root.do(set(POLICY_PATH, policyOf([])));
  root.do(set('/app'));
  expect(replayed().events).toEqual([]);
  for (const { events, details } of [client, before]) {
    expect(events).toMatchObject([{ type: 'dataChanged', path: '/app' }]);
    expect(details).toMatchObject([{ stat: { version: 1, numChildren: 0, cversion: 0, pzxid: 0 } }]);
  }
  expect(streamed).toEqual(['/app', 'NOAUTH']);
});

test.each([1, 2, 3])(
  'P11 seed %i: each write is authorized by the policy at its zxid, despite crashes, snapshots and clock skew',
  (seed) => {
    const { cluster, root, bearer } = closed([], seed);
    const client = bearer();
    client.do(get);
    cluster.replica(2).wallOffsetMs = 2e9;
    const granted = [{ zxid: 0, isGranted: false }];
    for (let round = 0; round < 6; round += 1) {
      const victim = cluster.replica(2 + (round % 2));
      victim.crash();
      for (let step = 0; step < 30; step += 1) {
        const isGranted = cluster.random() < 0.5;
        const id = client.add(set('/app'));
        cluster.clock.after(cluster.random(), () => client.flush());
        granted.unshift({ zxid: root.do(set(POLICY_PATH, policyOf(isGranted ? [ALL] : []))).zxid, isGranted });
        const { zxid, code } = client.responseTo(id);
        expect(code).toBe(granted.find((change) => change.zxid < zxid)?.isGranted === true ? 0 : ErrorCode.NOAUTH);
      }
      victim.start();
      cluster.untilReady();
      cluster.untilConverged();
    }
    cluster.assertHealthy();
  },
);

test('a stream that starts at an earlier cursor gets no value of a znode whose ACL was tightened since', () => {
  const { cluster, root } = closed([ALL]);
  const { zxid } = root.do(create('/app/open', 'public'));
  root.do(create('/app/key', 'secret'));
  root.do({ type: 'setAcl', path: '/app/key', acl: [{ rights: 31, identity: { scheme: 'x509', id: 'CN=root' } }], aversion: null });
  const responses: string[] = [];
  const startCursor = encodeCursor(zxid - 1, END_OF_ZXID);
  cluster
    .replica(1)
    .engine?.openWatch(
      { path: '/app', recursive: true, startCursor, types: [], minZxid: 0, withData: true, credentials: [tokenUntil(1e9)] },
      { send: (bytes) => responses.push(Buffer.from(bytes).toString('latin1')), backlogBytes: () => 0, end: () => undefined },
    );
  cluster.clock.run(500);
  expect(['public', '/app/key', 'secret'].map((text) => responses.join().includes(text))).toEqual([true, true, false]);
});

test('a session that a unary call opened with a token is listed under its subject, and can be renewed', () => {
  const { cluster } = closed([ALL]);
  const { engine } = cluster.replica(1);
  const codes: number[] = [];
  let sessionId = 0;
  engine?.openSession(
    10_000,
    (result) => {
      if (!result.ok) throw new Error(result.message);
      ({ sessionId } = result.value);
      engine.keepAlive(result.value, (renewal) => codes.push(renewal.ok ? 0 : renewal.code));
    },
    { identities: [], authorization: tokenUntil(1e9) },
  );
  cluster.clock.until(() => codes.length === 1);
  expect(codes).toEqual([0]);
  expect(engine?.diagnosis.sessions({ sessionId, afterSessionId: 0, limit: 0, owningBelow: '' }).sessions[0]?.identities).toEqual([
    identity,
  ]);
});

test("P12 a revoked certificate, even a superuser's, loses its streams at once and its sessions after their timeout", () => {
  const { cluster, root } = closed([]);
  const [key, newKey] = ['a'.repeat(64), 'b'.repeat(64)];
  const callerOf = (hash: string) => ({ identities: ['x509:CN=root', `key:${hash}`] });
  const holder = new TestClient(cluster, callerOf(key)).open(2, 4_000);
  holder.do(create('/app/lock', '', 'ephemeral'));
  const roles = [{ name: 'admin', members: ['x509:CN=root'] }];
  root.do(set(POLICY_PATH, encodePolicy({ anonymous: true, users: [], roles, rules: [], revoked: [{ key, subject: 'CN=root' }] })));
  cluster.clock.until(() => holder.ended !== null, 1_100);
  expect(holder.ended).toMatchObject({ code: ErrorCode.AUTHFAILED, message: expect.stringContaining('revoked') as string });
  const getLock = { ...get, path: '/app/lock' };
  expect(root.do(getLock).code).toBe(0);
  holder.caller = callerOf(newKey);
  expect(() => holder.attach(3).do(get)).toThrow('revoked');
  expect(() => new TestClient(cluster, callerOf(key)).open(1).do(get)).toThrow('revoked');
  expect(new TestClient(cluster, callerOf(newKey)).open(1).do(get).code).toBe(0);
  cluster.clock.run(6_000);
  expect(root.do(getLock).code).toBe(ErrorCode.NONODE);
  cluster.assertHealthy();
});
