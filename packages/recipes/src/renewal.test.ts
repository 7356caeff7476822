import { ErrorCode, Right, decodeUtf8, encodeOperation, encodeUtf8 } from '@grove/wire';
import type { HoldResponse } from './hold-messages';
import type { Result } from './ports';
import { RecipeTestCluster, idOf, tokenOf } from './recipe-cluster.testkit';

const NO_BYTES = new Uint8Array(0);
const znodeOf = (response: HoldResponse): string => (response.state === 'lost' ? '' : response.znode);

test.each([0, 10, 200, 1_000])('P12 a renewal %i ms after the lock node was deleted returns LOST', (delayMs) => {
  const world = new RecipeTestCluster();
  const held = world.held(1, {});
  world.held(1, { token: tokenOf(held) });
  world.do({ type: 'delete', path: znodeOf(held), version: null });
  world.cluster.clock.run(delayMs);
  expect(world.held(1, { token: tokenOf(held) }).state).toBe('lost');
});

test('P12 a replica that has not applied the deletion does not return HELD', () => {
  const world = new RecipeTestCluster();
  const stale = world.cluster.leader?.id === 2 ? 3 : 2;
  const held = world.held(stale, {});
  world.held(stale, { token: tokenOf(held) });
  for (const { id } of world.cluster.replicas) if (id !== stale) world.cluster.partition(stale, id);
  expect(world.do({ type: 'delete', path: znodeOf(held), version: null })?.code).toBe(0);
  expect(world.responseOf(world.hold(stale, { token: tokenOf(held) }))).toMatchObject({ ok: false, code: ErrorCode.CONNECTIONLOSS });
});

test('P12 renewal fails if the lock node was deleted and recreated with the same name', () => {
  const world = new RecipeTestCluster();
  const held = world.held(1, {});
  const path = znodeOf(held);
  world.do({
    type: 'multi',
    parts: [
      { type: 'delete', path, version: null },
      { type: 'create', path, data: NO_BYTES, kind: 'persistent', sequential: false },
    ],
  });
  expect(world.held(1, { token: tokenOf(held) }).state).toBe('lost');
});

test('P12 a waiter does not get the lock by changing its kind to instance', () => {
  const world = new RecipeTestCluster();
  world.held(1, {});
  const token = tokenOf(world.held(1, { id: idOf('b'), waitMs: 10 }));
  expect(world.held(1, { id: idOf('b'), token, kind: 'instance', waitMs: 10 }).state).toBe('queued');
});

test('an immediate renewal stores changed data', () => {
  const world = new RecipeTestCluster();
  const held = world.held(1, { data: encodeUtf8('one') });
  world.held(1, { token: tokenOf(held) });
  world.held(1, { token: tokenOf(held), data: encodeUtf8('two') });
  expect(decodeUtf8(world.do({ type: 'getData', path: znodeOf(held), watch: false })?.result?.data ?? NO_BYTES)).toBe('two');
});

test('a lock node whose path would exceed the limit is rejected, not reported as LOST', () => {
  const world = new RecipeTestCluster({ maxPathBytes: 1_024 });
  expect(world.refused({ path: `/${'k'.repeat(1_000)}` }).code).toBe(ErrorCode.BADARGUMENTS);
});

describe('missing parents', () => {
  const logged = (world: RecipeTestCluster): number => world.cluster.leader?.engine?.status().appliedIndex ?? NaN;

  test('creates up to 100 missing parents, and rejects a deeper path without writing to the log', () => {
    const world = new RecipeTestCluster();
    const before = logged(world);
    for (const depth of [102, 3_000]) expect(world.refused({ path: '/a'.repeat(depth) }).code).toBe(ErrorCode.BADARGUMENTS);
    expect(logged(world)).toBe(before);
    expect(world.held(1, { path: '/a'.repeat(101) }).state).toBe('held');
  });

  test('stops creating parents after the caller disconnects', () => {
    const world = new RecipeTestCluster();
    const before = logged(world);
    const call = world.hold(1, { path: '/a'.repeat(100) });
    world.cluster.clock.until(() => logged(world) >= before + 3);
    call.cancel();
    world.cluster.clock.run(900);
    expect(logged(world)).toBeLessThanOrEqual(before + 5);
  });
});

describe("P12 under the caller's rate limit", () => {
  const auth = { caller: { identities: ['ip:10.0.0.1'] }, credentials: [] };
  const flood = (world: RecipeTestCluster, replica: number): void => {
    const operation = encodeOperation({ type: 'exists', path: '/', watch: false });
    const call = { operation, sessionId: 0, sessionSecret: NO_BYTES, linearizable: false, minZxid: 0, ...auth };
    for (let n = 0; n < 200; n += 1) world.cluster.replica(replica).engine?.call(call, () => undefined);
  };

  test.each([
    ['the same replica', 1],
    ['another replica', 2],
  ])('other requests delay neither a renewal nor a release at %s', (_, replica) => {
    const world = new RecipeTestCluster({ identityRateMax: 50 });
    const token = tokenOf(world.held(1, {}, auth));
    for (const [release, state] of [
      [false, 'held'],
      [false, 'held'],
      [true, 'lost'],
    ] as const) {
      world.cluster.clock.run(500);
      flood(world, replica);
      const sentMs = world.cluster.clock.nowMs;
      expect(world.held(replica, { token, release }, auth).state).toBe(state);
      expect(world.cluster.clock.nowMs - sentMs).toBeLessThan(200);
    }
  });

  test('a flood of renewals is limited too', () => {
    const world = new RecipeTestCluster({ identityRateMax: 50 });
    const token = tokenOf(world.held(1, {}, auth));
    const calls = Array.from({ length: 500 }, () => world.hold(1, { token }, auth));
    expect(calls.filter((call) => world.responseOf(call).ok).length).toBeLessThan(100);
  });
});

test("P12 refuses a path that Curator's LeaderLatch leads, also if the latch arrives during the first call", () => {
  const world = new RecipeTestCluster();
  const latch = { type: 'create', path: '/lock/_c_x-latch-', data: NO_BYTES, kind: 'persistent', sequential: true } as const;
  world.do({ ...latch, path: '/lock', sequential: false });
  const racing = world.hold(1, { election: true });
  world.do(latch);
  const refusal = { ok: false, code: ErrorCode.BADARGUMENTS, message: expect.stringContaining('LeaderLatch') as string };
  expect(world.responseOf(racing)).toMatchObject(refusal);
  expect(world.refused({ id: idOf('b'), election: true })).toMatchObject(refusal);
  expect(world.children('/lock')).toEqual(expect.arrayContaining([expect.stringMatching(/-latch--lock-0000000001$/)]));
});

describe.each([
  { recipe: 'InterProcessSemaphoreMutex', parent: '/lock/leases', permit: '/lock/leases/_c_x-lease-0000000000' },
  { recipe: "kazoo's Semaphore", parent: '/lock-__lock__', permit: '/lock/0123456789ab4def8123456789abcdef' },
])('P12 beside $recipe', ({ recipe, parent, permit }) => {
  const refusal = { code: ErrorCode.BADARGUMENTS, message: expect.stringContaining(recipe) as string };
  let world: RecipeTestCluster;
  let session: { sessionId: number; sessionSecret: Uint8Array } | undefined;
  const create = (path: string): unknown =>
    world.do({ type: 'create', path, data: NO_BYTES, kind: path === permit ? 'ephemeral' : 'persistent', sequential: false }, '', session);

  beforeEach(() => {
    world = new RecipeTestCluster();
    session = undefined;
    world.cluster.replica(1).engine?.openSession(30_000, (opened) => (session = opened.ok ? opened.value : undefined));
    world.cluster.clock.until(() => session !== undefined);
    create('/lock');
    create(parent);
  });

  test('refuses every kind of lock until the permit is returned, and creates no lock node', () => {
    create(permit);
    for (const kind of ['exclusive', 'read', 'write'] as const) expect(world.refused({ kind })).toMatchObject(refusal);
    expect(world.children('/lock')).toHaveLength(1);
    expect(world.held(1, { id: idOf('b'), kind: 'instance' }).state).toBe('held');
    world.held(1, { id: idOf('b'), kind: 'instance', release: true });
    world.do({ type: 'delete', path: permit, version: null });
    expect(world.held(1, {}).state).toBe('held');
  });

  test('refuses a first call that the permit overtakes, and its retry', () => {
    const racing = world.hold(1, {});
    create(permit);
    expect(world.responseOf(racing)).toMatchObject(refusal);
    expect(world.children('/lock')).toHaveLength(2);
    expect(world.responseOf(world.hold(2, {}))).toMatchObject(refusal);
  });

  test('keeps a lock that was granted before the permit, on every replica', () => {
    const token = tokenOf(world.held(1, {}));
    create(permit);
    expect([world.held(2, { token }).state, world.held(3, {}).state]).toEqual(['held', 'held']);
  });
});

test("grants a lock beside an application's own znodes that resemble a semaphore's", () => {
  const world = new RecipeTestCluster();
  for (const path of [
    '/lock',
    '/lock/leases',
    '/lock-__lock__',
    '/lock/leases/host-a',
    '/lock/leases/lease-0000000000',
    '/lock/0123456789ab4def8123456789abcdef',
  ]) {
    world.do({ type: 'create', path, data: NO_BYTES, kind: 'persistent', sequential: false });
  }
  expect(world.held(1, {}).state).toBe('held');
});

describe("in the caller's own session", () => {
  const TIMEOUT_MS = 4_000;
  let world: RecipeTestCluster;
  let session = { sessionId: 0, sessionSecret: NO_BYTES as Uint8Array };

  beforeEach(() => {
    world = new RecipeTestCluster();
    const opening = { answer: null as Result<typeof session> | null };
    world.cluster.replica(1).running.openSession(TIMEOUT_MS, (opened) => (opening.answer = opened));
    const opened = world.responseOf(opening);
    if (opened.ok) session = opened.value;
  });

  test('a call waits for up to 60 s if the caller keeps the session alive', () => {
    const holder = world.held(1, { id: idOf('holder'), session });
    const request = { session, keepsSessionAlive: true, waitMs: 600_000 };
    const keepAlive = (seconds: number): void => {
      for (let second = 0; second < seconds; second++) {
        world.cluster.replica(1).running.keepAlive(session, () => undefined);
        world.cluster.clock.run(1_000);
      }
    };
    const first = world.hold(2, request);
    keepAlive(59);
    expect(first.answer).toBeNull();
    keepAlive(2);
    expect(first.answer).toMatchObject({ value: { state: 'queued' } });
    const second = world.hold(2, request);
    keepAlive(30);
    world.held(1, { id: idOf('holder'), session, token: tokenOf(holder), release: true });
    expect(world.responseOf(second)).toMatchObject({ value: { state: 'held', validMs: 0, nextCallMs: 0 } });
  });

  test('P13 a grant does not prolong the session of a caller that has frozen while it waited', () => {
    const holder = world.held(1, { id: idOf('holder'), timeoutMs: 10_000 });
    const waiting = world.hold(2, { session, keepsSessionAlive: true, waitMs: 50_000 });
    world.cluster.clock.run(TIMEOUT_MS - 1_000);
    world.held(1, { id: idOf('holder'), token: tokenOf(holder), release: true });
    expect(world.responseOf(waiting)).toMatchObject({ value: { state: 'held' } });
    world.cluster.clock.run(2_500);
    expect(world.sessions()).toBe(0);
  });

  test.each([
    ['exclusive', false, '__lock__'],
    ['exclusive', true, '__lock__'],
    ['write', false, '__lock__'],
    ['read', false, '__rlock__'],
  ] as const)('kazoo naming gives the kind %s (election: %s) the tag %s, under persistent parents', (kind, election, tag) => {
    const held = world.held(1, { path: '/a/b', session, kind, election, kazooNaming: true });
    expect(znodeOf(held).slice(-tag.length - 10)).toBe(`${tag}0000000000`);
    for (const path of ['/a', '/a/b']) expect(world.do({ type: 'exists', path, watch: false })?.result?.stat.kind).toBe('persistent');
  });

  test('the lock node and the missing parents get the requested ACL', () => {
    const acl = [{ identity: { scheme: 'world', id: 'anyone' }, rights: Right.read | Right.create }];
    const held = world.held(1, { path: '/a/b', session, acl });
    for (const path of ['/a', '/a/b', znodeOf(held)]) expect(world.do({ type: 'getAcl', path })?.result?.acl).toEqual(acl);
  });

  test.each([
    { kind: 'semaphore', permits: 2, kazooNaming: true },
    { kind: 'instance', kazooNaming: true },
    { keepsSessionAlive: true },
  ] as const)('%j is refused', (request) => expect(world.refused(request).code).toBe(ErrorCode.BADARGUMENTS));
});
