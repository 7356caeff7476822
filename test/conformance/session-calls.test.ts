import type { WatchCall } from '@grove/engine';
import { decodeWatchResponse, encodeOperation } from '@grove/wire';
import { create } from './cases';
import { nameOf, type Code } from './codes';
import { ConformanceHarness, type Session } from './harness';

/** Tests the errors of the session lifecycle calls, `Watch`, and the first frame of a stream. */
type ResponseCode = Code | number;
const NO_CURSOR_OF_OURS = Uint8Array.of(9, 9);
/** A zxid that no test cluster reaches. */
const NEVER = 1_000_000_000;

const worlds: ConformanceHarness[] = [];
function newWorld(...args: ConstructorParameters<typeof ConformanceHarness>): ConformanceHarness {
  const world = new ConformanceHarness(...args);
  worlds.push(world);
  return world;
}
afterAll(() => {
  for (const { cluster } of worlds) cluster.assertHealthy();
});

interface Result {
  readonly ok: boolean;
  readonly code?: number;
  readonly retryAfterMs?: number;
}

/** Waits for the response to a session call. */
function responseOf(
  world: ConformanceHarness,
  start: (done: (result: Result) => void) => void,
): { code: ResponseCode; retryAfterMs: number } {
  const received: { result: Result | null } = { result: null };
  start((result) => {
    received.result = result;
  });
  world.cluster.clock.until(() => received.result !== null, 30_000);
  const { ok, code = 0, retryAfterMs = 0 } = received.result ?? NO_RESPONSE;
  return { code: ok ? 'OK' : nameOf(code), retryAfterMs };
}

const NO_RESPONSE: Result = { ok: false };
const credentials = (session: Session) => ({ sessionId: session.id, sessionSecret: session.secret });
const engineOf = (world: ConformanceHarness, replica = 1) => {
  const { engine } = world.cluster.replica(replica);
  if (engine === null) throw new Error(`replica ${replica} is down`);
  return engine;
};
const open = (world: ConformanceHarness, replica = 1) =>
  responseOf(world, (done) => {
    engineOf(world, replica).openSession(10_000, done);
  });
const keepAlive = (world: ConformanceHarness, session: { sessionId: number; sessionSecret: Uint8Array }, replica = 1) =>
  responseOf(world, (done) => {
    engineOf(world, replica).keepAlive(session, done);
  });
const close = (world: ConformanceHarness, session: { sessionId: number; sessionSecret: Uint8Array }, replica = 1) =>
  responseOf(world, (done) => {
    engineOf(world, replica).closeSession(session, done);
  });

/** Opens a Watch stream. Returns `OK`, or the code that closed it. */
function watch(world: ConformanceHarness, call: Partial<WatchCall>, replica = 1): ResponseCode {
  const began: { code: ResponseCode | null } = { code: null };
  engineOf(world, replica).openWatch(
    { path: '/', recursive: true, startCursor: new Uint8Array(0), types: [], minZxid: 0, ...call },
    {
      send: () => {
        began.code ??= 'OK';
      },
      backlogBytes: () => 0,
      end: (ended) => {
        began.code ??= nameOf(ended);
      },
    },
  );
  world.cluster.clock.until(() => began.code !== null, 30_000);
  return began.code ?? 'OK';
}

const calls = [
  ['KeepAlive', keepAlive],
  ['CloseSession', close],
  [
    'Watch',
    (world: ConformanceHarness, session: { sessionId: number; sessionSecret: Uint8Array }) => ({
      code: watch(world, session),
      retryAfterMs: 0,
    }),
  ],
] as const;

describe.each(calls)('%s', (_, call) => {
  const world = newWorld();

  test('succeeds with the correct session secret', () => {
    expect(call(world, credentials(world.session())).code).toBe('OK');
  });

  test('SESSIONEXPIRED: with the secret of another session', () => {
    const session = world.session();
    expect(call(world, { sessionId: session.id, sessionSecret: world.session().secret }).code).toBe('SESSIONEXPIRED');
    expect(call(world, { sessionId: session.id, sessionSecret: new Uint8Array(0) }).code).toBe('SESSIONEXPIRED');
    expect(session.ended).toBeNull();
  });

  test('SESSIONEXPIRED: for a closed, expired or unknown session', () => {
    const closed = world.session();
    world.closeSession(closed);
    expect(call(world, credentials(closed)).code).toBe('SESSIONEXPIRED');
    const silent = world.session(undefined, 1, 4_000);
    silent.disconnect();
    world.cluster.clock.run(10_000);
    expect(call(world, credentials(silent)).code).toBe('SESSIONEXPIRED');
    expect(call(world, { sessionId: NEVER, sessionSecret: closed.secret }).code).toBe('SESSIONEXPIRED');
  });
});

describe('THROTTLEDOP: the cluster is at its session limit', () => {
  const world = newWorld(1, { maxSessions: 2 });

  test('rejects OpenSession and stream opens with a retry delay until a session closes', () => {
    const first = world.session();
    world.session();
    const refused = open(world);
    expect(refused.code).toBe('THROTTLEDOP');
    expect(refused.retryAfterMs).toBeGreaterThan(0);
    expect(world.session().ended).toBe('THROTTLEDOP');
    world.closeSession(first);
    expect(open(world).code).toBe('OK');
  });
});

describe('the first frame of a stream', () => {
  const world = newWorld();

  test('BADARGUMENTS: attaching with a future zxid, which leaves the session alive', () => {
    const session = world.session();
    session.disconnect();
    session.attach(1, NEVER);
    expect(session.ended).toBe('BADARGUMENTS');
    session.attach();
    expect(session.ended).toBeNull();
  });

  test('BADARGUMENTS takes precedence over SESSIONEXPIRED', () => {
    const session = world.session();
    session.disconnect();
    session.secret = new Uint8Array(16);
    session.attach(1, NEVER);
    expect(session.ended).toBe('BADARGUMENTS');
    session.attach(1, 0);
    expect(session.ended).toBe('SESSIONEXPIRED');
  });
});

describe('Watch', () => {
  const world = newWorld();
  const writer = world.session();

  test.each<[string, Code, Partial<WatchCall>]>([
    ['a path that is none', 'BADARGUMENTS', { path: 'x' }],
    ['a cursor that is none', 'BADARGUMENTS', { startCursor: NO_CURSOR_OF_OURS }],
    ['a zxid that the cluster has not reached', 'BADARGUMENTS', { minZxid: NEVER }],
    ['a credential that proves nothing', 'AUTHFAILED', { credentials: [{ scheme: 'sasl', credential: new Uint8Array(0) }] }],
    ['a znode that is not there', 'OK', { path: '/none/x' }],
  ])('%s: %s', (_, code, call) => {
    expect(watch(world, call)).toBe(code);
  });

  test('errors take precedence in the order BADARGUMENTS, SESSIONEXPIRED, AUTHFAILED', () => {
    const wrong = { sessionId: writer.id, credentials: [{ scheme: 'sasl', credential: new Uint8Array(0) }] };
    expect(watch(world, { ...wrong, path: 'x' })).toBe('BADARGUMENTS');
    expect(watch(world, wrong)).toBe('SESSIONEXPIRED');
    expect(watch(world, { ...wrong, sessionSecret: writer.secret })).toBe('AUTHFAILED');
  });

  test('delivers only the requested event types', () => {
    const received: string[] = [];
    engineOf(world).openWatch(
      { path: '/', recursive: true, startCursor: new Uint8Array(0), types: [2], minZxid: 0 },
      {
        send: (bytes) => received.push(...(decodeWatchResponse(bytes)?.events ?? []).map(({ type, path }) => `${type} ${path}`)),
        backlogBytes: () => 0,
        end: () => undefined,
      },
    );
    for (const operation of [create('/typed'), { type: 'delete', path: '/typed', version: null }] as const) {
      expect(writer.do(encodeOperation(operation)).code).toBe('OK');
    }
    world.cluster.clock.run(100);
    expect(received).toEqual(['deleted /typed']);
  });
});

describe('a leaderless or stopping replica', () => {
  const world = newWorld(3);
  const session = world.session(undefined, 3, 40_000);

  test('OUTCOMEUNKNOWN: OpenSession and CloseSession may still be applied', () => {
    for (const call of [() => open(world, 3), () => close(world, credentials(session), 3)]) {
      for (const other of [1, 2]) world.cluster.partition(3, other);
      expect(call().code).toBe('OUTCOMEUNKNOWN');
      expect(call().code).toBe('CONNECTIONLOSS');
      world.cluster.heal();
      world.cluster.untilReady();
    }
  });

  test('all calls fail with CONNECTIONLOSS on a replica that is shutting down', () => {
    const watching = { code: null as ResponseCode | null };
    engineOf(world, 2).openWatch(
      { path: '/', recursive: true, startCursor: new Uint8Array(0), types: [], minZxid: 0 },
      {
        send: () => undefined,
        backlogBytes: () => 0,
        end: (code) => {
          watching.code = nameOf(code);
        },
      },
    );
    engineOf(world, 2).stop(() => undefined);
    world.cluster.clock.until(() => watching.code !== null, 30_000);
    expect(watching.code).toBe('CONNECTIONLOSS');
    expect(open(world, 2).code).toBe('CONNECTIONLOSS');
    expect(keepAlive(world, credentials(session), 2).code).toBe('CONNECTIONLOSS');
    expect(close(world, credentials(session), 2).code).toBe('CONNECTIONLOSS');
    expect(watch(world, {}, 2)).toBe('CONNECTIONLOSS');
  });
});
