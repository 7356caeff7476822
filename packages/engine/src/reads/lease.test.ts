import { ErrorCode, toUnaryResponse, decodeResult, decodeWatchResponse, encodeOperation, type Operation } from '@grove/wire';
import type { UnaryCall, WatchCall } from '../api';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

interface ReadResponse {
  code: number;
  retryAfterMs: number;
  version: number;
}

const sessionless = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0 };
const get: Operation = { type: 'getData', path: '/a', watch: false };

/** Starts a unary read of /a and returns the array that receives its response. */
function read(testCluster: TestCluster, replica: number, options: Partial<UnaryCall> = {}): ReadResponse[] {
  const responses: ReadResponse[] = [];
  testCluster.replica(replica).engine?.call({ operation: encodeOperation(get), ...sessionless, ...options }, (bytes) => {
    const response = toUnaryResponse('getData', bytes);
    if (response === null) throw new Error('the response could not be decoded');
    const result = response.code === 0 ? decodeResult('getData', response.response, 0, response.response.length) : null;
    const version = result !== null && 'stat' in result ? result.stat.version : -1;
    responses.push({ code: response.code, retryAfterMs: response.retryAfterMs, version });
  });
  return responses;
}

interface Watched {
  readonly paths: string[];
  readonly atMs: number[];
  readonly zxids: number[];
  ended: { code: number; atMs: number } | null;
}

function watch(testCluster: TestCluster, replica: number, options: Partial<WatchCall> = {}): Watched {
  const seen: Watched = { paths: [], atMs: [], zxids: [], ended: null };
  const call = { path: '/', recursive: true, startCursor: new Uint8Array(0), types: [], minZxid: 0, ...options };
  testCluster.replica(replica).engine?.openWatch(call, {
    send: (bytes) => {
      const response = decodeWatchResponse(bytes);
      seen.paths.push(...(response?.events ?? []).map(({ path }) => path));
      seen.zxids.push(response?.zxid ?? -1);
      seen.atMs.push(testCluster.clock.nowMs);
    },
    backlogBytes: () => 0,
    end: (code) => {
      seen.ended = { code, atMs: testCluster.clock.nowMs };
    },
  });
  return seen;
}

/** Updates /a until it reaches this version, on all replicas except `replica`. */
function writeBehind(testCluster: TestCluster, replica: number, version: number): void {
  const other = testCluster.untilLeader() === replica ? (replica % 3) + 1 : testCluster.untilLeader();
  const client = new TestClient(testCluster).open(other);
  client.do(create('/a'));
  for (let n = 0; n < version; n += 1) client.do({ type: 'setData', path: '/a', data: new Uint8Array(1), version: null });
}

describe('S64 a replica that has just started', () => {
  function restarted(): { testCluster: TestCluster; late: number } {
    const testCluster = TestCluster.started();
    const late = (testCluster.untilLeader() % 3) + 1;
    // An idle replica records its commit index, so that it applies the feature level by itself after the restart.
    testCluster.clock.run(3_000);
    testCluster.replica(late).kill();
    writeBehind(testCluster, late, 2);
    testCluster.replica(late).start();
    testCluster.clock.until(() => testCluster.replica(late).engine?.status().clusterId !== undefined);
    return { testCluster, late };
  }

  test('serves sessionless calls only after catching up, and a new watch delivers no old events', () => {
    const { testCluster, late } = restarted();
    expect(testCluster.replica(late).engine?.status().ready).toBe(false);
    const responses = read(testCluster, late);
    const watched = watch(testCluster, late);
    expect([responses, watched.zxids]).toEqual([[], []]);
    testCluster.clock.until(() => responses.length > 0 && watched.zxids.length > 0);
    expect(responses).toEqual([{ code: 0, retryAfterMs: 0, version: 2 }]);
    testCluster.clock.run(100);
    expect(testCluster.replica(late).engine?.status().ready).toBe(true);
    testCluster.clock.run(3_000);
    expect(watched).toMatchObject({ paths: [], ended: null });
  });

  test('rejects calls with a retry delay if it cannot catch up, unless they allow stale reads', () => {
    const { testCluster, late } = restarted();
    for (const other of [1, 2, 3]) if (other !== late) testCluster.partition(late, other);
    const responses = read(testCluster, late);
    const watched = watch(testCluster, late);
    expect(read(testCluster, late, { allowReadOnly: true })).toMatchObject([{ code: ErrorCode.NONODE }]);
    expect(watch(testCluster, late, { allowReadOnly: true }).zxids).toHaveLength(1);
    testCluster.clock.run(1_900);
    expect([responses, watched.ended]).toEqual([[], null]);
    testCluster.clock.run(200);
    expect(responses).toMatchObject([{ code: ErrorCode.CONNECTIONLOSS, retryAfterMs: 1_000 }]);
    expect(watched.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
  });
});

test('S64 a paused follower or leader does not serve its stale state on resuming', () => {
  for (const leads of [false, true]) {
    const testCluster = TestCluster.started();
    const leader = testCluster.untilLeader();
    const still = leads ? leader : (leader % 3) + 1;
    testCluster.replica(still).pause();
    if (leads)
      testCluster.clock.until(() => testCluster.replicas.some(({ id, engine }) => id !== still && engine?.status().role === 'leader'));
    const other = testCluster.replicas.find(({ id, engine }) => id !== still && engine?.status().role === 'leader')?.id ?? leader;
    const client = new TestClient(testCluster).open(other);
    client.do(create('/a'));
    testCluster.clock.run(5_000);
    const responses: ReadResponse[][] = [];
    // When the replica resumes, it reads the client's request before its peers' messages.
    testCluster.replica(still).whenAwake('timers', () => responses.push(read(testCluster, still)));
    testCluster.replica(still).resume();
    testCluster.clock.until(() => responses[0]?.length === 1);
    expect([leads, responses]).toEqual([leads, [[{ code: 0, retryAfterMs: 0, version: 0 }]]]);
  }
});

test('a replica whose peers are down serves only stale reads once its lease has ended', () => {
  const testCluster = TestCluster.started();
  const cut = (testCluster.untilLeader() % 3) + 1;
  const client = new TestClient(testCluster).open(cut);
  client.do(create('/a'));
  const session = { sessionId: client.sessionId, sessionSecret: client.secret };
  expect(read(testCluster, cut)).toMatchObject([{ code: 0 }]);
  const others = testCluster.replicas.filter(({ id }) => id !== cut);
  for (const other of others) other.kill();
  testCluster.clock.run(1_000);
  const responses = [read(testCluster, cut), read(testCluster, cut, session)];
  expect(read(testCluster, cut, { allowReadOnly: true })).toMatchObject([{ code: 0 }]);
  testCluster.clock.run(2_100);
  expect(responses).toMatchObject([[{ code: 0 }], [{ code: ErrorCode.CONNECTIONLOSS }]]);
  expect(read(testCluster, cut)).toMatchObject([{ code: ErrorCode.CONNECTIONLOSS }]);
  expect(read(testCluster, cut, { ...session, minZxid: client.lastZxid })).toMatchObject([{ code: ErrorCode.CONNECTIONLOSS }]);
  expect(read(testCluster, cut, { allowReadOnly: true })).toMatchObject([{ code: 0 }]);
  for (const other of others) other.start();
  testCluster.untilReady();
  const again = read(testCluster, cut);
  testCluster.clock.until(() => again.length > 0);
  expect(again).toMatchObject([{ code: 0 }]);
});

test("P4: a session's unary reads never go back in time across replicas, with or without a zxid", () => {
  const testCluster = TestCluster.started();
  const leader = testCluster.untilLeader();
  const behind = (leader % 3) + 1;
  const client = new TestClient(testCluster).open(leader);
  client.do(create('/a'));
  testCluster.untilConverged();
  const session = { sessionId: client.sessionId, sessionSecret: client.secret };
  testCluster.partition(leader, behind);
  client.do({ type: 'setData', path: '/a', data: new Uint8Array(1), version: null });
  const seen = read(testCluster, leader, session);
  testCluster.clock.until(() => seen.length > 0);
  expect(seen).toMatchObject([{ version: 1 }]);
  const elsewhere = read(testCluster, behind, session);
  const sessionlessRead = read(testCluster, behind);
  expect([elsewhere, sessionlessRead]).toMatchObject([[], [{ version: 0 }]]);
  testCluster.heal();
  testCluster.clock.until(() => elsewhere.length > 0);
  expect(elsewhere).toMatchObject([{ version: 1 }]);
  // With a minimum zxid, the read is served without contacting the leader.
  expect(read(testCluster, behind, { ...session, minZxid: client.lastZxid })).toMatchObject([{ version: 1 }]);
  const members: unknown[] = [];
  testCluster.replica(behind).engine?.listMembers({ ...sessionless, ...session }, (result) => members.push(result.ok));
  const watched = watch(testCluster, behind, session);
  expect([members, watched.zxids]).toEqual([[], []]);
  testCluster.clock.until(() => members.length > 0 && watched.zxids.length > 0);
  expect(members).toEqual([true]);
});

describe('an idle Watch stream', () => {
  test('receives bookmarks at the requested interval, within limits', () => {
    const testCluster = TestCluster.started();
    testCluster.clock.run(2_000);
    const gaps = [0, 1, 2_000, 1_000_000].map((bookmarkIntervalMs) => {
      const { atMs } = watch(testCluster, 1, { bookmarkIntervalMs });
      testCluster.clock.run(130_000);
      return Math.round(((atMs[2] ?? NaN) - (atMs[1] ?? NaN)) / 100) * 100;
    });
    expect(gaps).toEqual([5_000, 500, 2_000, 60_000]);
  });

  test('an idle stream on a partitioned replica ends without further bookmarks, and resumes from its cursor', () => {
    const testCluster = TestCluster.started();
    const cut = (testCluster.untilLeader() % 3) + 1;
    const watched = watch(testCluster, cut, { bookmarkIntervalMs: 500 });
    const readOnly = watch(testCluster, cut, { bookmarkIntervalMs: 500, allowReadOnly: true });
    testCluster.clock.run(3_000);
    const cutMs = testCluster.clock.nowMs;
    for (const other of [1, 2, 3]) if (other !== cut) testCluster.partition(cut, other);
    testCluster.clock.run(10_000);
    expect(watched.atMs.filter((atMs) => atMs > cutMs + 1_200)).toEqual([]);
    expect(watched.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
    expect((watched.ended?.atMs ?? 0) - cutMs).toBeLessThan(3_100);
    expect(readOnly.ended).toBeNull();
  });
});

test('a leader serves local reads with the shortest election timeout', () => {
  const cluster = TestCluster.started(3, { heartbeatIntervalMs: 5, electionTimeoutMsMin: 20, electionTimeoutMsMax: 20 });
  const readiness = Array.from({ length: 20 }, () => {
    cluster.clock.run(7);
    return cluster.replicas.every(({ engine }) => engine?.status().ready);
  });
  expect(readiness).not.toContain(false);
});
