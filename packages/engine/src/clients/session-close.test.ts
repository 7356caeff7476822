import { ErrorCode } from '@grove/wire';
import { TestClient, TestCluster, create } from '../testing/test-cluster';

const TIMEOUT_MS = 4_000;
const EPHEMERALS = 5;
/**
 * Step between the times at which a fault is injected. Closing a session takes about 2 ms of virtual time, from the client's request until
 * the last replica applies it.
 */
const STEP_MS = 0.5;
const STEPS = 6;

type Fault = (made: TestCluster, leader: number, host: number) => void;

/** Faults that are injected while a session is closing. Each fault is healed after 1.5 s. */
const faults: readonly (readonly [string, Fault])[] = [
  ['the leader crashes', (made, leader) => made.replica(leader).crash()],
  ['the replica of the session crashes', (made, _leader, host) => made.replica(host).crash()],
  [
    'the leader is partitioned',
    (made, leader) => {
      for (const { id } of made.replicas) if (id !== leader) made.partition(leader, id);
    },
  ],
  [
    'all replicas crash at once',
    (made) => {
      for (const replica of made.replicas) replica.crash();
    },
  ],
];

describe('closing a session', () => {
  test.each(faults)('S30 no ephemeral znode survives on any replica if %s at any step (ZK-2355, 4837)', (_name, fault) => {
    for (let step = 0; step < STEPS; step += 1) {
      // Take snapshots often, so that a restarted replica loads the sessions and their ephemeral znodes from a snapshot.
      const made = new TestCluster(3, { snapshotEveryEntries: 4, logKeepEntries: 2 }, step + 1);
      made.start();
      made.untilReady();
      const leader = made.leader?.id ?? 0;
      const host = leader === 1 ? 2 : 1;
      const client = new TestClient(made).open(host, TIMEOUT_MS);
      for (let n = 0; n < EPHEMERALS; n += 1) client.do(create(`/e${n}`, '', 'ephemeral'));
      client.add({ type: 'close' });
      client.flush();
      made.clock.run(step * STEP_MS);
      fault(made, leader, host);
      made.clock.run(1_500);
      made.heal();
      for (const replica of made.replicas) if (replica.engine === null) replica.start();
      made.untilReady();
      // The client sends nothing more. If its close request was lost, the session expires one timeout after the last election.
      made.clock.run(1.5 * TIMEOUT_MS);
      made.untilConverged();
      for (const { id, engine } of made.replicas) {
        expect([step, id, engine?.status().sessions]).toEqual([step, id, 0]);
        const reader = new TestClient(made).open(id, TIMEOUT_MS);
        for (let n = 0; n < EPHEMERALS; n += 1) {
          expect(reader.do({ type: 'exists', path: `/e${n}`, watch: false }).code).toBe(ErrorCode.NONODE);
        }
        reader.do({ type: 'close' });
        made.untilConverged();
      }
      made.assertHealthy();
    }
  });
});

describe('session expiry', () => {
  /**
   * Sets up a session with a 4 s timeout and an ephemeral znode. The client stays silent until the entry that expires the session is in the
   * leader's log but not yet committed.
   */
  function decided(): { made: TestCluster; client: TestClient; leader: number; beforeDecision: () => void; decide: () => void } {
    const made = new TestCluster(3, {}, 1);
    made.start();
    made.untilReady();
    const leader = made.leader?.id ?? 0;
    const host = leader === 1 ? 2 : 1;
    const client = new TestClient(made).open(host, TIMEOUT_MS);
    client.do(create('/e', '', 'ephemeral'));
    return {
      made,
      client,
      leader,
      beforeDecision: () => {
        made.clock.run(TIMEOUT_MS - 300);
        made.hold('append');
      },
      decide: () => {
        made.clock.until(() => made.replica(leader).sessionsExpired === 1);
      },
    };
  }

  test('S33 a session attached before its expiry is committed survives with a full timeout', () => {
    const { made, client, leader, beforeDecision, decide } = decided();
    client.disconnect();
    beforeDecision();
    // The attach is logged before the expiry entry, but it is committed only after the leader has decided to expire the session.
    client.attach(leader);
    made.clock.run(5);
    decide();
    made.release();
    made.clock.until(() => client.generation === 2);
    made.untilConverged();
    made.clock.run(TIMEOUT_MS - 500);
    expect(client.ended).toBeNull();
    expect(client.do({ type: 'exists', path: '/e', watch: false }).code).toBe(0);
    client.disconnect();
    made.clock.run(2 * TIMEOUT_MS);
    expect(made.replica(leader).engine?.status().sessions).toBe(0);
    made.assertHealthy();
  });

  test('S34 a session is no longer confirmed once the leader has decided to expire it', () => {
    const { made, client, beforeDecision, decide } = decided();
    beforeDecision();
    decide();
    const decidedMs = made.clock.nowMs;
    for (let n = 0; n < 10; n += 1) {
      made.clock.run(100);
      client.confirmedMsAgo = -1;
      client.ping();
      made.clock.until(() => client.confirmedMsAgo >= 0);
      expect(made.clock.nowMs - client.confirmedMsAgo).toBeLessThan(decidedMs);
    }
    made.release();
    made.clock.until(() => client.ended?.code === ErrorCode.SESSIONEXPIRED);
    made.assertHealthy();
  });
});
