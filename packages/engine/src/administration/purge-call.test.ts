import type { AuditedOperation } from '@grove/tree';
import { ErrorCode } from '@grove/wire';
import type { MembershipCall, SessionResult } from '../api';
import type { EngineOptions } from '../options';
import { TestClient, create } from '../testing/test-client';
import { TestCluster, type TestReplica } from '../testing/test-cluster';

const SECRET = 'a-secret-that-was-deleted';
const anonymous: MembershipCall = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0 };
const superuser: MembershipCall = { ...anonymous, caller: { identities: ['x509:CN=root'] } };

type Result = SessionResult<{ zxid: number }>;

function started(size: number, overrides: Partial<EngineOptions> = {}): TestCluster {
  const cluster = TestCluster.started(size, { snapshotEveryEntries: 20, logKeepEntries: 1000, ...overrides });
  cluster.clock.run(1_000);
  return cluster;
}

/** Leaves the secret, as a name and as data, in every replica's snapshots, log and journal. */
function writeAndDeleteSecret(cluster: TestCluster): TestClient {
  const owner = new TestClient(cluster).open(cluster.leader?.id ?? 0);
  owner.do(create(`/${SECRET}`, SECRET));
  // A session's unacknowledged responses are part of the state, and the response to a create contains the path.
  owner.do({ type: 'close' });
  const client = new TestClient(cluster).open(cluster.leader?.id ?? 0, 40_000);
  for (let n = 0; n < 25; n += 1) client.do(create(`/kept-${n}`));
  client.do({ type: 'delete', path: `/${SECRET}`, version: -1 });
  client.do(create('/last'));
  cluster.clock.run(300);
  for (const replica of cluster.replicas) expect(storesWithSecret(replica)).toEqual(['log', 'snapshots', 'journal']);
  return client;
}

function storesWithSecret({ log, snapshots, journal }: TestReplica): string[] {
  const stores = {
    log: log.dump().map(({ value }) => value),
    snapshots: snapshots.dump().map(({ value }) => value),
    journal: [journal.content],
  };
  return Object.entries(stores).flatMap(([name, values]) => (Buffer.concat(values).includes(SECRET) ? [name] : []));
}

function beginPurge(replica: TestReplica, call = anonymous): Result[] {
  const results: Result[] = [];
  replica.engine?.purgeHistory(call, (result) => results.push(result));
  return results;
}

function purge(cluster: TestCluster, replica: TestReplica, call = anonymous): Result | undefined {
  const results = beginPurge(replica, call);
  cluster.clock.until(() => results.length > 0);
  return results[0];
}

const completedPurges = ({ logLines }: TestReplica): number => logLines.filter((line) => line.includes('purged the history')).length;

test('removes deleted data from every replica, including one that was down, and is not repeated after a restart', () => {
  const cluster = started(3);
  const client = writeAndDeleteSecret(cluster);
  const [absent, called] = cluster.replicas.filter((replica) => replica !== cluster.leader) as [TestReplica, TestReplica];
  absent.kill();
  const result = purge(cluster, called);
  expect(result).toMatchObject({ ok: true });
  expect(storesWithSecret(called)).toEqual([]);
  expect(called.engine?.status().historyFirstZxid).toBe(result?.ok === true ? result.value.zxid + 1 : NaN);
  expect(client.do(create('/after')).code).toBe(ErrorCode.OK);
  cluster.clock.run(1_000);

  absent.start();
  cluster.clock.until(() => cluster.replicas.every((replica) => completedPurges(replica) === 1));
  expect(absent.logLines.join()).toContain('installed a snapshot');
  expect(cluster.replicas.flatMap(storesWithSecret)).toEqual([]);

  called.crash();
  called.start();
  cluster.clock.run(3_000);
  expect(completedPurges(called)).toBe(1);
  cluster.untilConverged();
  cluster.assertHealthy();
});

describe('a replica that loses its snapshots after a purge', () => {
  function rebuild(cluster: TestCluster, replica: TestReplica, isInterrupted = false): void {
    replica.crash();
    replica.snapshots.dropRange(new Uint8Array(0), Uint8Array.of(0xff));
    if (isInterrupted) {
      for (const peer of cluster.replicas) if (peer !== replica) cluster.partition(peer.id, replica.id);
      replica.start();
      cluster.clock.run(500);
      replica.crash();
      cluster.heal();
    }
    replica.start();
    cluster.clock.run(5_000);
    cluster.untilConverged();
    expect(replica.logLines.join()).toContain('will rebuild its state from its peers');
  }

  test.each([
    ['does not purge again if its peer has completed the purge', false, 1],
    ['purges again after a crash during the rebuild, which may have left data behind', true, 2],
  ])('%s', (_, isInterrupted, purges) => {
    const cluster = started(3);
    writeAndDeleteSecret(cluster);
    const follower = cluster.replicas.find((replica) => replica !== cluster.leader) as TestReplica;
    purge(cluster, follower);
    cluster.clock.until(() => cluster.replicas.every((replica) => completedPurges(replica) === 1));
    rebuild(cluster, follower, isInterrupted);
    follower.crash();
    follower.start();
    cluster.clock.run(3_000);
    expect([completedPurges(follower), storesWithSecret(follower)]).toEqual([purges, []]);
    cluster.assertHealthy();
  });

  test.each([
    ['log', 1000, false],
    ['snapshot', 0, true],
  ])("purges again if its peer's %s still has the deleted data", (_, logKeepEntries, isInstalled) => {
    const cluster = started(3, { logKeepEntries });
    writeAndDeleteSecret(cluster);
    const leader = cluster.leader as TestReplica;
    const follower = cluster.replicas.find((replica) => replica !== leader) as TestReplica;
    // The leader's purge stays at its first step.
    Object.assign(leader.log, { closeSegment: () => undefined });
    expect(purge(cluster, follower)).toMatchObject({ ok: true });
    rebuild(cluster, follower);
    expect(storesWithSecret(leader)).toContain('snapshots');
    expect(follower.logLines.join().includes('installed a snapshot')).toBe(isInstalled);
    expect([completedPurges(follower), storesWithSecret(follower)]).toEqual([2, []]);
  });
});

test.each([100, 1_002, 1_004, 1_055, 1_060, 1_075])('completes a purge after a power loss %i ms into it', (delayMs) => {
  const cluster = started(1);
  const replica = cluster.replica(1);
  writeAndDeleteSecret(cluster);
  beginPurge(replica);
  cluster.clock.run(delayMs);
  replica.crash();
  replica.start();
  cluster.untilReady();
  cluster.clock.until(() => completedPurges(replica) > 0);
  expect(storesWithSecret(replica)).toEqual([]);
  expect(replica.engine?.status().znodes).toBeGreaterThan(26);
  cluster.assertHealthy();
});

test('waits for disk space instead of taking a snapshot that does not fit', () => {
  const cluster = started(1);
  const replica = cluster.replica(1);
  writeAndDeleteSecret(cluster);
  const results = beginPurge(replica);
  cluster.clock.run(10);
  replica.freeBytes = 1000;
  cluster.clock.run(3_000);
  expect(results).toEqual([]);
  expect(replica.logLines.join()).toContain('the purge is postponed: there is no room for a snapshot');
  replica.freeBytes = 1e12;
  cluster.clock.until(() => results.length > 0);
  expect(storesWithSecret(replica)).toEqual([]);
});

test('requires a superuser if there is one, and audits both outcomes', () => {
  const cluster = new TestCluster(1, { superuserX509: 'CN=root' });
  const replica = cluster.replica(1);
  const codes: number[] = [];
  const record = ({ operation, code }: AuditedOperation): void => {
    if (operation === 'purgeHistory') codes.push(code);
  };
  replica.access = { audit: { recordedZxid: 0, record } };
  cluster.start();
  cluster.untilReady();
  expect(purge(cluster, replica)).toMatchObject({ ok: false, code: ErrorCode.NOAUTH });
  expect(purge(cluster, replica, superuser)).toMatchObject({ ok: true });
  expect(codes).toEqual([ErrorCode.NOAUTH, ErrorCode.OK]);
});

test('tells a waiting caller that the purge continues after a shutdown', () => {
  const cluster = started(1);
  const results = beginPurge(cluster.replica(1));
  cluster.clock.run(100);
  cluster.replica(1).engine?.stop(() => undefined);
  cluster.clock.run(2_000);
  expect(results).toMatchObject([{ ok: false, code: ErrorCode.CONNECTIONLOSS }]);
  expect(cluster.replica(1).fatal).toEqual([]);
});
