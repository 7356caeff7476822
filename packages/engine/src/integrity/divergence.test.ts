import { ErrorCode, SessionRequestBuilder, encodeControl, visitSessionResponse } from '@grove/wire';
import { memberContextOf } from '../testing/engine-context';
import { TestClient, create } from '../testing/test-client';
import { TestCluster, type TestReplica } from '../testing/test-cluster';

/** Enough writes to span the interval at which replicas compare their state checksums. */
const WRITES = 1_200;

const silent = {
  onStarted: () => undefined,
  onAnswer: () => undefined,
  onEvent: () => undefined,
  onPong: () => undefined,
  onBookmark: () => undefined,
};

function write(client: TestClient, path: string): void {
  const ids: number[] = [];
  for (let n = 0; n < WRITES; n += 1) {
    ids.push(client.add(create(path, '', 'persistent', true)));
    if (n % 100 === 99) client.flush();
  }
  for (const id of ids) expect(client.responseTo(id).code).toBe(0);
}

/** Simulates memory corruption by changing a field of the replicated state. */
function corrupt(replica: TestReplica): void {
  (memberContextOf(replica.engine).tree as unknown as { state: { featureLevel: number } }).state.featureLevel += 1;
}

function leaderOf(testCluster: TestCluster): TestReplica {
  const { leader } = testCluster;
  if (leader === undefined) throw new Error('no leader');
  return leader;
}

/** Restarts the replica, as a supervisor would. */
function restartFresh(replica: TestReplica): void {
  replica.crash();
  replica.fatal.length = 0;
  replica.start();
}

test.each([
  ['from its own snapshot and log', { snapshotEveryEntries: 500, logKeepEntries: 100_000 }, true],
  ['from the leader, if its log does not reach back far enough', { snapshotEveryEntries: 300, logKeepEntries: 10 }, false],
  ['from its whole log', {}, true],
])('P11: a diverged follower stops serving, exits and is rebuilt %s', (_, overrides, keepsVote) => {
  const testCluster = TestCluster.started(3, overrides);
  const wrong = testCluster.replicas.find((replica) => replica !== testCluster.leader);
  if (wrong === undefined) throw new Error('no follower');
  const writer = new TestClient(testCluster).opened(leaderOf(testCluster).id);
  write(writer, '/before-');
  const reader = new TestClient(testCluster).opened(wrong.id);
  corrupt(wrong);
  write(writer, '/after-');
  testCluster.clock.until(() => wrong.fatal.length > 0);
  expect(wrong.fatal[0]).toContain('diverged from the majority');
  expect(reader.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
  expect(wrong.engine?.status()).toMatchObject({ ready: false, diverged: true });
  const refused = new TestClient(testCluster).open(wrong.id);
  expect(refused.ended).toMatchObject({ code: ErrorCode.CONNECTIONLOSS, message: 'this replica is rebuilding its state' });
  restartFresh(wrong);
  // The rebuilt replica can vote right after the restart, so it forms a quorum with one other replica.
  if (keepsVote) {
    const third = testCluster.replicas.find((replica) => replica !== testCluster.leader && replica !== wrong);
    third?.crash();
    write(writer, '/two-');
    third?.start();
  }
  testCluster.untilReady();
  testCluster.untilConverged();
  write(writer, '/later-');
  testCluster.clock.run(1_000);
  testCluster.untilConverged();
  testCluster.assertHealthy();
});

test('P11: a replica discards its buffered output when it detects divergence', () => {
  const testCluster = TestCluster.started(3);
  const wrong = testCluster.replicas.find((replica) => replica !== testCluster.leader);
  if (wrong === undefined) throw new Error('no follower');
  const writer = new TestClient(testCluster).open(leaderOf(testCluster).id);
  const reader = new TestClient(testCluster).open(wrong.id);
  testCluster.clock.until(() => writer.sessionId > 0 && reader.sessionId > 0);
  corrupt(wrong);
  const { engine } = wrong;
  const onPeerMessage = engine?.onPeerMessage.bind(engine);
  if (engine === null || onPeerMessage === undefined) throw new Error('no engine');
  let pongZxidBefore = -1;
  // Send a ping just before each peer message, in the same tick, so that its response is still buffered when the divergence is detected.
  engine.onPeerMessage = (from, channel, bytes, incarnation) => {
    if (reader.ended === null) {
      reader.pongZxid = -1;
      // A pong is buffered only if it follows other output.
      reader.add({ type: 'exists', path: '/', watch: false });
      reader.ping();
      pongZxidBefore = reader.pongZxid;
    }
    onPeerMessage(from, channel, bytes, incarnation);
  };
  write(writer, '/after-');
  testCluster.clock.until(() => wrong.fatal.length > 0);
  expect(reader.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
  expect([pongZxidBefore, reader.pongZxid]).toEqual([-1, -1]);
});

test('P11: a diverged replica does not send the buffered output of a stream that has ended', () => {
  const testCluster = TestCluster.started(3);
  const wrong = leaderOf(testCluster);
  const reader = new TestClient(testCluster).opened(wrong.id);
  reader.add({ type: 'exists', path: '/', watch: false });
  reader.flush();
  // The replica no longer hosts this connection, so the divergence does not discard its output.
  reader.disconnect();
  memberContextOf(wrong.engine).divergence.onCorrupted('a flipped bit');
  testCluster.clock.until(() => wrong.fatal.length > 0);
  expect(reader.received).toEqual(['started']);
});

test('P11: a diverged leader transfers leadership before it exits, and is rebuilt', () => {
  const testCluster = TestCluster.started(3);
  const wrong = leaderOf(testCluster);
  const elsewhere = testCluster.replicas.find((replica) => replica !== wrong)?.id ?? 0;
  const writer = new TestClient(testCluster).opened(elsewhere);
  // Open a connection whose session has not started yet.
  const ended: number[] = [];
  const builder = new SessionRequestBuilder();
  const idle = wrong.engine?.openStream({
    send: (frame) => {
      visitSessionResponse(frame, { ...silent, onEnded: (code) => void ended.push(code) });
    },
    backlogBytes: () => 0,
    end: () => undefined,
  });
  corrupt(wrong);
  let sent = false;
  const ids: number[] = [];
  for (let n = 0; n < WRITES; n += 1) ids.push(writer.add(create('/n-', '', 'persistent', true)));
  writer.flush();
  testCluster.clock.until(() => {
    if (!sent && wrong.engine?.status().diverged === true) {
      sent = true;
      builder.open(5_000);
      idle?.receive(builder.take());
    }
    return wrong.fatal.length > 0;
  });
  expect(sent).toBe(true);
  for (const id of ids) expect(writer.responseTo(id).code).toBe(0);
  testCluster.clock.run(500);
  expect(wrong.engine?.status()).toMatchObject({ role: 'follower', ready: false });
  // The connection's session was created in the log, but the connection is ended because another replica must serve the session.
  expect(ended).toEqual([ErrorCode.CONNECTIONLOSS]);
  restartFresh(wrong);
  testCluster.untilReady();
  write(writer, '/m-');
  testCluster.untilConverged();
  testCluster.assertHealthy();
});

test.each([
  ['follower', 'its whole log', {}],
  ['leader', 'its whole log', {}],
  ['follower', 'a confirmed snapshot', { snapshotEveryEntries: 500, logKeepEntries: 0 }],
  ['leader', 'a confirmed snapshot', { snapshotEveryEntries: 500, logKeepEntries: 0 }],
])('P11: a tie between two replicas is reported, and the wrong %s exits after replaying from %s', (role, _, overrides) => {
  const testCluster = TestCluster.started(2, overrides);
  const wrong = testCluster.replicas.find((replica) => (replica === testCluster.leader) === (role === 'leader'));
  const correct = testCluster.replicas.find((replica) => replica !== wrong);
  if (wrong === undefined || correct === undefined) throw new Error('no replica');
  const writer = new TestClient(testCluster).opened(correct.id);
  write(writer, '/before-');
  testCluster.clock.run(1_000);
  // A replica that is corrupted at a zxid on which both have agreed finds its own fault, so there would be no tie.
  writer.do(create('/not-compared'));
  corrupt(wrong);
  write(writer, '/n-');
  testCluster.clock.run(1_000);
  testCluster.assertHealthy();
  const logText = testCluster.replicas.flatMap((replica) => replica.logLines).join('\n');
  expect(logText).toContain('state digest mismatch');
  expect(testCluster.replicas.some(({ digestsDiffered }) => digestsDiffered > 0)).toBe(true);
  expect(testCluster.replicas.every(({ engine }) => engine?.status().ready)).toBe(true);
  testCluster.clock.until(() => wrong.fatal.length > 0);
  expect(wrong.fatal[0]).toContain('diverged from the log');
  restartFresh(wrong);
  testCluster.untilReady();
  testCluster.untilConverged();
  testCluster.assertHealthy();
});

test('P11: a leader whose digest differs from that of the only other running replica sends no snapshot to the third replica', () => {
  const testCluster = TestCluster.started(3, { snapshotEveryEntries: 3_000, logKeepEntries: 10 });
  const wrong = leaderOf(testCluster);
  const [lagging, correct] = testCluster.replicas.filter((replica) => replica !== wrong);
  if (lagging === undefined || correct === undefined) throw new Error('no followers');
  const writer = new TestClient(testCluster).opened(correct.id);
  lagging.crash();
  corrupt(wrong);
  write(writer, '/disputed-');
  testCluster.clock.run(500);
  write(writer, '/more-');
  write(writer, '/more-');
  testCluster.clock.run(500);
  lagging.start();
  testCluster.clock.until(() => wrong.fatal.length + correct.fatal.length > 0);
  expect(correct.fatal).toEqual([]);
  expect(wrong.fatal[0]).toContain('diverged from the majority');
});

test.each([
  ['believes the leader', true],
  ['ignores a process that is not a member', false],
])('P11: a follower %s if it announces that a majority has another digest', (_, isLeader) => {
  const testCluster = TestCluster.started(3);
  const leader = leaderOf(testCluster);
  const follower = testCluster.replicas.find((replica) => replica !== leader);
  if (!follower?.engine) throw new Error('no follower');
  testCluster.untilConverged();
  const { term, digestZxid } = follower.engine.status();
  const heartbeat = encodeControl({
    type: 'heartbeat',
    term,
    commitIndex: 0,
    round: 1,
    samples: {
      zxid: 0,
      digest: '',
      agreedZxid: digestZxid,
      agreedDigest: 'another',
      wantedZxid: 0,
      source: 0,
      changeCount: 0,
      agreedChangeCount: 0,
    },
  });
  follower.engine.onPeerMessage(isLeader ? leader.id : 9, 'control', heartbeat, '');
  expect(follower.engine.status().diverged).toBe(isLeader);
});
