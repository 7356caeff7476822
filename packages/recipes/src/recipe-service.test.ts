import { LockQueue } from './lock-rules';
import { ErrorCode, type FollowHoldersResponse, decodeMessage } from '@grove/wire';
import type { CallerAuth } from './index';
import { decoded, ANONYMOUS_CALLER, RecipeTestCluster, idOf, tokenOf } from './recipe-cluster.testkit';

const NO_BYTES = new Uint8Array(0);
const bytes = (text: string): Uint8Array => Uint8Array.from(text, (char) => char.charCodeAt(0));
const text = (data: Uint8Array): string => String.fromCharCode(...data);

describe('a lock', () => {
  test('is granted in request order, regardless of the replica called', () => {
    const world = new RecipeTestCluster();
    const first = world.held(1, { id: idOf('a'), data: bytes('one') });
    expect(first).toMatchObject({
      state: 'held',
      znode: expect.stringMatching(/^\/lock\/_c_[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}-lock-0000000000$/) as string,
    });
    const second = world.held(2, { id: idOf('b') });
    expect(second).toMatchObject({ state: 'queued', ahead: 1, holder: bytes('one') });
    const waits = world.hold(3, { id: idOf('b'), token: tokenOf(second) });
    world.cluster.clock.run(100);
    expect(waits.answer).toBeNull();
    // Renewing on other replicas finds the same lock node.
    for (const replica of [1, 2, 3])
      expect(world.held(replica, { id: idOf('a'), token: tokenOf(first) })).toMatchObject({ state: 'held', token: tokenOf(first) });
    expect(world.held(2, { id: idOf('a'), token: tokenOf(first), release: true })).toEqual({ state: 'lost', reason: 'released' });
    const next = world.responseOf(waits);
    expect(next).toMatchObject({ ok: true, value: { state: 'held', token: tokenOf(second) } });
    expect(tokenOf(second)).toBeGreaterThan(tokenOf(first));
    expect(world.held(3, { id: idOf('b'), release: true })).toMatchObject({ state: 'lost' });
    expect(world.children('/lock')).toEqual([]);
    expect(world.sessions()).toBe(0);
    world.cluster.assertHealthy();
  });

  test("is valid for at most two thirds of the timeout after the leader's confirmation, and expires without renewal", () => {
    const world = new RecipeTestCluster();
    const first = world.held(1, { timeoutMs: 3_000 });
    // The session was opened just after the call arrived, so the lock is valid for about two thirds of the 3,000 ms timeout.
    expect(first.state === 'held' && Math.round(first.validMs / 10)).toBe(200);
    const sentMs = world.cluster.clock.nowMs;
    const again = world.held(2, { token: tokenOf(first) });
    if (again.state !== 'held') throw new Error(again.state);
    // If the leader confirms the session after the call has arrived, `validMs` is counted from the call's arrival, so it includes the wait
    // for the confirmation.
    expect(sentMs + again.validMs).toBeLessThanOrEqual(world.cluster.clock.nowMs + 2_000);
    expect(again.validMs).toBeGreaterThanOrEqual(1_999);
    // If the leader confirmed the session before the call arrived, the age of that confirmation (200 ms) is subtracted from `validMs`.
    world.cluster.clock.run(200);
    expect(world.held(2, { token: tokenOf(first) })).toMatchObject({ validMs: expect.closeTo(1_800, -2) as number });
    const waits = world.hold(3, { id: idOf('b'), waitMs: 60_000, timeoutMs: 20_000 });
    world.cluster.clock.run(2_900);
    expect(waits.answer).toBeNull();
    expect(world.responseOf(waits)).toMatchObject({ value: { state: 'held' } });
    expect(world.held(1, { token: tokenOf(first) })).toMatchObject({ state: 'lost', reason: expect.stringContaining('expired') as string });
    // Without the fencing token, this request looks like the caller's first call. The lock is still reported as lost, because the caller's
    // ID has already been used.
    expect(world.held(2, {})).toMatchObject({ state: 'lost' });
  });

  test('creates one lock node and leaks no session if several replicas receive the same first call', () => {
    const world = new RecipeTestCluster();
    const calls = [1, 2, 3, 1].map((replica) => world.hold(replica, {}));
    const responses = calls.map((call) => world.responseOf(call));
    const [first] = responses;
    expect(first).toMatchObject({ ok: true, value: { state: 'held' } });
    for (const response of responses) expect(response.ok && tokenOf(response.value)).toBe(first?.ok === true && tokenOf(first.value));
    expect(world.children('/lock')).toHaveLength(1);
    world.cluster.clock.run(100);
    expect(world.sessions()).toBe(1);
  });

  test('creates no lock node for a first call that arrives after the release', () => {
    const world = new RecipeTestCluster();
    expect(world.held(1, { release: true })).toMatchObject({ state: 'lost' });
    expect(world.held(2, {})).toMatchObject({ state: 'lost' });
    world.cluster.clock.run(100);
    expect(world.children('/lock')).toEqual([]);
    expect(world.sessions()).toBe(0);
  });

  test.each([1, 2])('leaks nothing if a release through replica %i overtakes the first call at any point', (replica) => {
    const world = new RecipeTestCluster();
    for (let delayMs = 0; delayMs < 30; delayMs += 1) {
      const request = { path: `/race/${delayMs}`, id: idOf(`r${delayMs}`) };
      const first = world.hold(1, request);
      world.cluster.clock.run(delayMs);
      if (delayMs % 2 === 0) first.cancel();
      expect(world.held(replica, { ...request, release: true }).state).toBe('lost');
      world.cluster.clock.run(100);
      expect([world.children(request.path), world.sessions()]).toEqual([[], 0]);
    }
  });

  test('leaks nothing if the caller disconnects while its lock node is being created', () => {
    const world = new RecipeTestCluster();
    world.held(1, { id: idOf('b'), path: '/other' });
    const call = world.hold(1, {});
    call.cancel();
    world.cluster.clock.run(200);
    expect(call.answer).toBeNull();
    expect(world.children('/lock')).toEqual([]);
    expect(world.sessions()).toBe(1);
  });

  test('respects the locks of Curator and kazoo on the same path', () => {
    const world = new RecipeTestCluster();
    const foreign = ['_c_6f1d2c3b-0000-4000-8000-000000000000-lock-', '0123456789abcdef0123456789abcdef__lock__', 'config-'];
    for (const name of foreign)
      world.do({ type: 'create', path: `/lock/${name}`, data: NO_BYTES, kind: 'persistent', sequential: true, parents: true });
    expect(world.held(1, {})).toMatchObject({ state: 'queued', ahead: 2 });
    for (const name of world.children('/lock').filter((name) => /(lock-|__lock__)000000000[01]$/.test(name))) {
      world.do({ type: 'delete', path: `/lock/${name}`, version: null });
    }
    expect(world.held(1, {})).toMatchObject({ state: 'held' });
  });

  test('creates missing parents as containers, which are deleted when unused', () => {
    const world = new RecipeTestCluster();
    const path = '/a/b/c';
    const held = world.held(1, { path });
    world.held(1, { path, token: tokenOf(held), release: true });
    world.cluster.clock.run(10_000);
    expect(world.children('/')).toEqual(['zookeeper']);
  });

  test('with 1,000 waiters, a release does not list the children, and wakes only the next holder', () => {
    const world = new RecipeTestCluster();
    const wait = (id: string) => ({ id, call: world.hold(1, { id, timeoutMs: 40_000, waitMs: 20_000 }) });
    let callers = Array.from({ length: 1_000 }, (_, at) => wait(idOf(`w${at}`)));
    world.cluster.clock.run(1_000);
    const stateOf = ({ call: { answer } }: ReturnType<typeof wait>) => (answer?.ok === true ? answer.value.state : null);
    expect(callers.filter((caller) => stateOf(caller) !== null)).toHaveLength(1);
    expect(world.lists).toBeLessThan(50);
    const listsBefore = world.lists;
    for (let turn = 0; turn < 20; turn += 1) {
      const holder = callers.find((caller) => stateOf(caller) === 'held');
      world.held(1, { id: holder?.id ?? '', release: true });
      world.cluster.clock.run(20);
      callers = callers.filter((caller) => caller !== holder);
      expect(callers.filter((caller) => stateOf(caller) !== null)).toHaveLength(1);
    }
    expect(world.lists).toBe(listsBefore);
  });

  const permutations = (items: number[]): number[][] =>
    items.length === 0 ? [[]] : items.flatMap((item) => permutations(items.filter((each) => each !== item)).map((rest) => [item, ...rest]));

  test.each([
    [['exclusive', 'read', 'read', 'write'], 1],
    [['exclusive', 'read', 'read', 'write'], 2],
    [['semaphore', 'semaphore', 'semaphore', 'semaphore'], 1],
    [['semaphore', 'semaphore', 'semaphore', 'semaphore'], 2],
  ] as const)('P12 of the kinds %j is granted as a new listing would grant it, in any order of releases, %i at a time', (kinds, count) => {
    const world = new RecipeTestCluster();
    for (const releases of permutations([0, 1, 2, 3])) {
      const path = `/lock-${releases.join('')}`;
      const callers = kinds.map((kind, at) => {
        const request = { path, id: idOf(`w${at}`), kind, permits: 2, timeoutMs: 40_000 };
        const first = world.held(1, request);
        return { request, znode: first.state === 'lost' ? '' : first.znode, call: world.hold(1, { ...request, waitMs: 20_000 }) };
      });
      world.cluster.clock.run(20);
      while (releases.length > 0) {
        for (const at of releases.splice(0, count)) world.hold(2, { ...callers[at]?.request, release: true });
        world.cluster.clock.run(150);
        const queue = new LockQueue(world.children(path));
        expect(queue.nodes).toHaveLength(releases.length);
        for (const { znode, call } of callers) {
          const at = queue.nodes.findIndex(({ name }) => znode === `${path}/${name}`);
          if (at < 0) expect(call.answer).not.toBeNull();
          else
            expect(call.answer).toEqual(
              queue.ahead(at) > 0 ? null : { ok: true, value: expect.objectContaining({ state: 'held' }) as object },
            );
        }
      }
    }
  });
});

describe('a grant', () => {
  test("has a zxid at which a read sees the previous holder's writes", () => {
    const world = new RecipeTestCluster();
    world.held(1, { id: idOf('a') });
    const token = tokenOf(world.held(2, { id: idOf('b') }));
    const waits = world.hold(2, { id: idOf('b'), token });
    const written = world.do({ type: 'create', path: '/result', data: NO_BYTES, kind: 'persistent', sequential: false })?.zxid ?? NaN;
    world.held(1, { id: idOf('a'), release: true });
    const granted = world.responseOf(waits);
    expect(written).toBeGreaterThan(token);
    expect(granted.ok && granted.value.state === 'held' && granted.value.zxid).toBeGreaterThan(written);
  });

  test.each([
    [2_000, 200],
    [10_000, 1_000],
    [30_000, 1_000],
  ])('with a timeout of %i ms asks for the next call after %i ms', (timeoutMs, nextCallMs) => {
    expect(new RecipeTestCluster().held(1, { timeoutMs })).toMatchObject({ state: 'held', nextCallMs });
  });
});

describe('other kinds', () => {
  test('different kinds on one path wait for each other', () => {
    const world = new RecipeTestCluster();
    const hold = (kind: 'exclusive' | 'read' | 'semaphore' | 'instance', release = false) =>
      world.held(1, { id: idOf(kind), kind, permits: 2, release }).state;
    expect([hold('exclusive'), hold('read'), hold('semaphore'), hold('instance')]).toEqual(['held', 'queued', 'queued', 'held']);
    hold('exclusive', true);
    expect([hold('read'), hold('semaphore')]).toEqual(['held', 'queued']);
    hold('read', true);
    expect(hold('semaphore')).toBe('held');
  });

  test('a read-write lock admits several readers or one writer', () => {
    const world = new RecipeTestCluster();
    const one = world.held(1, { id: idOf('r1'), kind: 'read' });
    const two = world.held(2, { id: idOf('r2'), kind: 'read' });
    expect([one.state, two.state]).toEqual(['held', 'held']);
    expect(world.held(3, { id: idOf('w1'), kind: 'write' })).toMatchObject({ state: 'queued', ahead: 2 });
    expect(world.held(1, { id: idOf('r3'), kind: 'read' })).toMatchObject({ state: 'queued', ahead: 1 });
    for (const id of ['r1', 'r2']) world.held(1, { id: idOf(id), kind: 'read', release: true });
    expect(world.held(3, { id: idOf('w1'), kind: 'write' })).toMatchObject({ state: 'held' });
    expect(world.held(1, { id: idOf('r3'), kind: 'read' })).toMatchObject({ state: 'queued', ahead: 1 });
    world.held(3, { id: idOf('w1'), kind: 'write', release: true });
    expect(world.held(1, { id: idOf('r3'), kind: 'read' })).toMatchObject({ state: 'held' });
  });

  test('a semaphore admits as many holders as it has permits', () => {
    const world = new RecipeTestCluster();
    const states = ['a', 'b', 'c', 'd'].map((name) => world.held(1, { id: idOf(name), kind: 'semaphore', permits: 2 }));
    expect(states).toMatchObject([{ state: 'held' }, { state: 'held' }, { state: 'queued', ahead: 1 }, { state: 'queued', ahead: 2 }]);
    world.held(1, { id: idOf('b'), kind: 'semaphore', permits: 2, release: true });
    expect(world.held(2, { id: idOf('c'), kind: 'semaphore', permits: 2 })).toMatchObject({ state: 'held' });
  });

  test('several service instances can be registered at once and can update their data', () => {
    const world = new RecipeTestCluster();
    for (const name of ['a', 'b'])
      expect(world.held(1, { id: idOf(name), kind: 'instance', data: bytes(name) })).toMatchObject({ state: 'held' });
    world.held(2, { id: idOf('b'), kind: 'instance', data: bytes('new') });
    const { lists, stream } = follow(world, 3);
    world.cluster.clock.until(() => lists.length > 0);
    expect(lists[0]).toMatchObject({
      count: 2,
      holders: [
        { holds: true, data: bytes('a') },
        { holds: true, data: bytes('new') },
      ],
    });
    stream.cancel();
  });
});

function follow(world: RecipeTestCluster, replica: number, limit = 0, heartbeatIntervalMs = 0, auth = ANONYMOUS_CALLER, path = '/lock') {
  const lists: FollowHoldersResponse[] = [];
  const reader = { backlogBytes: 0, ended: null as number | null };
  const sink = {
    send: (part: Uint8Array) => {
      const list = decodeMessage('FollowHoldersResponse', part);
      if (list !== null) lists.push(list);
    },
    backlogBytes: () => reader.backlogBytes,
    end: (code: number) => (reader.ended = code),
  };
  return {
    lists,
    reader,
    stream: world.holding(replica).follow(decoded('FollowHoldersRequest', { path, limit, heartbeatIntervalMs }), auth, sink),
  };
}

describe('FollowHolders', () => {
  const from = (address: string): CallerAuth => ({ caller: { identities: [`ip:${address}`] }, credentials: [] });

  test("is charged to the caller's rate limit", () => {
    const world = new RecipeTestCluster({ identityRateMax: 10 });
    const flood = Array.from({ length: 100 }, () => follow(world, 1, 0, 0, from('10.0.0.1')));
    const other = follow(world, 1, 0, 0, from('10.0.0.2'));
    world.cluster.clock.run(2_000);
    // The burst of one second, and the calls that wait for at most a second.
    expect(flood.filter(({ lists }) => lists.length > 0)).toHaveLength(20);
    expect(flood.filter(({ reader }) => reader.ended === ErrorCode.THROTTLEDOP)).toHaveLength(80);
    expect(other.lists).toHaveLength(1);
  });

  test("charges a shared queue's watch to the client that opened it", () => {
    const world = new RecipeTestCluster({ maxWatchBytes: 1024 * 1024 });
    const flood = Array.from({ length: 600 }, (_, n) => follow(world, 1, 0, 0, from('10.0.0.1'), `/flood-${n}`));
    world.cluster.clock.run(500);
    expect(flood.at(-1)?.reader.ended).toBe(ErrorCode.THROTTLEDOP);
    const other = follow(world, 1, 0, 0, from('10.0.0.2'));
    world.cluster.clock.run(500);
    expect([other.reader.ended, other.lists.length]).toEqual([null, 1]);
  });

  test('sends the full list immediately, after changes at a limited rate, and periodically', () => {
    const world = new RecipeTestCluster();
    const { lists, stream } = follow(world, 2);
    world.cluster.clock.until(() => lists.length === 1);
    expect(lists[0]).toMatchObject({ holders: [], count: 0 });
    for (let at = 0; at < 20; at += 1) world.held(1, { id: idOf(`x${at}`), kind: 'instance' });
    world.cluster.clock.run(300);
    expect(lists.at(-1)).toMatchObject({ count: 20 });
    expect(lists.length).toBeLessThan(10);
    const tokens = lists.at(-1)?.holders.map(({ token }) => token) ?? [];
    expect(tokens).toEqual(tokens.toSorted((a, b) => a - b));
    const before = lists.length;
    for (let at = 0; at < 12; at += 1) {
      for (let x = 0; x < 20; x += 1) world.hold(1, { id: idOf(`x${x}`), kind: 'instance' });
      world.cluster.clock.run(1_000);
    }
    expect(lists.length - before).toBe(2);
    stream.cancel();
  });

  test.each([
    [1, 20],
    [2_000, 5],
    [0, 2],
  ])('with a heartbeat interval of %i ms, repeats an unchanged list %i times in 10 s', (heartbeatIntervalMs, repeats) => {
    const world = new RecipeTestCluster();
    const { lists } = follow(world, 2, 0, heartbeatIntervalMs);
    world.cluster.clock.run(10_250);
    expect(lists).toHaveLength(1 + repeats);
  });

  test('truncates the list to the requested limit', () => {
    const world = new RecipeTestCluster();
    for (const name of ['a', 'b', 'c']) world.held(1, { id: idOf(name), data: bytes(name), waitMs: 1 });
    world.cluster.untilConverged();
    const { lists, stream } = follow(world, 2, 2);
    world.cluster.clock.until(() => lists.length === 1);
    expect(lists[0]?.count).toBe(3);
    expect(lists[0]?.holders.map(({ data, holds }) => [text(data), holds])).toEqual([
      ['a', true],
      ['b', false],
    ]);
    stream.cancel();
  });

  test('pauses for a slow client and then sends the latest list', () => {
    const world = new RecipeTestCluster();
    const { lists, reader, stream } = follow(world, 2);
    world.cluster.clock.until(() => lists.length === 1);
    reader.backlogBytes = 1;
    for (let at = 0; at < 5; at += 1) world.held(1, { id: idOf(`x${at}`), kind: 'instance' });
    world.cluster.clock.run(2_000);
    expect(lists).toHaveLength(1);
    reader.backlogBytes = 0;
    world.cluster.clock.run(1_000);
    expect(lists).toHaveLength(2);
    expect(lists[1]?.count).toBe(5);
    stream.cancel();
    world.cluster.clock.run(5_000);
    expect(world.holding(2).pathsInUse).toBe(0);
  });

  test('fails when the replica loses its leader, and so do waiting Hold calls', () => {
    const world = new RecipeTestCluster();
    world.held(1, { timeoutMs: 40_000 });
    world.cluster.clock.until(() => world.cluster.leader !== undefined);
    const cutOff = world.cluster.replicas.find((replica) => replica !== world.cluster.leader)?.id ?? 0;
    const { reader } = follow(world, cutOff);
    const waits = world.hold(cutOff, { id: idOf('b'), timeoutMs: 40_000, waitMs: 20_000 });
    world.cluster.clock.run(300);
    for (const { id } of world.cluster.replicas) if (id !== cutOff) world.cluster.partition(id, cutOff);
    world.cluster.clock.run(4_000);
    expect(reader.ended).toBe(ErrorCode.CONNECTIONLOSS);
    expect(waits.answer).toMatchObject({ ok: false, code: ErrorCode.CONNECTIONLOSS });
  });
});

describe('rejected calls', () => {
  test('invalid arguments fail with a descriptive message', () => {
    const world = new RecipeTestCluster();
    expect(world.refused({ id: 'short' })).toMatchObject({
      code: ErrorCode.BADARGUMENTS,
      message: expect.stringContaining('16 to 128') as string,
    });
    expect(world.refused({ kind: 'semaphore' })).toMatchObject({
      code: ErrorCode.BADARGUMENTS,
      message: expect.stringContaining('permit') as string,
    });
    expect(world.refused({ kind: null })).toMatchObject({ code: ErrorCode.BADARGUMENTS });
    for (const path of ['', 'lock', '/lock/', '/a//b', '/../a'])
      expect(world.refused({ path })).toMatchObject({ code: ErrorCode.BADARGUMENTS });
    world.held(1, {});
    expect(world.refused({ token: 2 ** 40 })).toMatchObject({ code: ErrorCode.BADARGUMENTS });
    // The rejected requests do not affect the current lock holder.
    expect(world.held(1, {})).toMatchObject({ state: 'held' });
  });

  test('callers without READ or CREATE are rejected, and authorized callers share a queue', () => {
    const world = new RecipeTestCluster();
    world.do({ type: 'create', path: '/lock', data: NO_BYTES, kind: 'persistent', sequential: false });
    const created = world.do(
      { type: 'setAcl', path: '/lock', acl: [{ rights: 31, identity: { scheme: 'auth', id: '' } }], aversion: null },
      'ann:secret',
    );
    expect(created?.code).toBe(0);
    const ann: CallerAuth = { credentials: [{ scheme: 'digest', credential: bytes('ann:secret') }] };
    const from = (address: string, auth: CallerAuth): CallerAuth => ({ ...auth, caller: { identities: [`ip:${address}`] } });
    expect(world.refused({}, from('10.0.0.1', ANONYMOUS_CALLER))).toMatchObject({ code: ErrorCode.NOAUTH });
    expect(world.held(1, { id: idOf('b') }, from('10.0.0.1', ann))).toMatchObject({ state: 'held' });
    expect(world.held(1, { id: idOf('c') }, from('10.0.0.2', ann))).toMatchObject({ state: 'queued', ahead: 1 });
    expect(world.holding(1).pathsInUse).toBeLessThanOrEqual(2);
  });
});
