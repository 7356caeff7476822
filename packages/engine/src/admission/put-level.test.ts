import { ErrorCode, answerToUnaryResponse, encodeOperation } from '@grove/wire';
import type { Operation, UnaryKind } from '@grove/wire';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const NO_BYTES = new Uint8Array(0);
const put = { type: 'put', path: '/a', data: NO_BYTES } as const;
const remove = { type: 'delete', path: '/a', version: null, expectedMzxid: 1 } as const;

function call(cluster: TestCluster, replica: number, operation: Extract<Operation, { readonly type: UnaryKind }>): unknown {
  const answers: unknown[] = [];
  const request = { operation: encodeOperation(operation), sessionId: 0, sessionSecret: NO_BYTES, linearizable: false, minZxid: 0 };
  cluster.replica(replica).engine?.call(request, (bytes) => answers.push(answerToUnaryResponse(operation.type, bytes)));
  cluster.clock.until(() => answers.length > 0);
  return answers[0];
}

test('below feature level 4, put, expected_mzxid and advanceSequence are refused with the remedy, and the session continues', () => {
  const cluster = new TestCluster(3, { featureLevel: 3 });
  cluster.start();
  cluster.untilReady();
  const client = new TestClient(cluster).open(1);
  client.do(create('/a'));
  const refusal = { code: ErrorCode.UNIMPLEMENTED, message: expect.stringContaining('grove member raise') as string };
  for (const operation of [
    put,
    remove,
    { type: 'advanceSequence', path: '/a', next: 5 } as const,
    { type: 'multi', parts: [remove] } as const,
  ]) {
    expect(client.do(operation)).toMatchObject(refusal);
    expect(call(cluster, 2, operation)).toMatchObject(refusal);
  }
  expect(client.do(create('/a/b')).code).toBe(ErrorCode.OK);
  expect(client.do({ type: 'getSubtree', path: '/a' }).result).toMatchObject({ nodes: [{ path: '/a' }, { path: '/a/b' }] });
});

test('below feature level 5, the fields for restores are refused instead of ignored', () => {
  const cluster = new TestCluster(1, { featureLevel: 4 });
  cluster.start();
  cluster.untilReady();
  const client = new TestClient(cluster).open(1);
  const acl = [{ rights: 31, identity: { scheme: 'world', id: 'anyone' } }];
  expect(client.do({ type: 'setAcl', path: '/', acl, aversion: null, expectedCzxid: 0 }).code).toBe(ErrorCode.UNIMPLEMENTED);
  for (const part of [
    { type: 'create', path: '/a', data: new Uint8Array(0), kind: 'persistent', sequential: false, nextSequence: 1 },
    { type: 'delete', path: '/a', version: null, expectedAversion: 0 },
    { type: 'check', path: '/', version: null, expectedAversion: 0 },
    { type: 'check', path: '/', version: null, expectedCzxid: 0 },
  ] as const) {
    expect(client.do({ type: 'multi', parts: [part] }).code).toBe(ErrorCode.UNIMPLEMENTED);
  }
});

test('a replica that has not applied the feature level yet does not refuse a put', () => {
  const cluster = new TestCluster(3);
  cluster.start();
  cluster.untilReady();
  const replica = cluster.replica(((cluster.leader?.id ?? 0) % 3) + 1);
  cluster.untilConverged();
  replica.crash();
  replica.start();
  cluster.clock.until(() => replica.engine?.status().role === 'follower');
  expect(call(cluster, replica.id, put)).toMatchObject({ code: ErrorCode.OK });
});
