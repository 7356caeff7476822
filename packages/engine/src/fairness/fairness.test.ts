import { encodeLogin, openerMarkers } from '@grove/tree';
import { ErrorCode, decodeUnaryAnswer, encodeOperation, type Operation } from '@grove/wire';
import type { Caller } from '../api';
import type { EngineOptions } from '../options';
import { TestClient, create } from '../testing/test-client';
import { TestCluster, type TestReplica } from '../testing/test-cluster';
import { identityName } from './identity-name';

const FLOODER: Caller = { identities: ['ip:10.0.0.1'] };
const OTHER: Caller = { identities: ['ip:10.0.0.2'] };
const SET = { type: 'setData', path: '/a', data: new Uint8Array(100), version: null } as const;
const GET = { type: 'getData', path: '/a', watch: false } as const;

const tokens: TestReplica['access'] = {
  verifier: {
    takesTokens: true,
    token: (_token, _address, done) => done({ type: 'valid', verified: { identities: ['jwt:bob'], expiresAtMs: 2e12 } }),
    password: () => undefined,
  },
};

function setUp(overrides: Partial<EngineOptions> = {}, access: TestReplica['access'] = {}) {
  const cluster = new TestCluster(3, overrides);
  for (const replica of cluster.replicas) replica.access = access;
  cluster.start();
  cluster.untilReady();
  const open = (caller: Caller, replica = 1): TestClient => {
    const client = new TestClient(cluster, caller).open(replica, 40_000);
    cluster.clock.until(() => client.sessionId !== 0 || client.ended !== null);
    return client;
  };
  const other = open(OTHER);
  other.do(create('/a'));
  cluster.clock.run(1_100);
  const usageOf = (name: string) => (cluster.replica(1).engine?.diagnosis.traffic(0).identities ?? []).find((usage) => usage.name === name);
  return { cluster, open, other, usageOf };
}

function send(client: TestClient, count: number, operationOf: (n: number) => Operation): void {
  for (let n = 0; n < count; n++) client.add(operationOf(n));
  client.flush();
}

function callMany(cluster: TestCluster, count: number, operation: typeof SET | typeof GET): { code: number; message: string }[] {
  const responses: { code: number; message: string }[] = [];
  const call = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0, caller: FLOODER };
  for (let n = 0; n < count; n++) {
    cluster.replica(1).engine?.call({ ...call, operation: encodeOperation(operation) }, (bytes) => {
      const { code = NaN, message = '' } = decodeUnaryAnswer(operation.type, bytes) ?? {};
      responses.push({ code, message });
    });
  }
  return responses;
}

const alice = encodeLogin({ identities: ['user:alice', 'sasl:alice'], expiresAtMs: 0, userId: '7' });

test.each([
  [[], ''],
  [['ip:10.0.0.1', 'digest:made-up:hash'], 'ip:10.0.0.1'],
  [['ip:10.0.0.1', 'x509:CN=web'], 'x509:CN=web'],
  [['ip:10.0.0.1', 'x509:', 'spiffe://mesh/web'], 'spiffe://mesh/web'],
  [['ip:10.0.0.1', 'x509:CN=web', alice], 'user:alice'],
  [['ip:10.0.0.1', ...openerMarkers([alice])], 'user:alice'],
  [['ip:10.0.0.1', alice, 'super:'], 'super:'],
])('the identities %j are charged to "%s"', (identities, name) => {
  expect(identityName(identities)).toBe(name);
});

describe('fair scheduling', () => {
  test('a write waits for at most one window of a flood, however many sessions the flood uses', () => {
    const { cluster, open, other } = setUp({ identityWindow: 100 });
    const flooders = Array.from({ length: 10 }, () => open(FLOODER));
    const before = other.do(GET).zxid;
    for (const flooder of flooders) send(flooder, 1_000, () => SET);
    expect(other.do(SET).zxid - before).toBe(101);
    cluster.clock.until(() => flooders.some(({ answers }) => answers.length === 1_000));
    // The flood's own sessions take turns.
    expect(Math.min(...flooders.map(({ answers }) => answers.length))).toBeGreaterThan(700);
    cluster.clock.until(() => flooders.every(({ answers }) => answers.length === 1_000));
    expect(flooders.flatMap(({ answers }) => answers).filter(({ code }) => code !== 0)).toEqual([]);
  });

  test.each([
    ['shrinks to an eighth after a few writes by another identity', 1, 0, 10],
    ['is restored a second after those writes', 1, 1_100, 80],
    ['does not shrink for another heavy writer', 500, 0, 80],
  ])('the write window %s', (_, otherWrites, pauseMs, window) => {
    const { cluster, open, other } = setUp({ identityWindow: 80 });
    const flooder = open(FLOODER);
    send(other, otherWrites, () => SET);
    other.do(GET);
    cluster.clock.run(pauseMs);
    const before = other.do(GET).zxid;
    send(flooder, 1_000, () => SET);
    expect(other.do(SET).zxid - before).toBe(window + 1);
    cluster.clock.until(() => flooder.answers.length === 1_000);
  });

  test('a flood of unary writes shares the window, and completes', () => {
    const { cluster, other } = setUp({ identityWindow: 100 });
    const before = other.do(GET).zxid;
    const answers = callMany(cluster, 1_000, SET);
    expect(other.do(SET).zxid - before).toBe(101);
    cluster.clock.until(() => answers.length === 1_000);
    expect(new Set(answers.map(({ code }) => code))).toEqual(new Set([0]));
  });

  test('a read is answered after at most one window of a flood of reads', () => {
    const { open, other, usageOf } = setUp({ identityWindow: 100 });
    const flooder = open(FLOODER);
    send(flooder, 9_000, () => GET);
    other.do(GET);
    expect(flooder.answers.length).toBe(200);
    expect(usageOf('ip:10.0.0.1')).toEqual({ name: 'ip:10.0.0.1', sessions: 1, delayed: 8_900, rejected: 0 });
  });

  test('delayed requests keep their order (P2)', () => {
    const { cluster, open } = setUp({ identityWindow: 3 });
    const client = open(FLOODER);
    send(client, 400, (n) => (n % 2 === 0 ? SET : GET));
    cluster.clock.until(() => client.answers.length === 400);
    const versions = client.answers.map(({ result }) => (result !== null && 'stat' in result ? result.stat?.version : NaN));
    expect(versions).toEqual(client.answers.map((_, n) => 1 + (n >> 1)));
  });

  test('a session that disconnects returns its part of the window and its memory', () => {
    const { cluster, open } = setUp({ identityWindow: 10 });
    const [first, second] = [open(FLOODER), open(FLOODER)];
    const memory = (): number | undefined => cluster.replica(1).engine?.status().memoryBytes;
    second.do(SET);
    const before = memory() ?? 0;
    send(first, 5_000, () => SET);
    const id = second.add(SET);
    second.flush();
    expect(memory()).toBeGreaterThan(before + 500_000);
    first.disconnect();
    expect(second.responseTo(id).code).toBe(0);
    expect(memory()).toBeLessThan(before + 100_000);
  });

  test('requests beyond the outstanding limit are rejected in order, and consume their sequence numbers', () => {
    const { cluster, open } = setUp({ identityWindow: 10, maxOutstandingRequests: 100 });
    const client = open(FLOODER);
    send(client, 150, () => SET);
    cluster.clock.until(() => client.answers.length === 150);
    expect(client.answers.map(({ code }) => code)).toEqual(client.answers.map((_, n) => (n < 100 ? 0 : ErrorCode.THROTTLEDOP)));
    expect(client.do(SET).code).toBe(0);
  });
});

describe('the rate limit', () => {
  test("delays an identity's requests, but neither its pings nor other identities", () => {
    const { cluster, open, other } = setUp({ identityRateMax: 100 });
    const flooder = open(FLOODER);
    cluster.clock.run(1_000);
    send(flooder, 5_000, () => GET);
    cluster.clock.run(3_000);
    expect(Math.abs(flooder.answers.length - 400)).toBeLessThanOrEqual(1);
    const nowMs = cluster.clock.nowMs;
    flooder.ping();
    other.do(GET);
    expect([flooder.pongZxid > 0, cluster.clock.nowMs - nowMs]).toEqual([true, 0]);
  });

  test('lets one second of unary calls wait, and rejects the rest with the cause', () => {
    const { cluster, usageOf } = setUp({ identityRateMax: 100 });
    const responses = callMany(cluster, 250, GET);
    cluster.clock.run(1_100);
    expect(responses.filter(({ code }) => code === 0)).toHaveLength(200);
    expect(responses.find(({ code }) => code !== 0)).toEqual({
      code: ErrorCode.THROTTLEDOP,
      message: expect.stringContaining('ip:10.0.0.1 has exceeded its limit of 100 requests per second') as string,
    });
    expect(usageOf('ip:10.0.0.1')).toMatchObject({ delayed: 100, rejected: 50 });
  });

  test.each([
    ['keeps the session of a ZooKeeper client alive while it receives responses', { protocol: 'zookeeper' } as const, 600],
    ['does not keep the session of a silent gRPC client alive', {}, 409],
  ])('%s', (_, protocol, answered) => {
    const { cluster, open } = setUp({ identityRateMax: 10 });
    const client = open({ ...FLOODER, ...protocol });
    send(client, 600, () => GET);
    cluster.clock.run(61_000);
    expect(Math.abs(client.answers.length - answered)).toBeLessThan(5);
  });

  test.each(['Watch streams', 'history queries'])('applies to new %s', (kind) => {
    const { cluster, usageOf } = setUp({ identityRateMax: 5 });
    const { engine } = cluster.replica(1);
    const codes: number[] = [];
    const call = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0, caller: FLOODER };
    const watch = { ...call, path: '/a', recursive: false, startCursor: new Uint8Array(0), types: [] };
    const sink = { send: () => undefined, backlogBytes: () => 0, end: (code: number) => void codes.push(code) };
    for (let n = 0; n < 20; n++) {
      if (kind === 'Watch streams') engine?.openWatch(watch, sink);
      else engine?.admitHistoryCall(call, (result) => result.ok || codes.push(result.code));
    }
    expect(codes).toEqual(Array(14).fill(ErrorCode.THROTTLEDOP));
    expect(usageOf('ip:10.0.0.1')).toMatchObject({ rejected: 14 });
  });

  test.each([
    ['a history query', 'x509:CN=ann', true, 15],
    ['a Watch stream', 'x509:CN=ann', true, 15],
    ['a unary call', 'x509:CN=ann', true, 11],
    ['a Watch stream', 'ip:10.0.0.1', false, 14],
  ])('charges %s with a session to %s (right secret: %s)', (kind, identity, hasSecret, rejected) => {
    const { cluster, open, usageOf } = setUp({ identityRateMax: 5 });
    const { engine } = cluster.replica(1);
    const { sessionId, secret } = open({ ...FLOODER, identities: [...FLOODER.identities, 'x509:CN=ann'] });
    const call = { sessionId, sessionSecret: hasSecret ? secret : new Uint8Array(16), linearizable: false, minZxid: 0, caller: FLOODER };
    const watch = { ...call, path: '/a', recursive: false, startCursor: new Uint8Array(0), types: [] };
    for (let n = 0; n < 20; n++) {
      if (kind === 'a history query') engine?.admitHistoryCall(call, () => undefined);
      else if (kind === 'a unary call') engine?.call({ ...call, operation: encodeOperation(GET) }, () => undefined);
      else engine?.openWatch(watch, { send: () => undefined, backlogBytes: () => 0, end: () => undefined });
    }
    expect(usageOf(identity)).toMatchObject({ rejected });
  });

  test('applies to new sessions', () => {
    const { open } = setUp({ identityRateMax: 5 });
    expect(Array.from({ length: 20 }, () => open(FLOODER)).filter(({ ended }) => ended === null)).toHaveLength(6);
  });
});

describe('session limits', () => {
  test('the limit per identity counts all replicas, survives a restart, and frees closed sessions', () => {
    const { cluster, open } = setUp({ identitySessionsMax: 2 });
    const first = open(FLOODER, 2);
    open(FLOODER, 3);
    cluster.replica(1).crash();
    cluster.replica(1).start();
    cluster.untilReady();
    cluster.untilConverged();
    expect(open(FLOODER).ended).toEqual({
      code: ErrorCode.THROTTLEDOP,
      message: expect.stringContaining('its limit of 2 sessions') as string,
    });
    expect(open(OTHER).ended).toBeNull();
    first.do({ type: 'close' });
    cluster.untilConverged();
    expect(open(FLOODER).ended).toBeNull();
  });

  test('a session moves from its address to its user when it logs in, unless the user has reached the limit', () => {
    const { cluster, open } = setUp({ identitySessionsMax: 1 }, tokens);
    const login: Operation = { type: 'addAuth', credential: { scheme: 'bearer', credential: Uint8Array.of(1) } };
    const first = open(FLOODER);
    expect([first.do(login).code, first.do(login).code]).toEqual([0, 0]);
    cluster.untilConverged();
    expect(open(FLOODER, 2).do(login)).toMatchObject({
      code: ErrorCode.THROTTLEDOP,
      message: expect.stringMatching(/^jwt:bob has reached/) as string,
    });
    expect(cluster.replica(2).logLines.join()).toContain('rejected a new session {"identity":"jwt:bob"');
  });

  test('a session loop that exhausts the cluster limit leaves a reserve for other identities', () => {
    const { open } = setUp({ maxSessions: 50 });
    const opened = (caller: Caller): number => Array.from({ length: 60 }, () => open(caller)).filter(({ ended }) => ended === null).length;
    expect([opened(FLOODER), opened(OTHER), opened(FLOODER)]).toEqual([49, 5, 0]);
  });
});

test("one identity's Watch streams leave watch memory for other identities", () => {
  const { cluster } = setUp({ maxWatchBytes: 1024 * 1024 });
  const isAdmitted = (identity: string): boolean => {
    const call = { sessionId: 0, minZxid: 0, path: '/a', recursive: false, startCursor: new Uint8Array(0), types: [] };
    const sink = { send: () => undefined, backlogBytes: () => 0, end: jest.fn() };
    cluster.replica(1).engine?.openWatch({ ...call, caller: { identities: [identity] } }, sink);
    return sink.end.mock.calls.length === 0;
  };
  expect(Array.from({ length: 1_000 }, () => isAdmitted('ip:10.0.0.1')).at(-1)).toBe(false);
  expect(isAdmitted('ip:10.0.0.2')).toBe(true);
});
