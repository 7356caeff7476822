import { encodeOperation, type Acl, type Operation, type OperationType } from '@grove/wire';
import { QUOTA, TOO_LARGE, check, create, encoded, multi, remove, setData } from './cases';
import type { Code } from './codes';
import { createFixtureTree } from './fixture-tree';
import { samples, streamOnly, writes } from './samples';
import { ConformanceHarness, type Session } from './harness';

/** Tests the checks that a replica makes before it accepts a request, and the errors that end a stream. Both apply to every operation. */
const operations = Object.entries(samples) as [OperationType, Operation][];
const unaryOperations = operations.filter(([type]) => !streamOnly.includes(type));
const isWrite = (type: OperationType): boolean => writes.includes(type);
const writing = operations.filter(([type]) => isWrite(type));
const nonWrites = operations.filter(([type]) => !isWrite(type));
/** Builds an addAuth operation, which is available only on the stream and acts on the session itself. */
const addAuth = (credential = 'ann:secret', scheme = 'digest'): Operation => ({
  type: 'addAuth',
  credential: { scheme, credential: new TextEncoder().encode(credential) },
});
const ofSession: readonly (readonly [string, Operation])[] = [
  ['addAuth', addAuth()],
  ['close', { type: 'close' }],
];
const SYNC = encodeOperation({ type: 'sync', path: '/' });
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

describe('BADARGUMENTS: minZxid is ahead of the cluster', () => {
  const world = newWorld();
  const session = world.session();

  test.each(nonWrites)('stream: %s', (_, operation) => {
    expect(session.do(encoded(operation, 's'), { minZxid: NEVER })).toMatchObject({ code: 'BADARGUMENTS', ended: false });
  });

  test.each(unaryOperations.filter(([type]) => !isWrite(type)))('unary: %s', (_, operation) => {
    expect(world.unary(encoded(operation, 'u'), { minZxid: NEVER }).code).toBe('BADARGUMENTS');
    expect(world.unary(encoded(operation, 'u'), { minZxid: NEVER, linearizable: true }).code).toBe('BADARGUMENTS');
  });
});

describe('BADARGUMENTS: unary call options inside a stream write or a sub-operation', () => {
  const world = newWorld();
  const session = world.session();
  /** Appends the `call` field (field 15) with a session ID: 2 bytes for the tag and length, and 2 bytes of content. */
  const withOptions = (operation: Operation): Uint8Array => {
    const bytes = encodeOperation(operation);
    const content = bytes.subarray(3);
    return Uint8Array.from([bytes[0] ?? 0, bytes[1] ?? 0, content.length + 4, ...content, 0x7a, 2, 0x08, 1]);
  };

  test.each(writing.filter(([, operation]) => encodeOperation(operation).length < 120))('stream: %s', (_, operation) => {
    expect(session.do(withOptions(operation))).toMatchObject({ code: 'BADARGUMENTS', ended: false });
  });
});

describe('DATATOOLARGE: a request larger than the maximum frame size', () => {
  const world = newWorld(1, { maxFrameBytes: 4_000 });
  const long = `/${'n'.repeat(4_000)}`;
  const acl: readonly Acl[] = Array.from({ length: 200 }, () => ({ rights: 31, identity: { scheme: 'x509', id: 'CN=someone' } }));
  test.each<[string, Operation]>([
    ['create', create(long)],
    ['delete', remove(long)],
    ['setData', setData(long)],
    ['setAcl', { type: 'setAcl', path: '/leaf', acl, aversion: null }],
    ['setQuota', { type: 'setQuota', path: long, quota: QUOTA }],
    ['removeQuota', { type: 'removeQuota', path: long }],
    ['multi', multi(check(long))],
  ])('%s: a unary call fails with DATATOOLARGE, and a stream is closed', (_, operation) => {
    expect(world.unary(encodeOperation(operation)).code).toBe('DATATOOLARGE');
    expect(world.session().do(encodeOperation(operation))).toMatchObject({ code: 'BADARGUMENTS', ended: true });
  });
});

describe('count limits', () => {
  const world = newWorld();
  const session = world.session();
  const tooMany: readonly Acl[] = Array.from({ length: 1_001 }, () => ({ rights: 31, identity: { scheme: 'world', id: 'anyone' } }));
  test.each<[string, Code, Operation]>([
    ['INVALIDACL before BADARGUMENTS: create with too many entries', 'INVALIDACL', create('x', { acl: tooMany })],
    ['INVALIDACL before BADARGUMENTS: a create of a multi', 'INVALIDACL', multi(check('x'), create('/none/x', { acl: tooMany }))],
    ['INVALIDACL before BADARGUMENTS: setAcl', 'INVALIDACL', { type: 'setAcl', path: 'x', acl: tooMany, aversion: null }],
    [
      'BADARGUMENTS before NONODE: multi of too many parts',
      'BADARGUMENTS',
      multi(...Array.from({ length: 100_001 }, () => check('/none'))),
    ],
    ['BADARGUMENTS: create of more than a hundred parents', 'BADARGUMENTS', create(`/a${'/a'.repeat(101)}`, { parents: true })],
  ])('stream and unary: %s', (_, code, operation) => {
    const bytes = encodeOperation(operation);
    expect(session.do(bytes)).toMatchObject({ code, ended: false });
    expect(world.unary(bytes).code).toBe(code);
  });
});

describe('order of admission checks', () => {
  const world = newWorld(1, { maxOutstandingRequests: 2, maxPendingBytes: 5_000 });
  const credentials = [{ scheme: 'sasl', credential: new Uint8Array(0) }];
  const requestId = new Uint8Array(15);
  const large = encodeOperation(create('/wait-', { sequential: true, data: new Uint8Array(3_000) }));
  const tooLarge = encodeOperation(setData('x', null, TOO_LARGE));

  test.each(unaryOperations)(
    'unary: %s: the request ID length is checked first, then the credentials, then the session',
    (_, operation) => {
      const wrong = { session: world.session(), secret: new Uint8Array(16), credentials, requestId };
      const bytes = encoded(operation, 'u');
      expect(world.unary(bytes, wrong).code).toBe('BADARGUMENTS');
      expect(world.unary(bytes, { session: wrong.session, secret: wrong.secret, credentials }).code).toBe('AUTHFAILED');
      expect(world.unary(bytes, { session: wrong.session, secret: wrong.secret }).code).toBe('SESSIONEXPIRED');
    },
  );

  test('unary: errors take precedence in the order SESSIONEXPIRED, THROTTLEDOP, DATATOOLARGE, BADARGUMENTS', () => {
    const session = world.session();
    const done: string[] = [];
    for (let n = 0; n < 2; n += 1) world.startUnary(large, {}, ({ code }) => done.push(String(code)));
    expect(world.unary(tooLarge, { session, secret: new Uint8Array(16) }).code).toBe('SESSIONEXPIRED');
    world.cluster.clock.until(() => done.length === 2);
    for (let n = 0; n < 2; n += 1) world.startUnary(large, {}, ({ code }) => done.push(String(code)));
    expect(world.unary(tooLarge).code).toBe('THROTTLEDOP');
    world.cluster.clock.until(() => done.length === 4);
    expect(world.unary(tooLarge).code).toBe('DATATOOLARGE');
    expect(world.unary(encodeOperation(setData('x'))).code).toBe('BADARGUMENTS');
  });

  test('stream: GAP precedes admission errors and consumes no sequence number', () => {
    const session = world.session();
    expect(session.do(tooLarge, { sequence: 2 }).code).toBe('GAP');
    expect(session.do(tooLarge, { sequence: 1 }).code).toBe('DATATOOLARGE');
    expect(session.do(encodeOperation(create('/door-', { sequential: true })), { sequence: 2 }).code).toBe('OK');
  });

  test('stream: THROTTLEDOP takes precedence over DATATOOLARGE', () => {
    const session = world.session();
    const waiting = [0, 1].map(() => session.send(encodeOperation(create('/wait-', { sequential: true }))));
    const refused = session.send(tooLarge);
    for (const id of waiting) expect(session.responseTo(id).code).toBe('OK');
    expect(session.responseTo(refused).code).toBe('THROTTLEDOP');
  });
});

describe('OUTCOMEUNKNOWN', () => {
  const world = newWorld();

  const forgotten: readonly (readonly [string, Operation])[] = [...writing, ['addAuth', addAuth()]];
  test.each(forgotten)('stream: %s resent after its response was acknowledged and discarded', (_, operation) => {
    const session = world.session();
    const first = session.do(encoded(operation, 's'), { sequence: 1 });
    session.acknowledge(1);
    // The server discards the acknowledged response when it applies the session's next write.
    expect(session.do(encodeOperation(create('/next-', { sequential: true })), { sequence: 2 }).code).toBe('OK');
    const again = session.do(encoded(operation, 's'), { sequence: 1 });
    expect(again).toMatchObject({ code: 'OUTCOMEUNKNOWN', ended: false });
    expect(again.zxid).toBeGreaterThan(first.zxid);
  });
});

describe('CONNECTIONLOSS', () => {
  const world = newWorld();
  const session = world.session();
  world.cluster.replica(1).engine?.stop(() => undefined);

  test.each(unaryOperations)('unary: %s on a replica that is shutting down', (_, operation) => {
    expect(world.unary(encoded(operation, 'u')).code).toBe('CONNECTIONLOSS');
  });

  test.each(operations)('stream: %s on a replica that is shutting down', (_, operation) => {
    expect(session.do(encoded(operation, 's'))).toMatchObject({ code: 'CONNECTIONLOSS', ended: true });
  });
});

describe('session operations: addAuth and close', () => {
  const world = newWorld(3, { maxOutstandingRequests: 2 });

  test.each(ofSession)('stream: %s: OK', (type, operation) => {
    const session = world.session();
    expect(session.do(encodeOperation(operation)).code).toBe('OK');
    expect(session.do(SYNC).ended).toBe(type === 'close');
    if (type === 'close') expect(session.ended).toBe('OK');
  });

  test.each(ofSession)('stream: %s: GAP, with no effect', (_, operation) => {
    const session = world.session();
    expect(session.do(encodeOperation(operation), { sequence: 2 })).toMatchObject({ code: 'GAP', ended: false });
    expect(session.do(encodeOperation({ type: 'whoAmI' })).result).toMatchObject({ identities: [] });
  });

  test('stream: after a rejected close, closing the session by a unary call still ends the stream', () => {
    const session = world.session();
    expect(session.do(encodeOperation({ type: 'close' }), { sequence: 2 }).code).toBe('GAP');
    world.closeSession(session);
    expect(session.do(SYNC)).toMatchObject({ code: 'SESSIONEXPIRED', ended: true });
  });

  test.each(ofSession)('stream: %s: THROTTLEDOP with a retry delay', (_, operation) => {
    const session = world.session();
    const waiting = [0, 1].map(() => session.send(encodeOperation(create('/wait-', { sequential: true }))));
    const refused = session.send(encodeOperation(operation));
    for (const id of waiting) expect(session.responseTo(id).code).toBe('OK');
    const response = session.responseTo(refused);
    expect(response).toMatchObject({ code: 'THROTTLEDOP', ended: false });
    expect(response.retryAfterMs).toBeGreaterThan(0);
    expect(session.do(SYNC).code).toBe('OK');
  });

  test.each(ofSession)('stream: %s: SESSIONEXPIRED if the session was closed', (_, operation) => {
    const session = world.session();
    world.closeSession(session);
    expect(session.do(encodeOperation(operation))).toMatchObject({ code: 'SESSIONEXPIRED', ended: true });
  });

  test.each(ofSession)('stream: %s: SESSIONMOVED on the previous connection', (_, operation) => {
    const session = world.session();
    const other: Session = world.session();
    Object.assign(other, { id: session.id, secret: session.secret });
    other.attach(2);
    expect(session.do(encodeOperation(operation))).toMatchObject({ code: 'SESSIONMOVED', ended: true });
    expect(other.do(SYNC).code).toBe('OK');
  });

  test('stream: addAuth: MARSHALLINGERROR', () => {
    const complete = encodeOperation(addAuth());
    const broken = Uint8Array.from([complete[0] ?? 0, complete[1] ?? 0, 2, 0x0a, 9]);
    expect(world.session().do(broken)).toMatchObject({ code: 'MARSHALLINGERROR', ended: false });
  });

  test('stream: addAuth: BADARGUMENTS if the session is at its identity limit', () => {
    const session = world.session();
    let added = 0;
    let last = session.do(encodeOperation(addAuth(`user${added}:x`)));
    for (; last.code === 'OK' && added < 1_000; added += 1) last = session.do(encodeOperation(addAuth(`user${added + 1}:x`)));
    expect(last).toMatchObject({ code: 'BADARGUMENTS', ended: false });
    const { result } = session.do(encodeOperation({ type: 'whoAmI' }));
    expect(result?.type === 'whoAmI' && result.identities.length).toBe(added);
  });

  test('stream: a close that loses a race with another close returns SESSIONEXPIRED and ends the stream', () => {
    const session = world.session();
    const { engine } = world.cluster.replica(1);
    engine?.closeSession({ sessionId: session.id, sessionSecret: session.secret }, () => undefined);
    expect(session.do(encodeOperation({ type: 'close' })).code).toBe('SESSIONEXPIRED');
    expect(session.ended).toBe('SESSIONEXPIRED');
  });

  describe('without a quorum', () => {
    const cut = newWorld(3);
    const sessions = ofSession.map(() => [cut.session(undefined, 3), cut.session(undefined, 3)] as const);
    for (const pair of sessions) pair[0].disconnect();
    for (const other of [1, 2]) cut.cluster.partition(3, other);
    const lost = ofSession.map(([, operation], at) => sessions[at]?.[1].do(encodeOperation(operation)));

    test.each(ofSession.map(([type, operation], at) => [type, operation, at] as const))(
      'stream: %s: CONNECTIONLOSS, and NOTREADONLY on a read-only connection',
      (_, operation, at) => {
        expect(lost[at]).toMatchObject({ code: 'CONNECTIONLOSS', ended: true });
        const session = sessions[at]?.[0];
        session?.attach(3, session.lastZxid, true);
        expect(session?.do(encodeOperation(operation))).toMatchObject({ code: 'NOTREADONLY', ended: false });
      },
    );
  });
});
