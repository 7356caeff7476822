import { ErrorCode } from '@grove/wire';
import { SessionReports } from '../sessions/session-reports';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const TIMEOUT_MS = 4_000;
const EPHEMERALS = 5;
/**
 * The test injects each fault at several times, which are this far apart. Closing a session takes about 2 ms of virtual time, from the
 * client's request until the last replica applies the close.
 */
const STEP_MS = 0.5;
const STEPS = 6;

type Fault = (cluster: TestCluster, leader: number, host: number) => void;

/** Faults that are injected while a session is closing. Each fault is healed after 1.5 s. */
const faults: readonly (readonly [string, Fault])[] = [
  ['the leader crashes', (cluster, leader) => cluster.replica(leader).crash()],
  ['the replica of the session crashes', (cluster, _leader, host) => cluster.replica(host).crash()],
  [
    'the leader is partitioned',
    (cluster, leader) => {
      for (const { id } of cluster.replicas) if (id !== leader) cluster.partition(leader, id);
    },
  ],
  [
    'all replicas crash at once',
    (cluster) => {
      for (const replica of cluster.replicas) replica.crash();
    },
  ],
];

describe('closing a session', () => {
  test.each(faults)('S30 no ephemeral znode survives on any replica if %s at any step (ZK-2355, 4837)', (_name, fault) => {
    for (let step = 0; step < STEPS; step += 1) {
      // Take snapshots often, so that a restarted replica loads the sessions and their ephemeral znodes from a snapshot.
      const cluster = TestCluster.started(3, { snapshotEveryEntries: 4, logKeepEntries: 2 }, step + 1);
      const leader = cluster.leader?.id ?? 0;
      const host = leader === 1 ? 2 : 1;
      const client = new TestClient(cluster).open(host, TIMEOUT_MS);
      for (let n = 0; n < EPHEMERALS; n += 1) client.do(create(`/e${n}`, '', 'ephemeral'));
      client.add({ type: 'close' });
      client.flush();
      cluster.clock.run(step * STEP_MS);
      fault(cluster, leader, host);
      cluster.clock.run(1_500);
      cluster.heal();
      for (const replica of cluster.replicas) if (replica.engine === null) replica.start();
      cluster.untilReady();
      // The client sends nothing more. If its close request was lost, the session expires one timeout after the last election.
      cluster.clock.run(1.5 * TIMEOUT_MS);
      cluster.untilConverged();
      for (const { id, engine } of cluster.replicas) {
        expect([step, id, engine?.status().sessions]).toEqual([step, id, 0]);
        const reader = new TestClient(cluster).open(id, TIMEOUT_MS);
        for (let n = 0; n < EPHEMERALS; n += 1) {
          expect(reader.do({ type: 'exists', path: `/e${n}`, watch: false }).code).toBe(ErrorCode.NONODE);
        }
        reader.do({ type: 'close' });
        cluster.untilConverged();
      }
      cluster.assertHealthy();
    }
  });
});

describe('session expiry', () => {
  /**
   * Sets up a session with a 4 s timeout and an ephemeral znode. The client stays silent until the entry that expires the session is in the
   * leader's log but not yet committed.
   */
  function decided(): { cluster: TestCluster; client: TestClient; leader: number; beforeDecision: () => void; decide: () => void } {
    const cluster = TestCluster.started(3, {}, 1);
    const leader = cluster.leader?.id ?? 0;
    const host = leader === 1 ? 2 : 1;
    const client = new TestClient(cluster).open(host, TIMEOUT_MS);
    client.do(create('/e', '', 'ephemeral'));
    return {
      cluster,
      client,
      leader,
      beforeDecision: () => {
        cluster.clock.run(TIMEOUT_MS - 300);
        cluster.hold('append');
      },
      decide: () => {
        cluster.clock.until(() => cluster.replica(leader).sessionsExpired === 1);
      },
    };
  }

  test('S33 a session attached before its expiry is committed survives with a full timeout', () => {
    const { cluster, client, leader, beforeDecision, decide } = decided();
    client.disconnect();
    beforeDecision();
    // The attach is logged before the expiry entry, but it is committed only after the leader has decided to expire the session.
    // The request is not reported as activity.
    const report = jest.spyOn(SessionReports.prototype, 'recordActivity').mockReturnValue();
    client.attach(leader);
    report.mockRestore();
    cluster.clock.run(5);
    decide();
    cluster.release();
    cluster.clock.until(() => client.generation === 2);
    cluster.untilConverged();
    cluster.clock.run(TIMEOUT_MS - 500);
    expect(client.ended).toBeNull();
    expect(client.do({ type: 'exists', path: '/e', watch: false }).code).toBe(0);
    client.disconnect();
    cluster.clock.run(2 * TIMEOUT_MS);
    expect(cluster.replica(leader).engine?.status().sessions).toBe(0);
    cluster.assertHealthy();
  });

  test('S34 a session is no longer confirmed once the leader has decided to expire it', () => {
    const { cluster, client, beforeDecision, decide } = decided();
    beforeDecision();
    decide();
    const decidedMs = cluster.clock.nowMs;
    for (let n = 0; n < 10; n += 1) {
      cluster.clock.run(100);
      client.confirmedMsAgo = -1;
      client.ping();
      cluster.clock.until(() => client.confirmedMsAgo >= 0);
      expect(cluster.clock.nowMs - client.confirmedMsAgo).toBeLessThan(decidedMs);
    }
    cluster.release();
    cluster.clock.until(() => client.ended?.code === ErrorCode.SESSIONEXPIRED);
    cluster.assertHealthy();
  });
});
