import { ErrorCode, answerToUnaryResponse, decodeUnaryResponse, encodeOperation } from '@grove/wire';
import type { Operation } from '@grove/wire';
import { TestClient, TestCluster } from '../testing/test-cluster';

function cluster(): TestCluster {
  const testCluster = new TestCluster(3);
  testCluster.start();
  testCluster.untilReady();
  return testCluster;
}

function leaderOf(testCluster: TestCluster): number {
  testCluster.clock.until(() => testCluster.leader !== undefined);
  return testCluster.leader?.id ?? 0;
}

interface Called {
  code: number;
  zxid: number;
  path: string;
}

function call(testCluster: TestCluster, replica: number, operation: Operation, requestId: Uint8Array): Called[] {
  const responses: Called[] = [];
  const options = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0, requestId };
  testCluster.replica(replica).engine?.call({ ...options, operation: encodeOperation(operation) }, (bytes) => {
    const response = answerToUnaryResponse('create', bytes);
    const result = response?.code === 0 ? decodeUnaryResponse('create', response.response)?.result : undefined;
    responses.push({ code: response?.code ?? NaN, zxid: response?.zxid ?? NaN, path: result?.type === 'create' ? result.path : '' });
  });
  return responses;
}

const sequential: Operation = { type: 'create', path: '/n-', data: new Uint8Array(0), kind: 'persistent', sequential: true };
const id = new Uint8Array(16).fill(9);

test('S45 applies a write with a request ID once, even if it is retried on another replica across a leader change', () => {
  const testCluster = cluster();
  const leader = leaderOf(testCluster);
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
  expect(root?.type === 'getChildren' && [...root.children].sort()).toEqual(['n-0000000000', 'n-0000000001', 'zookeeper']);
  testCluster.assertHealthy();
});
