import { ErrorCode, encodeOperation, encodeUtf8, type MultiPart, type Operation } from '@grove/wire';
import { TestClient, create, type TestResponse } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

function followersOf(testCluster: TestCluster): number[] {
  const leader = testCluster.untilLeader();
  return testCluster.replicas.filter(({ id }) => id !== leader).map(({ id }) => id);
}

function cutOff(testCluster: TestCluster, replica: number): void {
  for (const { id } of testCluster.replicas) if (id !== replica) testCluster.partition(replica, id);
}

/** Advances time while every client sends a ping every 250 ms. */
function pinging(testCluster: TestCluster, durationMs: number, clients: readonly TestClient[]): void {
  for (let passedMs = 0; passedMs < durationMs; passedMs += 250) {
    for (const client of clients) if (client.ended === null) client.ping();
    testCluster.clock.run(250);
  }
}

const data = (length: number): string => 'x'.repeat(length);

describe('overload', () => {
  test('bounds the writes queued on the leader when followers are slow, and loses no accepted write', () => {
    const testCluster = TestCluster.started(3, { maxWaitingBytes: 200_000, maxPendingBytes: 2_000_000, blockBytesMax: 50_000 });
    const leader = testCluster.replica(testCluster.untilLeader());
    const clients = testCluster.replicas.map(({ id }) => new TestClient(testCluster).open(id, 40_000));
    testCluster.clock.until(() => clients.every(({ sessionId }) => sessionId > 0));
    for (const [at, client] of clients.entries()) expect(client.do(create(`/n${at}`)).code).toBe(0);
    // The followers are up but do not receive appends.
    testCluster.hold('append');
    const requestIds = clients.map(() => [] as number[]);
    let peak = 0;
    for (let round = 0; round < 60; round += 1) {
      for (const [at, client] of clients.entries()) {
        for (let count = 0; count < 10; count += 1) {
          const operation = { type: 'setData', path: `/n${at}`, data: new Uint8Array(10_000), version: null } as const;
          requestIds[at]?.push(client.add(operation));
        }
        client.ping();
      }
      testCluster.clock.run(20);
      peak = Math.max(peak, leader.engine?.waitingBytes ?? 0);
    }
    // The limit applies separately to writes waiting to be proposed and to the unapplied log. The peak can therefore reach twice the limit,
    // plus one forwarded group and one block of entries.
    expect(peak).toBeGreaterThan(200_000);
    expect(peak).toBeLessThan(2 * 200_000 + 256 * 1024 + 10_000 + 50_000);
    testCluster.release();
    const responses = clients.map((client, at) => (requestIds[at] ?? []).map((id): TestResponse => client.responseTo(id)));
    const done = responses.flat().filter(({ code }) => code === 0).length;
    const throttled = responses.flat().filter(({ code }) => code === ErrorCode.THROTTLEDOP);
    expect(done + throttled.length).toBe(1800);
    expect(throttled.length).toBeGreaterThan(0);
    expect(throttled.every(({ retryAfterMs }) => retryAfterMs > 0)).toBe(true);
    // Each successful write was applied once, although rejected writes consumed sequence numbers in between.
    for (const [at, client] of clients.entries()) {
      const read = client.do({ type: 'exists', path: `/n${at}`, watch: false });
      const succeeded = responses[at]?.filter(({ code }) => code === 0).length ?? 0;
      expect(read.result?.type === 'exists' && read.result.stat.version).toBe(succeeded);
    }
    testCluster.untilConverged();
    testCluster.assertHealthy();
  });

  test('limits the number of sessions for streams and unary calls, and returns a retry delay', () => {
    const testCluster = TestCluster.started(1, { maxSessions: 2 });
    const clients = [1, 2].map(() => new TestClient(testCluster).open(1));
    testCluster.clock.until(() => clients.every(({ sessionId }) => sessionId > 0));
    const third = new TestClient(testCluster).open(1);
    testCluster.clock.until(() => third.ended !== null);
    expect(third.ended?.code).toBe(ErrorCode.THROTTLEDOP);
    const results: unknown[] = [];
    testCluster.replica(1).engine?.openSession(4000, (result) => results.push(result));
    expect(results).toMatchObject([{ ok: false, code: ErrorCode.THROTTLEDOP }]);
    expect((results[0] as { retryAfterMs: number }).retryAfterMs).toBeGreaterThan(0);
    clients[0]?.do({ type: 'close' });
    new TestClient(testCluster).opened(1);
  });

  test('counts sessions that are still opening towards the limit, for streams and unary calls', () => {
    const testCluster = TestCluster.started(1, { maxSessions: 50 });
    const results: { ok: boolean; code?: number }[] = [];
    const clients = Array.from({ length: 60 }, () => new TestClient(testCluster).open(1));
    for (let n = 0; n < 10; n += 1) testCluster.replica(1).engine?.openSession(4000, (result) => results.push(result));
    testCluster.clock.run(100);
    expect(testCluster.replica(1).engine?.status().sessions).toBe(50);
    expect(clients.map(({ ended }) => ended?.code)).toEqual(clients.map((_, n) => (n < 50 ? undefined : ErrorCode.THROTTLEDOP)));
    expect(results).toMatchObject(Array<object>(10).fill({ ok: false, code: ErrorCode.THROTTLEDOP }));
    // Open requests that their clients abandoned do not count towards the session limit.
    clients[0]?.do({ type: 'close' });
    for (let n = 0; n < 20; n += 1) new TestClient(testCluster).open(1).disconnect();
    new TestClient(testCluster).opened(1);
    testCluster.replica(1).engine?.openSession(4000, (result) => results.push(result));
    expect(results[10]).toMatchObject({ ok: false, code: ErrorCode.THROTTLEDOP });
    testCluster.assertHealthy();
  });

  test('S58 limits the number of abandoned session starts while there is no leader, and serves clients once a leader is elected', () => {
    const testCluster = TestCluster.started(3, { maxSessions: 100 });
    const leader = testCluster.leader?.id ?? 0;
    const [one, other] = testCluster.replicas.map(({ id }) => id).filter((id) => id !== leader);
    if (one === undefined || other === undefined) throw new Error('three replicas');
    const known = new TestClient(testCluster).opened(one);
    known.disconnect();
    for (const { id } of testCluster.replicas) if (id !== one) testCluster.partition(one, id);
    testCluster.clock.run(1_000);
    let refused = 0;
    for (let n = 0; n < 3_000; n += 1) {
      const client = n % 2 === 0 ? new TestClient(testCluster).open(one) : known.attach(one);
      if (client.ended?.code === ErrorCode.THROTTLEDOP) refused += 1;
      client.disconnect();
    }
    // Abandoned opens fill the limit of 1,000. Only the first attach is forwarded; the others are cancelled on disconnect.
    expect(refused).toBe(1_003);
    testCluster.heal();
    testCluster.clock.run(1_000);
    testCluster.untilReady();
    known.received.length = 0;
    known.attach(one);
    testCluster.clock.until(() => known.received.includes('started'));
    testCluster.untilConverged();
    testCluster.assertHealthy();
  });

  test('an oversized write consumes its sequence number, so the next write succeeds', () => {
    const testCluster = TestCluster.started(1, { maxDataBytes: 1000, maxMultiParts: 2 });
    const client = new TestClient(testCluster).open(1);
    const tooLarge = client.add(create('/a', data(1001)));
    const tooMany = client.add({ type: 'multi', parts: ['/x', '/y', '/z'].map((path) => ({ type: 'delete', path, version: null })) });
    const accepted = client.add(create('/b', data(1000)));
    client.flush();
    testCluster.clock.until(() => client.answers.length === 3);
    expect([tooLarge, tooMany, accepted].map((id) => client.responseTo(id).code)).toEqual([
      ErrorCode.DATATOOLARGE,
      ErrorCode.BADARGUMENTS,
      0,
    ]);
    client.disconnect();
    client.attach(1);
    testCluster.clock.until(() => client.lastSequence === 3);
  });
});

describe('session lifecycle', () => {
  test.each([
    ['that was rejected', 2],
    ['that comes second', 1],
  ])('after a close %s, the stream still ends when a unary call closes the session', (_, sequence) => {
    const testCluster = TestCluster.started(1);
    const client = new TestClient(testCluster).opened(1);
    const close: Operation = { type: 'close' };
    const { sessionId, secret: sessionSecret } = client;
    if (sequence === 2) expect(client.do(close, { sequence }).code).toBe(ErrorCode.GAP);
    testCluster.replica(1).engine?.closeSession({ sessionId, sessionSecret }, () => undefined);
    if (sequence === 1) expect(client.do(close, { sequence }).code).toBe(ErrorCode.SESSIONEXPIRED);
    testCluster.clock.until(() => client.ended !== null);
    expect(client.ended?.code).toBe(ErrorCode.SESSIONEXPIRED);
    testCluster.assertHealthy();
  });

  test('splits a mass expiry into bounded entries and expires every session', () => {
    const testCluster = TestCluster.started(3);
    const leader = testCluster.leader?.id ?? 0;
    const watcher = new TestClient(testCluster).open(leader, 40_000);
    watcher.do(create('/e'));
    const clients = Array.from({ length: 450 }, () => new TestClient(testCluster).open(leader, 4_000));
    testCluster.clock.until(() => clients.every(({ sessionId }) => sessionId > 0));
    // Most sessions have one ephemeral znode. Two sessions have so many that together they exceed the limit for one expiry entry.
    for (const [n, client] of clients.entries()) {
      const count = n === 10 || n === 20 ? 1_500 : 1;
      const parts = Array.from({ length: count }, (_, at) => create(`/e/${n}-${at}`, '', 'ephemeral') as MultiPart);
      client.add({ type: 'multi', parts });
      client.flush();
    }
    testCluster.clock.until(() => clients.every(({ answers }) => answers.length === 1));
    watcher.do({ type: 'addWatch', path: '/e', mode: 'persistentRecursive' });
    for (let second = 0; second < 10; second += 1) {
      watcher.ping();
      testCluster.clock.run(1_000);
    }
    expect(watcher.events).toHaveLength(448 + 2 * 1_500);
    const byEntry = new Map<number, number>();
    for (const { zxid } of watcher.events) byEntry.set(zxid, (byEntry.get(zxid) ?? 0) + 1);
    expect(byEntry.size).toBeGreaterThanOrEqual(5);
    expect(Math.max(...byEntry.values())).toBeLessThan(2_000 + 1_500);
    expect(testCluster.leader?.engine?.status().sessions).toBe(1);
    testCluster.untilConverged();
    testCluster.assertHealthy();
  });

  test('a replica that was paused longer than the timeout expires none of its sessions', () => {
    const testCluster = TestCluster.started();
    const [host = 0] = followersOf(testCluster);
    const client = new TestClient(testCluster).open(host, 4000);
    expect(client.do(create('/held', '', 'ephemeral')).code).toBe(0);
    pinging(testCluster, 3000, [client]);
    testCluster.replica(host).pause();
    testCluster.clock.run(4500);
    testCluster.replica(host).resume();
    pinging(testCluster, 6000, [client]);
    expect(client.ended).toBeNull();
    expect(client.do({ type: 'exists', path: '/held', watch: false }).code).toBe(0);
    testCluster.assertHealthy();
  });

  test('a paused leader expires no sessions when it resumes, whether or not it is still the leader', () => {
    const testCluster = TestCluster.started();
    const leader = testCluster.untilLeader();
    const [host = 0] = followersOf(testCluster);
    const client = new TestClient(testCluster).open(host, 4000);
    expect(client.do(create('/held', '', 'ephemeral')).code).toBe(0);
    testCluster.replica(leader).pause();
    pinging(testCluster, 10_000, [client]);
    testCluster.replica(leader).resume();
    pinging(testCluster, 6000, [client]);
    expect(client.ended).toBeNull();
    expect(client.do({ type: 'exists', path: '/held', watch: false }, { linearizable: true }).code).toBe(0);
    testCluster.assertHealthy();
  });

  test.each([1, 2, 3, 4, 5])(
    'a deposed leader never confirms a session after another client could have taken its lock (seed %d)',
    (seed) => {
      const timeoutMs = 4000;
      const testCluster = TestCluster.started(3, {}, seed);
      const old = testCluster.untilLeader();
      const [other = 0] = followersOf(testCluster);
      const holder = new TestClient(testCluster).open(old, timeoutMs);
      expect(holder.do(create('/lock', '', 'ephemeral')).code).toBe(0);
      pinging(testCluster, 1000 + 37 * seed, [holder]);
      const rival = new TestClient(testCluster).open(other, 40_000);
      expect(rival.do({ type: 'exists', path: '/lock', watch: true }).code).toBe(0);
      cutOff(testCluster, old);
      // The time of the session's last confirmation as the client sees it, that is, when the client sent the confirmed ping.
      let confirmedAtMs = -Infinity;
      let freeAtMs = Infinity;
      for (let passedMs = 0; passedMs < 20_000 && freeAtMs === Infinity; passedMs += 20) {
        if (holder.ended === null) {
          holder.confirmedMsAgo = -1;
          const sentMs = testCluster.clock.nowMs;
          holder.ping();
          testCluster.clock.run(1);
          if (holder.confirmedMsAgo >= 0) confirmedAtMs = Math.max(confirmedAtMs, sentMs - holder.confirmedMsAgo);
        }
        if (passedMs % 500 === 0) rival.ping();
        testCluster.clock.run(19);
        if (rival.events.length > 0) freeAtMs = testCluster.clock.nowMs;
      }
      expect(freeAtMs).toBeLessThan(Infinity);
      expect(confirmedAtMs + (timeoutMs * 2) / 3).toBeLessThan(freeAtMs);
      expect(holder.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
      testCluster.assertHealthy();
    },
  );

  test('a learner treats a silent leader as lost', () => {
    const testCluster = TestCluster.started();
    const [learner = 0] = followersOf(testCluster);
    testCluster.replica(learner).crash();
    // Create a replica that has an empty data directory, and make it use the existing cluster's clock.
    const fresh = new TestCluster(3).replica(learner);
    for (const part of ['log', 'snapshots', 'tailMarker'] as const) {
      const store = fresh[part] as unknown as { options: unknown };
      store.options = (testCluster.replicas[0]?.[part] as unknown as { options: unknown }).options;
      Object.assign(testCluster.replica(learner), { [part]: store });
    }
    testCluster.replica(learner).start();
    const status = () => testCluster.replica(learner).engine?.status();
    testCluster.clock.until(() => status()?.role === 'learner' && status()?.clusterId !== undefined);
    cutOff(testCluster, learner);
    const client = new TestClient(testCluster).open(learner, 10_000, true);
    testCluster.clock.run(2500);
    expect(status()).toMatchObject({ role: 'learner', ready: false });
    expect(client.readOnly).toBe(true);
    testCluster.heal();
    testCluster.clock.until(() => client.ended !== null && status()?.ready === true);
    testCluster.untilConverged();
    testCluster.assertHealthy();
  });

  test('an abandoned attach does not take the session from its new connection', () => {
    const testCluster = TestCluster.started();
    const [cutReplica = 0, other = 0] = followersOf(testCluster);
    const client = new TestClient(testCluster).open(cutReplica, 10_000);
    expect(client.do(create('/a')).code).toBe(0);
    cutOff(testCluster, cutReplica);
    client.disconnect();
    client.attach(cutReplica);
    testCluster.clock.run(2000);
    client.disconnect();
    client.attach(other);
    testCluster.clock.until(() => client.generation === 2);
    testCluster.heal();
    pinging(testCluster, 3000, [client]);
    expect(client.ended).toBeNull();
    expect(client.do(create('/b')).code).toBe(0);
    testCluster.untilConverged();
    testCluster.assertHealthy();
  });

  test('rejects a read at a zxid that the cluster has not reached, without blocking later requests', () => {
    const testCluster = TestCluster.started();
    const [host = 0] = followersOf(testCluster);
    const client = new TestClient(testCluster).open(host);
    expect(client.do(create('/a')).code).toBe(0);
    const never = client.add({ type: 'exists', path: '/a', watch: false }, { minZxid: 1_000_000 });
    const linearizable = client.add({ type: 'exists', path: '/a', watch: false }, { minZxid: 1_000_000, linearizable: true });
    const write = client.add(create('/b'));
    const read = client.add({ type: 'exists', path: '/b', watch: false });
    client.flush();
    expect([never, linearizable, write, read].map((id) => client.responseTo(id).code)).toEqual([
      ErrorCode.BADARGUMENTS,
      ErrorCode.BADARGUMENTS,
      0,
      0,
    ]);
    expect(client.received.slice(-4)).toEqual([never, linearizable, write, read].map((id) => `answer ${id}`));
    // A read waits for a zxid that the cluster has reached but this replica has not.
    const elsewhere = new TestClient(testCluster).open(testCluster.untilLeader());
    const { zxid } = elsewhere.do(create('/c'));
    expect(client.do({ type: 'exists', path: '/c', watch: false }, { minZxid: zxid }).code).toBe(0);
    const unary: Uint8Array[] = [];
    const call = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 1_000_000 };
    testCluster
      .replica(host)
      .engine?.call({ ...call, operation: encodeOperation({ type: 'exists', path: '/c', watch: false }) }, (response) =>
        unary.push(response),
      );
    testCluster.clock.until(() => unary.length === 1, 1000);
  });
});

describe('read-only mode', () => {
  test('a partitioned replica serves read-only clients, rejects their writes, and disconnects them when a leader returns', () => {
    const testCluster = TestCluster.started();
    const [host = 0, other = 0] = followersOf(testCluster);
    const client = new TestClient(testCluster).open(host, 10_000);
    expect(client.do(create('/a', 'one')).code).toBe(0);
    expect(client.do(create('/mine', '', 'ephemeral')).code).toBe(0);
    cutOff(testCluster, host);
    testCluster.clock.run(1000);
    client.disconnect();
    client.attach(host, client.lastZxid, true);
    testCluster.clock.until(() => client.readOnly, 2000);
    const before = client.generation;
    expect(client.do({ type: 'getData', path: '/a', watch: false }).result).toMatchObject({ type: 'getData' });
    for (const refused of [create('/b'), { type: 'sync', path: '/' } as const]) {
      expect(client.do(refused, { sequence: 0 }).code).toBe(ErrorCode.NOTREADONLY);
    }
    expect(client.do({ type: 'exists', path: '/a', watch: false }, { linearizable: true }).code).toBe(ErrorCode.NOTREADONLY);
    client.ping();
    testCluster.clock.run(5);
    expect(client.confirmedMsAgo).toBe(client.timeoutMs);
    // A client that does not accept read-only mode is sent to another replica.
    const strict = new TestClient(testCluster).open(host);
    testCluster.clock.run(1000);
    expect([strict.sessionId, strict.ended?.code]).toEqual([0, ErrorCode.CONNECTIONLOSS]);
    // A new client is also served, without a session.
    const fresh = new TestClient(testCluster).open(host, 5000, true);
    testCluster.clock.until(() => fresh.readOnly, 2000);
    expect(fresh.sessionId).toBe(0);
    expect(fresh.do({ type: 'exists', path: '/a', watch: false }).code).toBe(0);
    expect(fresh.do(create('/c'), { sequence: 0 }).code).toBe(ErrorCode.NOTREADONLY);
    testCluster.heal();
    testCluster.clock.until(() => client.ended !== null && fresh.ended !== null, 3000);
    expect(client.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
    client.attach(host, client.lastZxid, true);
    testCluster.clock.until(() => client.generation === before + 1);
    expect(client.readOnly).toBe(false);
    expect(client.do(create('/b')).code).toBe(0);
    expect(new TestClient(testCluster).open(other).do({ type: 'exists', path: '/mine', watch: false }).code).toBe(0);
    testCluster.untilConverged();
    testCluster.assertHealthy();
  });

  test('read-only mode is not offered to a client that has a wrong secret or has seen a newer zxid', () => {
    const testCluster = TestCluster.started();
    const [host = 0] = followersOf(testCluster);
    const client = new TestClient(testCluster).open(host, 10_000);
    expect(client.do(create('/a')).code).toBe(0);
    cutOff(testCluster, host);
    testCluster.clock.run(1000);
    const thief = new TestClient(testCluster);
    thief.sessionId = client.sessionId;
    thief.secret = new Uint8Array(16);
    thief.attach(host, 0, true);
    client.disconnect();
    client.attach(host, client.lastZxid + 1, true);
    testCluster.clock.run(3000);
    expect([thief.readOnly, client.readOnly]).toEqual([false, false]);
  });

  test('read-only mode is not entered during a short period without a leader', () => {
    const testCluster = TestCluster.started();
    const [host = 0] = followersOf(testCluster);
    testCluster.replica(testCluster.untilLeader()).crash();
    const client = new TestClient(testCluster).open(host, 10_000, true);
    testCluster.clock.until(() => client.received.includes('started'));
    expect(client.readOnly).toBe(false);
  });
});

describe('identities', () => {
  const addAuth = (text: string, scheme = 'digest'): Operation => ({
    type: 'addAuth',
    credential: { scheme, credential: encodeUtf8(text) },
  });
  const secret = (path: string, id: string): Operation => ({
    type: 'setAcl',
    path,
    acl: [{ rights: 31, identity: { scheme: 'digest', id } }],
    aversion: null,
  });
  const ann = 'ann:D8uY9TvK7PUbiRmD67WK0RdbHyE=';

  test('addAuth consumes a sequence number, applies to later requests, and follows the session to another replica', () => {
    const testCluster = TestCluster.started();
    const [host = 0, other = 0] = followersOf(testCluster);
    const client = new TestClient(testCluster).open(host);
    const ids = [create('/a'), addAuth('ann:secret'), { type: 'whoAmI' } as const, create('/b')].map((operation) => client.add(operation));
    client.flush();
    expect(ids.map((id) => client.responseTo(id).code)).toEqual([0, 0, 0, 0]);
    const me = client.responseTo(ids[2] ?? 0).result;
    const digest = me?.type === 'whoAmI' ? me.identities.find(({ scheme }) => scheme === 'digest') : undefined;
    expect(digest?.id.startsWith('ann')).toBe(true);
    // A retry gets the same response, because the sequence number was consumed.
    client.disconnect();
    client.attach(other);
    testCluster.clock.until(() => client.generation === 2);
    expect(client.lastSequence).toBe(3);
    const again = client.do({ type: 'whoAmI' }).result;
    expect(again).toEqual(me);
    testCluster.untilConverged();
    testCluster.assertHealthy();
  });

  test('without a leader, addAuth applies to the connection in request order, and is rejected if it has a sequence number', () => {
    const testCluster = TestCluster.started();
    const [host = 0] = followersOf(testCluster);
    const owner = new TestClient(testCluster).open(host);
    expect(owner.do(addAuth('ann:secret')).code).toBe(0);
    expect(owner.do(create('/mine')).code).toBe(0);
    const acl = { type: 'setAcl', path: '/mine', acl: [{ rights: 31, identity: { scheme: 'auth', id: '' } }], aversion: null } as const;
    expect(owner.do(acl).code).toBe(0);
    cutOff(testCluster, host);
    testCluster.clock.run(1000);
    const readOwnZnode = { type: 'getData', path: '/mine', watch: false } as const;
    const client = new TestClient(testCluster).open(host, 10_000, true);
    testCluster.clock.until(() => client.readOnly, 2000);
    expect(client.do(readOwnZnode).code).toBe(ErrorCode.NOAUTH);
    expect(client.do(addAuth('ann:secret')).code).toBe(ErrorCode.NOTREADONLY);
    const ids = [client.add(addAuth('ann:secret'), { sequence: 0 }), client.add(readOwnZnode), client.add({ type: 'whoAmI' })];
    client.flush();
    testCluster.clock.run(10);
    expect(client.answers.slice(-3)).toMatchObject([
      { id: ids[0], code: 0, result: { type: 'addAuth' } },
      { id: ids[1], code: 0 },
      { id: ids[2], code: 0, result: { identities: [{ scheme: 'digest', id: 'ann' }] } },
    ]);
    // The identity applies only to this connection.
    const other = new TestClient(testCluster).open(host, 10_000, true);
    testCluster.clock.until(() => other.readOnly, 2000);
    expect(other.do(readOwnZnode).code).toBe(ErrorCode.NOAUTH);
    for (let n = 0; n < 63; n += 1) expect(other.do(addAuth(`user-${n}:x`), { sequence: 0 }).code).toBe(0);
    expect(other.do(addAuth('user-64:x'), { sequence: 0 }).code).toBe(0);
    expect(other.do(addAuth('user-65:x'), { sequence: 0 }).code).toBe(ErrorCode.BADARGUMENTS);
    expect(other.do(addAuth('no user'), { sequence: 0 }).code).toBe(ErrorCode.AUTHFAILED);
    expect(other.ended?.code).toBe(ErrorCode.AUTHFAILED);
  });

  test('denies an operation to a session that lacks the required identity', () => {
    const testCluster = TestCluster.started();
    const client = new TestClient(testCluster).open(1);
    expect(client.do(addAuth('ann:secret')).code).toBe(0);
    expect(client.do(create('/mine')).code).toBe(0);
    const acl = { type: 'setAcl', path: '/mine', acl: [{ rights: 31, identity: { scheme: 'auth', id: '' } }], aversion: null } as const;
    expect(client.do(acl).code).toBe(0);
    const otherClient = new TestClient(testCluster).open(2);
    testCluster.untilConverged();
    expect(otherClient.do({ type: 'getData', path: '/mine', watch: false }).code).toBe(ErrorCode.NOAUTH);
    expect(otherClient.do(secret('/mine', ann)).code).toBe(ErrorCode.NOAUTH);
    expect(client.do({ type: 'getData', path: '/mine', watch: false }).code).toBe(0);
    expect(otherClient.do(addAuth('ann:secret')).code).toBe(0);
    expect(otherClient.do({ type: 'getData', path: '/mine', watch: false }).code).toBe(0);
  });

  test('a session loses superuser status when it attaches to a replica with a different superuser', () => {
    const superuserDigest = 'super:D/InIHSb7yEEbrWz8b9l71RjZJU=';
    const testCluster = TestCluster.started(3, { superuserDigest });
    const client = new TestClient(testCluster).open(1);
    expect(client.do(addAuth('super:test')).code).toBe(0);
    expect(client.do(create('/mine')).code).toBe(0);
    expect(client.do(secret('/mine', ann)).code).toBe(0);
    expect(client.do({ type: 'getData', path: '/mine', watch: false }).code).toBe(0);
    const attachTo = (id: number, set: string): void => {
      testCluster.replica(id).crash();
      testCluster.replica(id).overrides = { superuserDigest: set };
      testCluster.replica(id).start();
      testCluster.untilReady();
      const { generation } = client;
      client.disconnect();
      client.attach(id);
      testCluster.clock.until(() => client.generation === generation + 1);
    };
    attachTo(2, '');
    expect(client.do({ type: 'getData', path: '/mine', watch: false }).code).toBe(ErrorCode.NOAUTH);
    attachTo(3, superuserDigest);
    expect(client.do({ type: 'getData', path: '/mine', watch: false }).code).toBe(0);
    testCluster.untilConverged();
    testCluster.assertHealthy();
  });

  test.each([
    ['another scheme', addAuth('ann:secret', 'sasl')],
    ['no user', addAuth('secret')],
  ])('a rejected credential (%s) is answered in order and ends the stream, but not the session', (_name, refused) => {
    const testCluster = TestCluster.started();
    const client = new TestClient(testCluster).open(1);
    const before = client.add(create('/a'));
    const bad = client.add(refused);
    client.flush();
    testCluster.clock.until(() => client.ended !== null);
    expect(client.ended?.code).toBe(ErrorCode.AUTHFAILED);
    expect([before, bad].map((id) => client.answers.find((response) => response.id === id)?.code)).toEqual([0, ErrorCode.AUTHFAILED]);
    client.attach(2);
    testCluster.clock.until(() => client.generation === 2);
    expect(client.lastSequence).toBe(2);
  });
});

test.each([true, false])(
  'SESSIONMOVED is caused by another live connection, not by an abandoned attach (replica knows it was abandoned: %s)',
  (isKnown) => {
    const testCluster = TestCluster.started();
    const leader = testCluster.leader?.id ?? 0;
    const [slow, other] = [1, 2, 3].filter((id) => id !== leader) as [number, number];
    const client = new TestClient(testCluster).open(other);
    client.do(create('/a'));
    const same = { sessionId: client.sessionId, secret: client.secret, lastZxid: client.lastZxid };
    client.disconnect();
    // The attach on the slow replica is delayed, so the client moves on to the next replica.
    testCluster.hold('append', slow);
    const abandoned = Object.assign(new TestClient(testCluster), same).attach(slow);
    testCluster.clock.run(50);
    if (isKnown) abandoned.disconnect();
    const live = Object.assign(new TestClient(testCluster), same, { nextSequence: 2 }).attach(other);
    testCluster.clock.until(() => live.received.includes('started'));
    testCluster.release();
    testCluster.clock.run(1_000);
    expect(live.ended).toBeNull();
    expect(live.do(create('/b')).code).toBe(0);
    if (!isKnown) expect(abandoned.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
    // In contrast, a new attach that is not abandoned does take over the session.
    const newOwner = Object.assign(new TestClient(testCluster), same, { lastZxid: live.lastZxid }).attach(slow);
    testCluster.clock.until(() => newOwner.received.includes('started') && live.ended !== null);
    expect(live.ended?.code).toBe(ErrorCode.SESSIONMOVED);
  },
);
