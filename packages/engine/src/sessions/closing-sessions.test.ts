import { ErrorCode, encodeOperation, decodeUnaryAnswer } from '@grove/wire';
import type { EngineApi, SessionResult } from '../api';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const TIMEOUT_MS = 6_000;

function setUp(ownsLock = true) {
  const cluster = TestCluster.started(3);
  const leader = cluster.leader?.id ?? 0;
  const [host = 0, other = 0] = [1, 2, 3].filter((id) => id !== leader);
  const holder = new TestClient(cluster).open(host, TIMEOUT_MS);
  expect(holder.do(create('/lock', '', ownsLock ? 'ephemeral' : 'persistent')).code).toBe(0);
  const observer = new TestClient(cluster).open(other, 40_000);
  const call = <T>(replica: number, start: (engine: EngineApi, done: (result: T) => void) => void): T | undefined => {
    const results: T[] = [];
    const { engine } = cluster.replica(replica);
    if (engine !== null) start(engine, (result) => results.push(result));
    cluster.clock.until(() => results.length > 0);
    return results[0];
  };
  const terminate = (force: boolean) =>
    call<SessionResult<{ waitMs: number }>>(other, (engine, done) => engine.terminateSession(holder.sessionId, force, done));
  const isLocked = (): boolean => observer.do({ type: 'exists', path: '/lock', watch: false }, { linearizable: true }).code === 0;
  return { cluster, leader, host, holder, call, terminate, isLocked };
}

test('P12 a closed session is refused at once, and is reported as expired only after its znodes are gone', () => {
  const { cluster, host, holder, call, terminate, isLocked } = setUp();
  expect(terminate(false)).toEqual({ ok: true, value: { waitMs: TIMEOUT_MS } });
  cluster.untilConverged();
  expect(holder.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
  const session = { sessionId: holder.sessionId, sessionSecret: holder.secret };
  expect(call(host, (engine, done) => engine.keepAlive(session, done))).toMatchObject({ code: ErrorCode.CONNECTIONLOSS });
  const write = { ...session, linearizable: false, minZxid: 0, operation: encodeOperation(create('/late')) };
  const response = call<Uint8Array>(host, (engine, done) => engine.call(write, done)) ?? new Uint8Array(0);
  expect(decodeUnaryAnswer('create', response)?.code).toBe(ErrorCode.CONNECTIONLOSS);

  const startMs = cluster.clock.nowMs;
  while (holder.ended?.code === ErrorCode.CONNECTIONLOSS && cluster.clock.nowMs - startMs < 2 * TIMEOUT_MS) {
    holder.attach(host);
    cluster.clock.run(100);
  }
  expect([holder.ended?.code, isLocked()]).toEqual([ErrorCode.SESSIONEXPIRED, false]);
  expect(cluster.clock.nowMs - startMs).toBeLessThan(TIMEOUT_MS + 1_000);
  cluster.assertHealthy();
});

test.each([false, true])('P12 the lock of a closed session outlasts its validity (leader change: %s)', (changesLeader) => {
  const { cluster, leader, host, holder, terminate, isLocked } = setUp();
  const confirmedMs = cluster.clock.nowMs;
  holder.ping();
  cluster.clock.run(300);
  terminate(false);
  if (changesLeader) cluster.replica(leader).crash();
  cluster.clock.until(() => {
    holder.attach(host);
    cluster.clock.run(100);
    return !isLocked();
  }, 2 * TIMEOUT_MS);
  expect(cluster.clock.nowMs - confirmedMs).toBeGreaterThanOrEqual(TIMEOUT_MS);
});

test('P12 a closed session is not confirmed through a replica that has not applied the close', () => {
  const { cluster, leader, host, holder, terminate } = setUp();
  cluster.cutChannel(leader, host, 'append');
  terminate(false);
  for (let round = 0; round < 8; round += 1) {
    holder.ping();
    cluster.clock.run(100);
  }
  expect(holder.ended).toBeNull();
  expect(holder.confirmedMsAgo).toBeGreaterThanOrEqual(700);
});

test.each([
  ['by force', true, true],
  ['without ephemeral znodes', false, false],
])('a session that is closed %s ends at once', (_, force, ownsLock) => {
  const { terminate } = setUp(ownsLock);
  expect(terminate(force)).toEqual({ ok: true, value: { waitMs: 0 } });
  expect(terminate(force)).toMatchObject({ ok: false, code: ErrorCode.SESSIONEXPIRED });
});
