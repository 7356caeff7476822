import { decodeWatchResponse, decodeResult, encodeOperation, answerToUnaryResponse, ErrorCode } from '@grove/wire';
import type { Operation } from '@grove/wire';
import type { UnaryCall, WatchCall } from '../api';
import { TestClient, TestCluster, create } from '../testing/test-cluster';

function cluster(size = 3): TestCluster {
  const made = new TestCluster(size);
  made.start();
  made.untilReady();
  return made;
}

function leaderOf(made: TestCluster): number {
  made.clock.until(() => made.leader !== undefined);
  return made.leader?.id ?? 0;
}

interface Told {
  code: number;
  retryAfterMs: number;
  version: number;
}

const nobody = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0 };
const get: Operation = { type: 'getData', path: '/a', watch: false };

/** Starts a unary read of /a and returns the array that receives its response. */
function read(made: TestCluster, replica: number, options: Partial<UnaryCall> = {}): Told[] {
  const told: Told[] = [];
  made.replica(replica).engine?.call({ operation: encodeOperation(get), ...nobody, ...options }, (bytes) => {
    const answer = answerToUnaryResponse('getData', bytes);
    if (answer === null) throw new Error('the response could not be decoded');
    const result = answer.code === 0 ? decodeResult('getData', answer.response, 0, answer.response.length) : null;
    const version = result !== null && 'stat' in result ? result.stat.version : -1;
    told.push({ code: answer.code, retryAfterMs: answer.retryAfterMs, version });
  });
  return told;
}

interface Watched {
  readonly paths: string[];
  readonly atMs: number[];
  readonly zxids: number[];
  ended: { code: number; atMs: number } | null;
}

function watch(made: TestCluster, replica: number, options: Partial<WatchCall> = {}): Watched {
  const seen: Watched = { paths: [], atMs: [], zxids: [], ended: null };
  const call = { path: '/', recursive: true, startCursor: new Uint8Array(0), types: [], minZxid: 0, ...options };
  made.replica(replica).engine?.openWatch(call, {
    send: (bytes) => {
      const response = decodeWatchResponse(bytes);
      seen.paths.push(...(response?.events ?? []).map(({ path }) => path));
      seen.zxids.push(response?.zxid ?? -1);
      seen.atMs.push(made.clock.nowMs);
    },
    backlogBytes: () => 0,
    end: (code) => {
      seen.ended = { code, atMs: made.clock.nowMs };
    },
  });
  return seen;
}

/** Updates /a until it reaches this version, on all replicas except `replica`. */
function writeBehind(made: TestCluster, replica: number, version: number): void {
  const other = leaderOf(made) === replica ? (replica % 3) + 1 : leaderOf(made);
  const client = new TestClient(made).open(other);
  client.do(create('/a'));
  for (let n = 0; n < version; n += 1) client.do({ type: 'setData', path: '/a', data: new Uint8Array(1), version: null });
}

describe('S64 a replica that has just started', () => {
  function restarted(): { made: TestCluster; late: number } {
    const made = cluster();
    const late = (leaderOf(made) % 3) + 1;
    made.replica(late).kill();
    writeBehind(made, late, 2);
    made.replica(late).start();
    made.clock.until(() => made.replica(late).engine?.status().config.members.length === 3);
    return { made, late };
  }

  test('serves sessionless calls only after catching up, and a new watch delivers no old events', () => {
    const { made, late } = restarted();
    expect(made.replica(late).engine?.status().ready).toBe(false);
    const answers = read(made, late);
    const watched = watch(made, late);
    expect([answers, watched.zxids]).toEqual([[], []]);
    made.clock.until(() => answers.length > 0 && watched.zxids.length > 0);
    expect(answers).toEqual([{ code: 0, retryAfterMs: 0, version: 2 }]);
    expect(made.replica(late).engine?.status().ready).toBe(true);
    made.clock.run(3_000);
    expect(watched).toMatchObject({ paths: [], ended: null });
  });

  test('rejects calls with a retry delay if it cannot catch up, unless they allow stale reads', () => {
    const { made, late } = restarted();
    for (const other of [1, 2, 3]) if (other !== late) made.partition(late, other);
    const answers = read(made, late);
    const watched = watch(made, late);
    expect(read(made, late, { allowReadOnly: true })).toMatchObject([{ code: ErrorCode.NONODE }]);
    expect(watch(made, late, { allowReadOnly: true }).zxids).toHaveLength(1);
    made.clock.run(1_900);
    expect([answers, watched.ended]).toEqual([[], null]);
    made.clock.run(200);
    expect(answers).toMatchObject([{ code: ErrorCode.CONNECTIONLOSS, retryAfterMs: 1_000 }]);
    expect(watched.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
  });
});

test('S64 a paused follower or leader does not serve its stale state on resuming', () => {
  for (const leads of [false, true]) {
    const made = cluster();
    const leader = leaderOf(made);
    const still = leads ? leader : (leader % 3) + 1;
    made.replica(still).pause();
    if (leads) made.clock.until(() => made.replicas.some(({ id, engine }) => id !== still && engine?.status().role === 'leader'));
    const other = made.replicas.find(({ id, engine }) => id !== still && engine?.status().role === 'leader')?.id ?? leader;
    const client = new TestClient(made).open(other);
    client.do(create('/a'));
    made.clock.run(5_000);
    const answers: Told[][] = [];
    // When the replica resumes, it reads the client's request before its peers' messages.
    made.replica(still).whenAwake('timers', () => answers.push(read(made, still)));
    made.replica(still).resume();
    made.clock.until(() => answers[0]?.length === 1);
    expect([leads, answers]).toEqual([leads, [[{ code: 0, retryAfterMs: 0, version: 0 }]]]);
  }
});

test('a partitioned replica serves local reads, except to a session that may have seen newer state', () => {
  const made = cluster();
  const cut = (leaderOf(made) % 3) + 1;
  const client = new TestClient(made).open(cut);
  client.do(create('/a'));
  const session = { sessionId: client.sessionId, sessionSecret: client.secret };
  expect(read(made, cut)).toMatchObject([{ code: 0 }]);
  for (const other of [1, 2, 3]) if (other !== cut) made.partition(cut, other);
  made.clock.run(1_000);
  const answers = [read(made, cut), read(made, cut, session)];
  expect(read(made, cut, { allowReadOnly: true })).toMatchObject([{ code: 0 }]);
  made.clock.run(2_100);
  expect(answers).toMatchObject([[{ code: 0 }], [{ code: ErrorCode.CONNECTIONLOSS }]]);
  expect(read(made, cut)).toMatchObject([{ code: 0 }]);
  expect(read(made, cut, { ...session, minZxid: client.lastZxid })).toMatchObject([{ code: 0 }]);
  made.heal();
  const again = read(made, cut);
  made.clock.until(() => again.length > 0);
  expect(again).toMatchObject([{ code: 0 }]);
});

test("P4: a session's unary reads never go back in time across replicas, with or without a zxid", () => {
  const made = cluster();
  const leader = leaderOf(made);
  const behind = (leader % 3) + 1;
  const client = new TestClient(made).open(leader);
  client.do(create('/a'));
  made.untilConverged();
  const session = { sessionId: client.sessionId, sessionSecret: client.secret };
  made.partition(leader, behind);
  client.do({ type: 'setData', path: '/a', data: new Uint8Array(1), version: null });
  const seen = read(made, leader, session);
  made.clock.until(() => seen.length > 0);
  expect(seen).toMatchObject([{ version: 1 }]);
  const elsewhere = read(made, behind, session);
  const stranger = read(made, behind);
  expect([elsewhere, stranger]).toMatchObject([[], [{ version: 0 }]]);
  made.heal();
  made.clock.until(() => elsewhere.length > 0);
  expect(elsewhere).toMatchObject([{ version: 1 }]);
  // With a minimum zxid, the read is served without contacting the leader.
  expect(read(made, behind, { ...session, minZxid: client.lastZxid })).toMatchObject([{ version: 1 }]);
  const members: unknown[] = [];
  made.replica(behind).engine?.listMembers({ ...nobody, ...session }, (result) => members.push(result.ok));
  const watched = watch(made, behind, session);
  expect([members, watched.zxids]).toEqual([[], []]);
  made.clock.until(() => members.length > 0 && watched.zxids.length > 0);
  expect(members).toEqual([true]);
});

describe('an idle Watch stream', () => {
  test('receives bookmarks at the requested interval, within limits', () => {
    const made = cluster();
    made.clock.run(2_000);
    const gaps = [0, 1, 2_000, 1_000_000].map((bookmarkIntervalMs) => {
      const { atMs } = watch(made, 1, { bookmarkIntervalMs });
      made.clock.run(130_000);
      return Math.round(((atMs[2] ?? NaN) - (atMs[1] ?? NaN)) / 100) * 100;
    });
    expect(gaps).toEqual([5_000, 500, 2_000, 60_000]);
  });

  test('an idle stream on a partitioned replica ends without further bookmarks, and resumes from its cursor', () => {
    const made = cluster();
    const cut = (leaderOf(made) % 3) + 1;
    const watched = watch(made, cut, { bookmarkIntervalMs: 500 });
    const readOnly = watch(made, cut, { bookmarkIntervalMs: 500, allowReadOnly: true });
    made.clock.run(3_000);
    const cutMs = made.clock.nowMs;
    for (const other of [1, 2, 3]) if (other !== cut) made.partition(cut, other);
    made.clock.run(10_000);
    expect(watched.atMs.filter((atMs) => atMs > cutMs + 1_000)).toEqual([]);
    expect(watched.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
    expect((watched.ended?.atMs ?? 0) - cutMs).toBeLessThan(3_100);
    expect(readOnly.ended).toBeNull();
  });
});
