import { toUnaryResponse, encodeOperation, type Operation } from '@grove/wire';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

/** The request that a generated client sends if only the hard byte limit is set. */
const bytesAlone: Operation = { type: 'setQuota', path: '/q', quota: { countHard: 0, countSoft: 0, bytesHard: 1000, bytesSoft: 0 } };
const none = { countHard: -1, countSoft: -1, bytesHard: -1, bytesSoft: -1 };

test.each(['stream', 'unary'])('treats an omitted quota limit as unlimited: %s', (variant) => {
  const cluster = TestCluster.started(1);
  const client = new TestClient(cluster).open(1);
  client.do(create('/q'));
  const set = (operation: Operation): number => {
    if (variant === 'stream') return client.do(operation).code;
    const codes: number[] = [];
    const call = { operation: encodeOperation(operation), sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0 };
    cluster.replica(1).engine?.call(call, (bytes) => codes.push(toUnaryResponse('setQuota', bytes)?.code ?? NaN));
    cluster.clock.until(() => codes.length > 0);
    return codes[0] ?? NaN;
  };
  expect(set(bytesAlone)).toBe(0);
  expect(client.do(create('/q/a')).code).toBe(0);
  const quotas = client.do({ type: 'listQuotas', path: '/' }).result;
  expect(quotas).toMatchObject({ quotas: [{ path: '/q', quota: { ...none, bytesHard: 1000 } }] });
  expect(set({ type: 'setQuota', path: '/q', quota: { ...none, countHard: 2 } })).toBe(0);
  expect(client.do(create('/q/b')).code).not.toBe(0);
  // A quota with no limits is rejected.
  expect(set({ type: 'setQuota', path: '/q', quota: { ...none, countSoft: 0 } })).not.toBe(0);
});
