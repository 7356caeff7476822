import { FEATURE_LEVEL_NEWEST } from '@grove/tree';
import { ErrorCode } from '@grove/wire';
import { requestChange, codeOf, awaitSuccess, list, outcome } from '../testing/member-commands';
import { TestClient, TestCluster, create } from '../testing/test-cluster';
import type { TestReplica } from '../testing/test-cluster';

const BEFORE = 1;
const raise = (featureLevel = -1) => ({ featureLevel });

/** Starts a cluster of three replicas that run the previous version, and writes some data. */
function olderCluster(): { made: TestCluster; client: TestClient } {
  const made = new TestCluster(3, { superuserX509: 'CN=root' });
  for (const replica of made.replicas) replica.overrides = { featureLevel: BEFORE };
  made.start();
  made.untilReady();
  const client = new TestClient(made).open(1);
  expect(client.do(create('/a')).code).toBe(0);
  return { made, client };
}

function restart(made: TestCluster, replica: TestReplica, featureLevel: number): void {
  replica.kill();
  replica.overrides = { featureLevel };
  replica.start();
  made.untilReady();
}

const levels = (made: TestCluster) => made.replicas.map(({ engine }) => engine?.status().featureLevel);

test('a new cluster is raised to the highest feature level before the first write', () => {
  const made = new TestCluster(3);
  made.start();
  made.untilReady();
  // The entry that sets the feature level precedes every client write in the log.
  expect(new TestClient(made).open(1).do(create('/a')).code).toBe(0);
  made.untilConverged();
  expect(levels(made)).toEqual([FEATURE_LEVEL_NEWEST, FEATURE_LEVEL_NEWEST, FEATURE_LEVEL_NEWEST]);
});

test('a new cluster with one older replica starts and stays at the older feature level', () => {
  const made = new TestCluster(3);
  made.replica(2).overrides = { featureLevel: BEFORE };
  made.start();
  made.untilReady();
  restart(made, made.replica(2), FEATURE_LEVEL_NEWEST);
  restart(made, made.leader as TestReplica, FEATURE_LEVEL_NEWEST);
  made.clock.run(1_000);
  expect(levels(made)).toEqual([0, 0, 0]);
});

test('the feature level is raised on request once every member supports it, and a downgrade works until then', () => {
  const { made } = olderCluster();
  const [first, second, third] = made.replicas as [TestReplica, TestReplica, TestReplica];
  restart(made, first, FEATURE_LEVEL_NEWEST);
  restart(made, first, BEFORE);
  for (const replica of [first, second]) restart(made, replica, FEATURE_LEVEL_NEWEST);
  made.clock.run(1_000);
  expect(levels(made)).toEqual([0, 0, 0]);
  const refused = outcome(made, requestChange(first, raise()));
  expect(refused).toMatchObject({ ok: false, code: ErrorCode.BADARGUMENTS });
  restart(made, third, FEATURE_LEVEL_NEWEST);
  const client = new TestClient(made).open(2);
  expect(awaitSuccess(made, requestChange(first, raise()))).toMatchObject({ featureLevel: FEATURE_LEVEL_NEWEST, version: 0 });
  expect(client.do(create('/b')).code).toBe(0);
  made.untilConverged();
  expect(levels(made)).toEqual([FEATURE_LEVEL_NEWEST, FEATURE_LEVEL_NEWEST, FEATURE_LEVEL_NEWEST]);
  expect(list(made, second).featureLevel).toBe(FEATURE_LEVEL_NEWEST);
  // Raising the feature level again has no effect, and an unsupported level is rejected.
  expect(codeOf(made, requestChange(third, raise()))).toBe(0);
  expect(codeOf(made, requestChange(third, raise(99)))).toBe(ErrorCode.BADARGUMENTS);
  made.assertHealthy();
});

test('after the feature level is raised, the previous version rejects the data directory without modifying it', () => {
  const { made } = olderCluster();
  for (const replica of made.replicas) restart(made, replica, FEATURE_LEVEL_NEWEST);
  awaitSuccess(made, requestChange(made.replica(1), raise()));
  made.untilConverged();
  const last = made.replica(3);
  last.kill();
  last.overrides = { featureLevel: BEFORE };
  last.start();
  made.clock.run(1_000);
  expect(last.fatal.join()).toContain(`feature level ${FEATURE_LEVEL_NEWEST}, which this version does not support; start a newer version`);
  last.fatal.length = 0;
  restart(made, last, FEATURE_LEVEL_NEWEST);
  made.untilConverged();
  made.assertHealthy();
});

test('an older replica that was down when the feature level was raised stops replicating at that entry, and the leader logs a warning', () => {
  const { made } = olderCluster();
  for (const replica of made.replicas) restart(made, replica, FEATURE_LEVEL_NEWEST);
  const away = made.replicas.find((replica) => replica !== made.leader) as TestReplica;
  made.clock.run(500);
  // Kill the replica. Its last report of its supported feature level is still recent enough to count.
  away.kill();
  const asker = made.replicas.find((replica) => replica !== away) as TestReplica;
  expect(codeOf(made, requestChange(asker, raise()))).toBe(0);
  away.overrides = { featureLevel: BEFORE };
  away.start();
  made.clock.run(2_000);
  expect(away.engine?.status()).toMatchObject({ featureLevel: 0, ready: false });
  expect(made.leader?.logLines.join('\n')).toContain('a replica cannot replicate');
  restart(made, away, FEATURE_LEVEL_NEWEST);
  made.untilConverged();
  made.assertHealthy();
});

test('the feature level is not raised while a member is unreachable', () => {
  const { made } = olderCluster();
  for (const replica of made.replicas) restart(made, replica, FEATURE_LEVEL_NEWEST);
  const away = made.replicas.find((replica) => replica !== made.leader) as TestReplica;
  away.kill();
  made.clock.run(3_000);
  const asker = made.replicas.find((replica) => replica !== away) as TestReplica;
  expect(outcome(made, requestChange(asker, raise()))).toMatchObject({
    ok: false,
    message: expect.stringContaining('is unreachable') as string,
  });
});
