import { encodeOperation, type Operation, type OperationType } from '@grove/wire';
import { create, encoded, remove } from './cases';
import { createFixtureTree } from './fixture-tree';
import { samples, streamOnly, writes } from './samples';
import { ConformanceHarness, type Session } from './harness';

/**
 * Tests errors that depend on the state of the cluster, session or caller, and so apply to every operation. Also checks that each error is
 * not returned where it does not apply.
 */
const operations = Object.entries(samples) as [OperationType, Operation][];
const unaryOperations = operations.filter(([type]) => !streamOnly.includes(type));
const isWrite = (type: OperationType): boolean => writes.includes(type);
const writing = operations.filter(([type]) => isWrite(type));
const reading = unaryOperations.filter(([type]) => !isWrite(type));
const CLOSE = encodeOperation({ type: 'close' });
/** A zxid that no test cluster reaches. */
const NEVER = 1_000_000_000;

const worlds: ConformanceHarness[] = [];
function newWorld(...args: ConstructorParameters<typeof ConformanceHarness>): ConformanceHarness {
  const world = new ConformanceHarness(...args);
  worlds.push(world);
  createFixtureTree(world);
  return world;
}
afterAll(() => {
  for (const { cluster } of worlds) cluster.assertHealthy();
});

describe('SESSIONEXPIRED', () => {
  const world = newWorld();

  test.each(operations)('stream: %s after the session was closed', (_, operation) => {
    const session = world.session();
    world.closeSession(session);
    expect(session.do(encoded(operation, 's'))).toMatchObject({ code: 'SESSIONEXPIRED', ended: true });
  });

  test.each(unaryOperations)('unary: %s with the secret of another session', (_, operation) => {
    const session = world.session();
    expect(world.unary(encoded(operation, 'u'), { session, secret: world.session().secret }).code).toBe('SESSIONEXPIRED');
  });

  test.each(unaryOperations)('unary: %s in an expired session', (_, operation) => {
    const session = world.session(undefined, 1, 4_000);
    session.disconnect();
    world.cluster.clock.run(10_000);
    expect(world.unary(encoded(operation, 'u'), { session }).code).toBe('SESSIONEXPIRED');
  });

  test('stream: attaching with a wrong secret or to a closed session', () => {
    const session = world.session();
    session.disconnect();
    const { secret } = session;
    session.secret = world.session().secret;
    session.attach();
    expect(session.ended).toBe('SESSIONEXPIRED');
    session.secret = secret;
    session.attach();
    expect(session.ended).toBeNull();
    session.do(CLOSE);
    session.attach();
    expect(session.ended).toBe('SESSIONEXPIRED');
  });
});

describe('SESSIONMOVED', () => {
  const world = newWorld(3);

  test.each(operations)('stream: %s on the previous connection of the session', (_, operation) => {
    const session = world.session();
    const old = world.session();
    const taken = { id: session.id, secret: session.secret };
    Object.assign(old, taken);
    old.attach(2);
    // Wait until the session's previous replica has applied the attach entry, which is how it learns that the session has moved.
    world.cluster.untilConverged();
    expect(session.do(encoded(operation, 's'))).toMatchObject({ code: 'SESSIONMOVED', ended: true });
    expect(old.do(encodeOperation({ type: 'sync', path: '/' })).code).toBe('OK');
  });

  test.each(unaryOperations)('unary: %s is unaffected, because unary calls are not bound to a connection', (_, operation) => {
    const session = world.session();
    session.attach(2);
    const { code } = world.unary(encoded(operation, 'u'), { session });
    expect(code).not.toBe('SESSIONMOVED');
  });
});

describe('GAP', () => {
  const world = newWorld();

  test.each(writing)('stream: %s that skips a sequence number has no effect and consumes no number', (_, operation) => {
    const session = world.session();
    expect(session.do(encoded(operation, 's'), { sequence: 2 })).toMatchObject({ code: 'GAP', ended: false });
    expect(session.do(encodeOperation(create('/gap-', { sequential: true })), { sequence: 1 }).code).toBe('OK');
  });

  test.each(writing)('unary: %s is unaffected, because unary calls have no sequence number', (_, operation) => {
    expect(world.unary(encoded(operation, 'u'), { session: world.session() }).code).not.toBe('GAP');
  });
});

describe('exactly once', () => {
  const world = newWorld();

  test('stream: a write resent with the same sequence number returns the original response', () => {
    const session = world.session();
    const operation = encodeOperation(create('/once-', { sequential: true }));
    const first = session.do(operation, { sequence: 1 });
    session.attach();
    expect(session.do(operation, { sequence: 1 })).toEqual(first);
  });

  test('stream: a resent write returns the original failure even if it would now succeed', () => {
    const session = world.session();
    const operation = encodeOperation(remove('/later'));
    const first = session.do(operation, { sequence: 1 });
    expect(first.code).toBe('NONODE');
    world.unary(encodeOperation(create('/later')));
    expect(session.do(operation, { sequence: 1 })).toEqual(first);
  });
});

describe('MARSHALLINGERROR', () => {
  const world = newWorld();
  /** Returns the operation's message, truncated in the middle of a field. */
  const broken = (operation: Operation): Uint8Array => {
    const complete = encodeOperation(operation);
    // A two-byte tag, a one-byte length, and a two-byte message. The message's only field declares a length of nine bytes but has no
    // content.
    return Uint8Array.from([complete[0] ?? 0, complete[1] ?? 0, 2, 0x0a, 9]);
  };

  test.each(operations.filter(([type]) => type !== 'sync'))('stream: truncated %s', (_, operation) => {
    const session = world.session();
    expect(session.do(broken(operation))).toMatchObject({ code: 'MARSHALLINGERROR', ended: false });
  });

  test.each(unaryOperations.filter(([type]) => type !== 'sync'))('unary: truncated %s', (_, operation) => {
    expect(world.unary(broken(operation)).code).toBe('MARSHALLINGERROR');
  });
});

describe('AUTHFAILED', () => {
  const world = newWorld();
  const wrong = { scheme: 'sasl', credential: new Uint8Array(0) };
  const malformed = { scheme: 'digest', credential: new TextEncoder().encode('without a colon') };

  test.each([wrong, malformed])('stream: a failed addAuth closes the connection, and the session can reattach', (credential) => {
    const session = world.session();
    expect(session.do(encodeOperation({ type: 'addAuth', credential }))).toMatchObject({ code: 'AUTHFAILED' });
    expect(session.do(encodeOperation({ type: 'sync', path: '/' }))).toMatchObject({ ended: true });
    session.attach();
    expect(session.ended).toBeNull();
  });

  test.each(unaryOperations)('unary: %s with an invalid credential', (_, operation) => {
    for (const credential of [wrong, malformed]) {
      expect(world.unary(encoded(operation, 'u'), { credentials: [credential] }).code).toBe('AUTHFAILED');
    }
  });
});

describe('UNIMPLEMENTED', () => {
  const world = newWorld();

  test('an operation from a future version', () => {
    const later = Uint8Array.from([0xfa, 0x03, 0x00]);
    expect(world.session().do(later)).toMatchObject({ code: 'UNIMPLEMENTED', ended: false });
    expect(world.unary(later).code).toBe('UNIMPLEMENTED');
  });

  test.each(operations.filter(([type]) => streamOnly.includes(type)))('unary: %s fails because it requires a stream', (_, operation) => {
    expect(world.unary(encodeOperation(operation)).code).toBe('UNIMPLEMENTED');
  });
});

describe('THROTTLEDOP', () => {
  const world = newWorld(1, { maxOutstandingRequests: 2, maxPendingBytes: 5_000, maxWatchesPerSession: 2 });
  const large = encodeOperation(create('/wait-', { sequential: true, data: new Uint8Array(3_000) }));

  test.each(operations)('stream: %s over the outstanding request limit is rejected with a retry delay', (_, operation) => {
    const session = world.session();
    // These two writes stay outstanding until the leader has written them to disk, so the session is at its limit of outstanding requests
    // when the next request arrives.
    const waiting = [0, 1].map(() => session.send(encodeOperation(create('/wait-', { sequential: true }))));
    const refused = session.send(encoded(operation, 's'));
    expect(waiting.map((id) => session.responseTo(id).code)).toEqual(['OK', 'OK']);
    const response = session.responseTo(refused);
    expect(response).toMatchObject({ code: 'THROTTLEDOP', ended: false });
    expect(response.retryAfterMs).toBeGreaterThan(0);
    // A throttled write consumes its sequence number, so the next write succeeds.
    expect(session.do(encodeOperation(create('/after-', { sequential: true }))).code).toBe('OK');
  });

  /**
   * Sends enough unary writes for the replica to reach its limit on the total size of pending requests. Returns a function that waits for
   * those writes and checks that they succeeded.
   */
  function fill(): () => void {
    const done: string[] = [];
    for (let n = 0; n < 2; n += 1) world.startUnary(large, {}, ({ code }) => done.push(String(code)));
    return () => {
      world.cluster.clock.until(() => done.length === 2);
      expect(done).toEqual(['OK', 'OK']);
    };
  }

  test.each(writing)('unary: %s over the pending byte limit has no effect and returns a retry delay', (_, operation) => {
    const settle = fill();
    const response = world.unary(encoded(operation, 'u'));
    expect(response.code).toBe('THROTTLEDOP');
    expect(response.retryAfterMs).toBeGreaterThan(0);
    settle();
    expect(world.unary(encoded(operation, 'u')).code).not.toBe('THROTTLEDOP');
  });

  test.each(reading)('unary: %s is unaffected, because reads do not wait for pending writes', (_, operation) => {
    const settle = fill();
    expect(world.unary(encoded(operation, 'u')).code).not.toBe('THROTTLEDOP');
    settle();
  });

  test('stream: addWatch, setWatches and a read that sets a watch are rejected over the session watch limit', () => {
    const session = world.session();
    const watch = (path: string) => session.do(encodeOperation({ type: 'addWatch', path, mode: 'persistent' }));
    expect([watch('/1').code, watch('/2').code]).toEqual(['OK', 'OK']);
    const refused = [watch('/3'), session.do(encodeOperation({ type: 'getData', path: '/p', watch: true }))];
    for (const response of refused) {
      expect(response.code).toBe('THROTTLEDOP');
      expect(response.retryAfterMs).toBeGreaterThan(0);
    }
    // Setting the same watch again does not count against the limit.
    expect(watch('/1').code).toBe('OK');
    // A setWatches request over the limit ends the stream instead of returning an error, because clients ignore a failed setWatches.
    const none = { dataPaths: [], existsPaths: [], childPaths: [], persistentRecursivePaths: [] };
    const restored = session.do(encodeOperation({ type: 'setWatches', relativeZxid: 0, ...none, persistentPaths: ['/3'] }));
    expect(restored).toMatchObject({ code: 'THROTTLEDOP', ended: true });
  });
});

describe('NOTREADONLY', () => {
  const world = newWorld(3);
  const sessions = new Map(operations.map(([type]) => [type, world.session(undefined, 3)]));
  for (const session of sessions.values()) session.disconnect();
  for (const other of [1, 2]) world.cluster.partition(3, other);
  world.cluster.clock.run(2_000);
  /** Writes and sync require a quorum. */
  const needsQuorum = (type: OperationType): boolean => isWrite(type) || type === 'sync';

  function readOnly(type: OperationType): Session {
    const session = sessions.get(type);
    if (session === undefined) throw new Error(`no session for ${type}`);
    if (!session.readOnly || session.ended !== null) session.attach(3, session.lastZxid, true);
    expect(session).toMatchObject({ readOnly: true, ended: null });
    return session;
  }

  test.each(operations)('stream: %s on a read-only connection is rejected only if it requires a quorum', (type, operation) => {
    const { code, ended } = readOnly(type).do(encoded(operation, 's'));
    expect(ended).toBe(false);
    if (needsQuorum(type)) expect(code).toBe('NOTREADONLY');
    else expect(code).not.toBe('NOTREADONLY');
  });

  test.each(operations.filter(([type]) => !isWrite(type)))(
    'stream: %s is rejected on a read-only connection if it is linearizable or requires a newer zxid',
    (type, operation) => {
      const session = readOnly(type);
      expect(session.do(encoded(operation, 's'), { linearizable: true }).code).toBe('NOTREADONLY');
      expect(session.do(encoded(operation, 's'), { minZxid: NEVER }).code).toBe('NOTREADONLY');
    },
  );

  test('stream: a rejected write can be retried with the same sequence number once there is a leader', () => {
    const session = readOnly('create');
    const write = encodeOperation(create('/not-read-only'));
    expect(session.do(write, { sequence: 1 }).code).toBe('NOTREADONLY');
    world.cluster.heal();
    world.cluster.untilReady();
    session.attach(3);
    expect(session.do(write, { sequence: 1 }).code).toBe('OK');
  });
});

describe('NOAUTH for quota operations', () => {
  const world = newWorld(1);
  const { code } = world.unary(
    encodeOperation({
      type: 'setAcl',
      path: '/zookeeper/quota',
      acl: [{ rights: 31, identity: { scheme: 'x509', id: 'CN=ann' } }],
      aversion: null,
    }),
  );
  const ann = { identities: ['x509:CN=ann'] };
  const quotas: readonly Operation[] = [
    { type: 'setQuota', path: '/full', quota: { countHard: 5, countSoft: -1, bytesHard: -1, bytesSoft: -1 } },
    { type: 'listQuotas', path: '' },
    { type: 'removeQuota', path: '/full' },
  ];

  test.each(quotas.map((operation) => [operation.type, operation] as const))(
    'stream and unary: %s without permission on /zookeeper/quota',
    (_, operation) => {
      expect(code).toBe('OK');
      const bytes = encodeOperation(operation);
      expect(world.session().do(bytes)).toMatchObject({ code: 'NOAUTH', ended: false });
      expect(world.unary(bytes).code).toBe('NOAUTH');
    },
  );

  test.each(quotas.map((operation) => [operation.type, operation] as const))('stream and unary: %s with permission', (_, operation) => {
    const bytes = encodeOperation(operation);
    expect(world.session(ann).do(bytes).code).toBe('OK');
    // A second removeQuota fails with NONODE, because the stream request above has already removed the quota.
    expect(world.unary(bytes, { caller: ann }).code).toBe(operation.type === 'removeQuota' ? 'NONODE' : 'OK');
  });
});

describe('without a leader', () => {
  /** Returns a cluster in which replica 1 is a partitioned follower. */
  function cutOff(): ConformanceHarness {
    const world = newWorld(3);
    const { cluster } = world;
    const leader = cluster.leader?.id ?? 0;
    // Replica 1 must not be the leader.
    if (leader === 1) {
      cluster.replica(1).crash();
      cluster.clock.until(() => cluster.leader !== undefined);
      cluster.replica(1).start();
      cluster.untilReady();
    }
    for (const other of [2, 3]) cluster.partition(1, other);
    return world;
  }

  const world = cutOff();
  /** A cluster whose leader stays in place, but commits nothing. */
  const stalled = newWorld(3);
  for (const replica of stalled.cluster.replicas) replica.stalledUntilMs = NEVER;

  test.each(unaryOperations)('P13 unary: %s at a partitioned replica fails with CONNECTIONLOSS', (_, operation) => {
    world.cluster.clock.run(2_000);
    expect(world.unary(encoded(operation, 'u')).code).toBe('CONNECTIONLOSS');
  });

  test.each(unaryOperations.filter(([type]) => isWrite(type)))(
    'unary: %s fails with OUTCOMEUNKNOWN because it may still be applied',
    (_, operation) => {
      expect(stalled.unary(encoded(operation, 'u')).code).toBe('OUTCOMEUNKNOWN');
    },
  );

  test.each(operations)('stream: %s ends the stream with CONNECTIONLOSS before the session can expire', (type, operation) => {
    const behind = cutOffSession();
    // If a request needs a leader, the replica ends the whole stream, so that the client can try another replica.
    expect(behind.do(encoded(operation, 's'), { linearizable: !isWrite(type) })).toMatchObject({ code: 'CONNECTIONLOSS', ended: true });
  });

  function cutOffSession(): ReturnType<ConformanceHarness['session']> {
    world.cluster.heal();
    world.cluster.untilReady();
    const session = world.session(undefined, 1);
    for (const other of [2, 3]) world.cluster.partition(1, other);
    return session;
  }
});
