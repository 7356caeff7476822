import { FEATURE_LEVEL_NEWEST } from '@grove/tree';
import { ErrorCode } from '@grove/wire';
import { awaitSuccess, codeOf, list, outcome, requestChange } from '../testing/member-commands';
import { TestClient, create } from '../testing/test-client';
import { TestCluster, type TestReplica } from '../testing/test-cluster';

const BEFORE = FEATURE_LEVEL_NEWEST;
/** The level of a future version. */
const NEXT = FEATURE_LEVEL_NEWEST + 1;
const raise = (featureLevel = -1) => ({ featureLevel });

/** Starts a cluster of three replicas that run the previous version, and writes some data. */
function olderCluster(): { cluster: TestCluster; client: TestClient } {
  const cluster = new TestCluster(3, { superuserX509: 'CN=root' });
  for (const replica of cluster.replicas) replica.overrides = { featureLevel: BEFORE };
  cluster.start();
  cluster.untilReady();
  const client = new TestClient(cluster).open(1);
  expect(client.do(create('/a')).code).toBe(0);
  return { cluster, client };
}

function restart(cluster: TestCluster, replica: TestReplica, featureLevel: number): void {
  replica.kill();
  replica.overrides = { featureLevel };
  replica.start();
  cluster.untilReady();
}

const levels = (cluster: TestCluster) => cluster.replicas.map(({ engine }) => engine?.status().featureLevel);

test('a new cluster is raised to the highest feature level before the first write', () => {
  const cluster = TestCluster.started(3, { featureLevel: NEXT });
  // The entry that sets the feature level precedes every client write in the log.
  expect(new TestClient(cluster).open(1).do(create('/a')).code).toBe(0);
  cluster.untilConverged();
  expect(levels(cluster)).toEqual([NEXT, NEXT, NEXT]);
});

test('a new cluster with one older replica starts and stays at the older feature level', () => {
  const cluster = new TestCluster(3, { featureLevel: NEXT });
  cluster.replica(2).overrides = { featureLevel: BEFORE };
  cluster.start();
  cluster.untilReady();
  restart(cluster, cluster.replica(2), NEXT);
  restart(cluster, cluster.leader as TestReplica, NEXT);
  cluster.clock.run(1_000);
  expect(levels(cluster)).toEqual([BEFORE, BEFORE, BEFORE]);
});

test('the feature level is raised on request once every member supports it, and a downgrade works until then', () => {
  const { cluster } = olderCluster();
  const [first, second, third] = cluster.replicas as [TestReplica, TestReplica, TestReplica];
  restart(cluster, first, NEXT);
  restart(cluster, first, BEFORE);
  for (const replica of [first, second]) restart(cluster, replica, NEXT);
  cluster.clock.run(1_000);
  expect(levels(cluster)).toEqual([BEFORE, BEFORE, BEFORE]);
  const refused = outcome(cluster, requestChange(first, raise()));
  expect(refused).toMatchObject({ ok: false, code: ErrorCode.BADARGUMENTS });
  restart(cluster, third, NEXT);
  const client = new TestClient(cluster).open(2);
  expect(awaitSuccess(cluster, requestChange(first, raise()))).toMatchObject({ featureLevel: NEXT, version: 0 });
  expect(client.do(create('/b')).code).toBe(0);
  cluster.untilConverged();
  expect(levels(cluster)).toEqual([NEXT, NEXT, NEXT]);
  expect(list(cluster, second).featureLevel).toBe(NEXT);
  // Raising the feature level again has no effect, and an unsupported level is rejected.
  expect(codeOf(cluster, requestChange(third, raise()))).toBe(0);
  expect(codeOf(cluster, requestChange(third, raise(99)))).toBe(ErrorCode.BADARGUMENTS);
  // A raise would ignore any other part of the request.
  expect(codeOf(cluster, requestChange(third, { ...raise(), promoting: [1] }))).toBe(ErrorCode.BADARGUMENTS);
  cluster.assertHealthy();
});

test('after the feature level is raised, the previous version rejects the data directory without modifying it', () => {
  const { cluster } = olderCluster();
  for (const replica of cluster.replicas) restart(cluster, replica, NEXT);
  awaitSuccess(cluster, requestChange(cluster.replica(1), raise()));
  cluster.untilConverged();
  const last = cluster.replica(3);
  last.kill();
  last.overrides = { featureLevel: BEFORE };
  last.start();
  cluster.clock.run(1_000);
  expect(last.fatal.join()).toContain(`feature level ${NEXT}, which this version does not support; start a newer version`);
  last.fatal.length = 0;
  restart(cluster, last, NEXT);
  cluster.untilConverged();
  cluster.assertHealthy();
});

test('an older replica that was down when the feature level was raised stops replicating at that entry, and the leader logs a warning', () => {
  const { cluster } = olderCluster();
  for (const replica of cluster.replicas) restart(cluster, replica, NEXT);
  const offline = cluster.replicas.find((replica) => replica !== cluster.leader) as TestReplica;
  cluster.clock.run(500);
  // Kill the replica. Its last report of the feature level that it supports is still recent enough to be used.
  offline.kill();
  const requester = cluster.replicas.find((replica) => replica !== offline) as TestReplica;
  expect(codeOf(cluster, requestChange(requester, raise()))).toBe(0);
  offline.overrides = { featureLevel: BEFORE };
  offline.start();
  cluster.clock.run(2_000);
  expect(offline.engine?.status()).toMatchObject({ featureLevel: BEFORE, ready: false });
  expect(cluster.leader?.logLines.join('\n')).toContain('a replica cannot replicate');
  restart(cluster, offline, NEXT);
  cluster.untilConverged();
  cluster.assertHealthy();
});

test('the feature level is not raised while a member is unreachable', () => {
  const { cluster } = olderCluster();
  for (const replica of cluster.replicas) restart(cluster, replica, NEXT);
  const offline = cluster.replicas.find((replica) => replica !== cluster.leader) as TestReplica;
  offline.kill();
  cluster.clock.run(3_000);
  const requester = cluster.replicas.find((replica) => replica !== offline) as TestReplica;
  expect(outcome(cluster, requestChange(requester, raise()))).toMatchObject({
    ok: false,
    message: expect.stringContaining('is unreachable') as string,
  });
});
