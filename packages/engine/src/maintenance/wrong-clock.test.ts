import { decodeUnaryAnswer, encodeOperation } from '@grove/wire';
import { VoterClocks } from '../log/voter-clocks';
import { fakeContext } from '../testing/fake-context';
import { ROOT } from '../testing/member-commands';
import { TestClient, create } from '../testing/test-client';
import { TestCluster, type TestReplica } from '../testing/test-cluster';

const HOUR_MS = 3_600_000;

/** A cluster that scans for expired znodes once per second. */
class Scenario {
  readonly cluster: TestCluster;

  constructor(size: number) {
    this.cluster = TestCluster.started(size, { reapIntervalMs: 1_000, superuserX509: ROOT, snapshotEveryEntries: 5 });
  }

  get leader(): TestReplica {
    this.cluster.clock.until(() => this.cluster.leader !== undefined);
    return this.cluster.leader ?? this.cluster.replica(1);
  }

  client(): TestClient {
    return new TestClient(this.cluster).open(this.leader.id);
  }

  createTtl(path: string, ttlMs: number): void {
    expect(this.client().do({ type: 'create', path, data: new Uint8Array(1), kind: 'ttl', sequential: false, ttlMs }).code).toBe(0);
  }

  exists(path: string): boolean {
    return this.client().do({ type: 'exists', path, watch: false }).code === 0;
  }

  /** Returns the creation time of a new znode minus the true time, in whole minutes. */
  timestampErrorMinutes(): number {
    const { result } = this.client().do(create('/probe', '', 'persistent', true));
    if (result === null || !('stat' in result) || result.stat === null) throw new Error('the znode was not created');
    return Math.round((result.stat.ctimeMs - 1_700_000_000_000 - this.cluster.clock.nowMs) / 60_000) + 0;
  }

  setClocks(offsetMs: number): void {
    for (const replica of this.cluster.replicas) replica.wallOffsetMs = offsetMs;
  }

  restartAll(offsetMs: number): void {
    for (const replica of this.cluster.replicas) replica.kill();
    this.setClocks(offsetMs);
    this.cluster.start();
    this.cluster.untilReady();
  }

  /** Restarts a follower with a wrong clock, and makes it the leader before the next write. */
  electWithClock(offsetMs: number): void {
    const { leader, cluster } = this;
    const wrong = cluster.replica((leader.id % cluster.replicas.length) + 1);
    cluster.clock.run(100);
    wrong.kill();
    wrong.wallOffsetMs = offsetMs;
    wrong.start();
    cluster.untilReady();
    cluster.leader?.engine?.transferLeadership(wrong.id, () => undefined);
    cluster.clock.until(() => cluster.leader === wrong);
  }

  expectTtlsWork(): void {
    this.createTtl('/short', 3_000);
    this.cluster.clock.run(2_500);
    expect(this.exists('/short')).toBe(true);
    this.cluster.clock.run(3_000);
    expect(this.exists('/short')).toBe(false);
    this.cluster.untilConverged();
    this.cluster.assertHealthy();
  }
}

describe('one wrong clock, or downtime', () => {
  test.each([
    [3, 2 * HOUR_MS],
    [3, -2 * HOUR_MS],
    [2, 2 * HOUR_MS],
    [2, -2 * HOUR_MS],
  ])('one of %i voters that restarts and leads with a clock error of %i ms does not move cluster time', (size, offsetMs) => {
    const it = new Scenario(size);
    it.createTtl('/hour', HOUR_MS);
    it.electWithClock(offsetMs);
    it.expectTtlsWork();
    expect([it.exists('/hour'), it.timestampErrorMinutes()]).toEqual([true, 0]);
  });

  test("a jump of the leader's clock expires no TTL early", () => {
    const it = new Scenario(3);
    it.createTtl('/a', 8_000);
    it.leader.wallOffsetMs = 2 * HOUR_MS;
    it.cluster.clock.run(7_500);
    expect(it.exists('/a')).toBe(true);
    it.expectTtlsWork();
  });

  test.each([1, 3])('downtime of a whole cluster of %i counts towards TTLs', (size) => {
    const it = new Scenario(size);
    it.createTtl('/hour', HOUR_MS);
    it.createTtl('/day', 24 * HOUR_MS);
    it.restartAll(5 * HOUR_MS);
    expect(it.timestampErrorMinutes()).toBe(300);
    it.expectTtlsWork();
    expect([it.exists('/hour'), it.exists('/day')]).toEqual([false, true]);
  });
});

describe.each([1, 3])('with %i voters', (size) => {
  test.each([
    [2 * HOUR_MS, 'running'],
    [2 * HOUR_MS, 'stopped'],
    [-2 * HOUR_MS, 'running'],
    [-2 * HOUR_MS, 'stopped'],
  ])('all clocks step by %i ms and are corrected while %s: timestamps follow, and nothing expires early', (offsetMs, state) => {
    const it = new Scenario(size);
    const createOnce = (): number | undefined => {
      let code: number | undefined;
      const operation = encodeOperation(create('/once'));
      const call = { operation, sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0 };
      it.leader.engine?.call({ ...call, requestId: new Uint8Array(16).fill(7) }, (response) => {
        code = decodeUnaryAnswer('create', response)?.code;
      });
      it.cluster.clock.run(50);
      return code;
    };
    it.createTtl('/before', 30_000);
    expect(createOnce()).toBe(0);
    it.setClocks(offsetMs);
    it.cluster.clock.run(500);
    expect(it.timestampErrorMinutes()).toBe(offsetMs / 60_000);
    it.createTtl('/during', 30_000);
    if (state === 'stopped') it.restartAll(0);
    else it.setClocks(0);
    it.cluster.clock.run(500);
    expect(it.timestampErrorMinutes()).toBe(0);
    it.expectTtlsWork();
    it.restartAll(0);
    it.cluster.clock.run(15_000);
    expect([it.exists('/before'), it.exists('/during'), createOnce()]).toEqual([true, true, 0]);
    it.cluster.clock.run(12_000);
    expect([it.exists('/before'), it.exists('/during')]).toEqual([false, false]);
  });
});

describe('with exact clocks', () => {
  function writeAndListCorrections(cluster: TestCluster): string[] {
    cluster.clock.until(() => cluster.leader !== undefined);
    expect(new TestClient(cluster).open(cluster.leader?.id ?? 0).do(create('/after')).code).toBe(0);
    return cluster.replicas.flatMap(({ logLines }) => logLines).filter((line) => line.includes('adjusted cluster time'));
  }

  test('a leader that applied the last block 40 s late logs no correction', () => {
    const cluster = TestCluster.started(3);
    const leader = cluster.leader?.id ?? 0;
    const followers = cluster.replicas.filter(({ id }) => id !== leader);
    new TestClient(cluster).open(leader, 40_000).do(create('/before'));
    cluster.clock.run(39_000);
    for (const follower of followers) {
      follower.crash();
      follower.start();
      cluster.untilReady();
    }
    cluster.replica(leader).crash();
    expect(writeAndListCorrections(cluster)).toEqual([]);
  });

  test('a reply that was delayed for 40 s is not a clock reading', () => {
    let nowMs = 0;
    const clocks = new VoterClocks(fakeContext({ clock: { nowMs: () => nowMs, wallMs: () => nowMs }, voters: [1, 2, 3] }));
    const replyTo = (round: number, wallMs: number): void => {
      for (const peer of [2, 3]) clocks.record(peer, { type: 'heartbeatReply', term: 1, round }, wallMs);
    };
    clocks.onRequest({ type: 'heartbeat', term: 1, round: 1, commitIndex: 0 });
    nowMs = 40_000;
    clocks.onRequest({ type: 'heartbeat', term: 1, round: 2, commitIndex: 0 });
    replyTo(1, 0);
    expect(clocks.evidence(nowMs).type).toBe('unverified');
    replyTo(2, nowMs);
    expect(clocks.evidence(nowMs).type).toBe('confirmed');
  });
});
