import { ErrorCode, toUnaryResponse, decodeUnaryResponse, encodeOperation, type Operation } from '@grove/wire';
import type { UnaryCall } from '../api';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

interface Called {
  code: number;
  zxid: number;
  path: string;
  message: string;
}

function call(
  testCluster: TestCluster,
  replica: number,
  operation: Operation,
  requestId: Uint8Array,
  more: Partial<UnaryCall> = {},
): Called[] {
  const responses: Called[] = [];
  const options = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0, requestId };
  testCluster.replica(replica).engine?.call({ ...options, ...more, operation: encodeOperation(operation) }, (bytes) => {
    const kind = operation.type === 'setData' ? 'setData' : 'create';
    const response = toUnaryResponse(kind, bytes);
    const result = response?.code === 0 ? decodeUnaryResponse(kind, response.response)?.result : undefined;
    responses.push({
      code: response?.code ?? NaN,
      zxid: response?.zxid ?? NaN,
      path: result?.type === 'create' ? result.path : '',
      message: response?.message ?? '',
    });
  });
  return responses;
}

const sequential: Operation = { type: 'create', path: '/n-', data: new Uint8Array(0), kind: 'persistent', sequential: true };
const id = new Uint8Array(16).fill(9);
let lastId = 0;

function newId(): Uint8Array {
  return new Uint8Array(Uint32Array.of(++lastId, 0, 0, 0).buffer);
}

test('S45 applies a write with a request ID once, even if it is retried on another replica across a leader change', () => {
  const testCluster = TestCluster.started();
  const leader = testCluster.untilLeader();
  const others = testCluster.replicas.filter((replica) => replica.id !== leader).map((replica) => replica.id);
  const [first = 0, second = 0] = others;
  const one = call(testCluster, first, sequential, id);
  // The leader crashes with the write in flight, and the caller retries on the other replica.
  testCluster.clock.run(0.3);
  testCluster.replica(leader).crash();
  const two = call(testCluster, second, sequential, id);
  testCluster.clock.until(() => one.length === 1 && two.length === 1);
  expect(one[0]?.code).toBe(0);
  expect(two).toEqual(one);
  testCluster.replica(leader).start();
  testCluster.untilReady();
  const three = call(testCluster, leader, sequential, id);
  testCluster.clock.until(() => three.length === 1);
  expect(three).toEqual(one);
  const other = call(testCluster, first, { ...sequential, path: '/m-' }, id);
  const fresh = call(testCluster, first, sequential, new Uint8Array(16).fill(8));
  testCluster.clock.until(() => other.length === 1 && fresh.length === 1);
  expect(other[0]?.code).toBe(ErrorCode.BADARGUMENTS);
  expect([one[0]?.path, fresh[0]?.path]).toEqual(['/n-0000000000', '/n-0000000001']);
  testCluster.untilConverged();
  const root = new TestClient(testCluster).open(first).do({ type: 'getChildren', path: '/', watch: false }).result;
  expect(root?.type === 'getChildren' && root.children.toSorted()).toEqual(['n-0000000000', 'n-0000000001', 'zookeeper']);
  testCluster.assertHealthy();
});

test('a write that waits at a lagging replica can be retried after a snapshot, if the cluster has never evicted an ID', () => {
  const testCluster = TestCluster.started(3, { snapshotEveryEntries: 10, logKeepEntries: 0 });
  const leader = testCluster.untilLeader();
  const follower = (leader % 3) + 1;
  testCluster.clock.run(500);
  testCluster.replica(follower).pause();
  testCluster.partition(leader, follower);
  for (let count = 0; count < 50; count++) {
    const responses = call(testCluster, leader, sequential, new Uint8Array(0));
    testCluster.clock.until(() => responses.length === 1);
  }
  testCluster.clock.run(3_000);
  testCluster.heal();
  testCluster.replica(follower).resume();
  testCluster.clock.run(500);
  const responses = call(testCluster, follower, sequential, id);
  testCluster.clock.run(1_000);
  const retried = call(testCluster, follower, sequential, id);
  testCluster.clock.until(() => retried.length === 1);
  expect([responses[0]?.message, retried[0]?.code]).toEqual([expect.stringContaining('retry it with the same request ID'), 0]);
});

describe('P8', () => {
  const set = (value: number): Operation => ({ type: 'setData', path: '/k', data: Uint8Array.of(value), version: -1 });

  function started(): { testCluster: TestCluster; leader: number; follower: number } {
    const testCluster = TestCluster.started(3);
    const leader = testCluster.untilLeader();
    write(testCluster, leader, create('/k'), new Uint8Array(0));
    testCluster.clock.run(100);
    return { testCluster, leader, follower: (leader % 3) + 1 };
  }

  function write(
    testCluster: TestCluster,
    replica: number,
    operation: Operation,
    requestId: Uint8Array,
    more: Partial<UnaryCall> = {},
  ): number | undefined {
    const responses = call(testCluster, replica, operation, requestId, more);
    testCluster.clock.until(() => responses.length === 1, 20_000);
    return responses[0]?.code;
  }

  function valueAfterRecovery(testCluster: TestCluster): number | undefined {
    testCluster.clock.run(5_000);
    testCluster.untilConverged();
    testCluster.assertHealthy();
    const { result } = new TestClient(testCluster).open(1).do({ type: 'getData', path: '/k', watch: false });
    return result?.type === 'getData' ? result.data[0] : undefined;
  }

  test.each([
    ['the leader keeps running', false],
    ['the other replicas restart', true],
  ])('a write that waited at a partitioned follower beyond the retention of its ID is refused if %s', (_name, restarts) => {
    const { testCluster, leader, follower } = started();
    const others = [1, 2, 3].filter((replica) => replica !== follower);
    for (const other of others) testCluster.partition(follower, other);
    call(testCluster, follower, set(1), id);
    testCluster.clock.run(2_000);
    expect(write(testCluster, leader, set(1), id)).toBe(0);
    expect(write(testCluster, leader, set(2), new Uint8Array(0))).toBe(0);
    testCluster.clock.run(370_000);
    for (const other of restarts ? others : []) {
      testCluster.replica(other).crash();
      testCluster.replica(other).start();
    }
    testCluster.heal();
    expect(valueAfterRecovery(testCluster)).toBe(2);
  });

  test('a write that a paused replica reads only after it has caught up is refused', () => {
    const { testCluster, leader, follower } = started();
    testCluster.replica(follower).pause();
    expect(write(testCluster, leader, set(1), id)).toBe(0);
    expect(write(testCluster, leader, set(2), new Uint8Array(0))).toBe(0);
    testCluster.clock.run(370_000);
    testCluster.replica(follower).resume();
    testCluster.clock.run(100);
    testCluster.untilConverged();
    expect(write(testCluster, follower, set(1), id)).toBe(ErrorCode.OUTCOMEUNKNOWN);
    expect(write(testCluster, leader, set(1), id)).toBe(ErrorCode.OUTCOMEUNKNOWN);
    expect(valueAfterRecovery(testCluster)).toBe(2);
    expect(write(testCluster, follower, set(3), new Uint8Array(16).fill(3))).toBe(0);
  });

  const dated = ({ leader }: TestCluster) => ({ zxidBeforeFirstAttempt: leader?.engine?.status().appliedIndex ?? 0 });

  test('a retry that names an earlier zxid is refused after its ID has expired, and a new write is not', () => {
    const { testCluster, leader, follower } = started();
    const before = dated(testCluster);
    expect(write(testCluster, leader, set(1), id, before)).toBe(0);
    expect(write(testCluster, leader, set(2), new Uint8Array(0))).toBe(0);
    const idle = dated(testCluster);
    testCluster.clock.run(303_000);
    write(testCluster, leader, create('/other'), new Uint8Array(0));
    testCluster.clock.run(1_000);
    expect(write(testCluster, follower, set(1), id, before)).toBe(ErrorCode.OUTCOMEUNKNOWN);
    expect(valueAfterRecovery(testCluster)).toBe(2);
    expect(write(testCluster, follower, set(3), newId(), idle)).toBe(0);
  });

  test('if the IDs fill their memory, new ones are throttled and none is forgotten early', () => {
    const testCluster = TestCluster.started(1, { memoryMaxBytes: 40_000_000 });
    write(testCluster, 1, create('/k'), new Uint8Array(0));
    const first = call(testCluster, 1, sequential, id);
    let accepted = 0;
    for (let code = 0; code === 0 && accepted < 500_000; accepted += 500) {
      const batch = Array.from({ length: 500 }, () => call(testCluster, 1, set(0), newId()));
      testCluster.clock.until(() => batch.every((responses) => responses.length === 1));
      code = batch.at(-1)?.[0]?.code ?? NaN;
    }
    expect(accepted).toBeGreaterThan(101_000);
    expect(write(testCluster, 1, set(0), newId())).toBe(ErrorCode.THROTTLEDOP);
    expect(call(testCluster, 1, sequential, id)).toEqual(first);
    testCluster.clock.run(30_000);
    expect([write(testCluster, 1, set(0), newId()), write(testCluster, 1, set(0), newId())]).toEqual([0, 0]);
  }, 120_000);

  test('P12 a write that names a lock session fails once that session has expired', () => {
    const testCluster = TestCluster.started(3);
    write(testCluster, 1, create('/k'), new Uint8Array(0));
    const holder = new TestClient(testCluster).open(1, 4_000);
    holder.do(create('/lock'));
    const guard = { lockSessionId: holder.sessionId };
    const before = write(testCluster, 2, set(1), id, guard);
    testCluster.clock.run(6_000);
    expect([before, write(testCluster, 2, set(2), newId(), guard)]).toEqual([0, ErrorCode.LOCKEXPIRED]);
    expect(write(testCluster, 3, set(1), id, guard)).toBe(before);
    expect(valueAfterRecovery(testCluster)).not.toBe(2);
  });

  /** Writes with a new ID every 500 ms, so that after 300 s, IDs are evicted all the time. */
  function age(testCluster: TestCluster, leader: number, ms: number): void {
    for (const endMs = testCluster.clock.nowMs + ms; testCluster.clock.nowMs < endMs; testCluster.clock.run(500))
      expect(write(testCluster, leader, set(0), newId())).toBe(0);
  }

  test.each([3_000, 60_000])('after a pause of %i ms in a cluster that evicts IDs all the time, new writes succeed', (pauseMs) => {
    const { testCluster, leader, follower } = started();
    age(testCluster, leader, 310_000);
    testCluster.replica(follower).pause();
    age(testCluster, leader, pauseMs);
    testCluster.replica(follower).resume();
    const responses = Array.from({ length: 10 }, () => {
      const response = call(testCluster, follower, set(1), newId());
      testCluster.clock.run(100);
      return response;
    });
    testCluster.clock.until(() => responses.every(({ length }) => length === 1));
    expect(responses.flat().map(({ code }) => code)).toEqual(responses.map(() => 0));
  });

  test.each([0, 3_000])(
    'a replica that restarts after longer than the retention, and pauses for %i ms, refuses no new write for good',
    (pauseMs) => {
      const { testCluster, leader, follower } = started();
      testCluster.replica(follower).crash();
      age(testCluster, leader, 310_000);
      testCluster.replica(follower).start();
      testCluster.replica(follower).pause();
      testCluster.clock.run(pauseMs);
      testCluster.replica(follower).resume();
      const responses = Array.from({ length: 10 }, () => {
        const response = call(testCluster, follower, set(1), newId());
        testCluster.clock.run(20);
        return response;
      });
      testCluster.clock.run(5_000);
      expect(responses.flat().map(({ code }) => code)).not.toContain(ErrorCode.OUTCOMEUNKNOWN);
    },
  );

  test.each([
    ['a short pause at the end of its retention', 298_000, 4_000],
    ['a pause that outlasts its retention', 1_000, 370_000],
  ])('a retry is refused if its ID was recorded before %s', (_name, beforeMs, pauseMs) => {
    const { testCluster, leader, follower } = started();
    expect(write(testCluster, leader, set(1), id)).toBe(0);
    testCluster.clock.run(beforeMs);
    testCluster.replica(follower).pause();
    testCluster.clock.run(pauseMs);
    expect(write(testCluster, leader, set(2), new Uint8Array(0))).toBe(0);
    testCluster.replica(follower).resume();
    testCluster.clock.run(100);
    testCluster.untilConverged();
    expect(write(testCluster, follower, set(1), id)).toBe(ErrorCode.OUTCOMEUNKNOWN);
    expect(valueAfterRecovery(testCluster)).toBe(2);
  });

  test('a delayed write is applied if only older IDs were evicted meanwhile', () => {
    const { testCluster, leader, follower } = started();
    expect(write(testCluster, leader, set(1), id)).toBe(0);
    testCluster.clock.run(299_500);
    testCluster.hold('append', follower);
    const delayed = call(testCluster, follower, set(3), new Uint8Array(16).fill(3));
    testCluster.clock.run(700);
    expect(write(testCluster, leader, set(2), new Uint8Array(0))).toBe(0);
    testCluster.release();
    expect(valueAfterRecovery(testCluster)).toBe(3);
    expect(delayed.map(({ code }) => code)).toEqual([0]);
  });
});
