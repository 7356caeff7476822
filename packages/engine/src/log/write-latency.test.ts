import { ErrorCode, encodeOperation } from '@grove/wire';
import { TestClient, create } from '../testing/test-client';
import { TestCluster, type TestReplica } from '../testing/test-cluster';

/** An idle period that is longer than any write takes. */
const QUIET_MS = 60_000;
const WRITE_MS_MAX = 50;

function running(): { readonly cluster: TestCluster; readonly replica: TestReplica; readonly client: TestClient } {
  const cluster = TestCluster.started(3);
  cluster.clock.run(QUIET_MS);
  return { cluster, replica: cluster.replica(1), client: new TestClient(cluster) };
}

const countOf = ({ writesAnswered }: TestReplica): number => writesAnswered.reduce((sum, { count }) => sum + count, 0);
const oldestOf = ({ writesAnswered }: TestReplica): number => Math.max(...writesAnswered.map(({ oldestMs }) => oldestMs));

test('write latency metrics measure writes and exclude session opens and closes', () => {
  const { cluster, replica, client } = running();
  for (let n = 0; n < 5; n += 1) {
    replica.engine?.openSession(5_000, (result) => {
      if (result.ok) replica.engine?.closeSession(result.value, () => undefined);
    });
  }
  client.open(1);
  cluster.clock.run(1_000);
  expect(client.sessionId).toBeGreaterThan(0);
  expect(replica.writesAnswered).toEqual([]);
  client.do(create('/a'));
  cluster.clock.run(10);
  expect(countOf(replica)).toBe(1);
  expect(oldestOf(replica)).toBeGreaterThan(0);
  expect(oldestOf(replica)).toBeLessThan(WRITE_MS_MAX);
});

test('a write rejected at admission does not inflate the latency of the next write', () => {
  const { cluster, replica, client } = running();
  client.open(1, 2 * QUIET_MS);
  cluster.clock.run(100);
  const tooLarge = create('/large', 'x'.repeat(2 * 1024 * 1024));
  expect(client.do(tooLarge, { sequence: 0 }).code).not.toBe(ErrorCode.OK);
  cluster.clock.run(QUIET_MS / 60);
  let answered = false;
  replica.engine?.call(
    { operation: encodeOperation(create('/b')), sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0 },
    () => {
      answered = true;
    },
  );
  cluster.clock.until(() => answered);
  cluster.clock.run(10);
  expect(countOf(replica)).toBe(1);
  expect(oldestOf(replica)).toBeLessThan(WRITE_MS_MAX);
});
