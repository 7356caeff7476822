import { ErrorCode, decodeAppend } from '@grove/wire';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

function cluster(): { testCluster: TestCluster; leader: number; others: number[] } {
  const testCluster = TestCluster.started(3);
  const leader = testCluster.leader?.id ?? 0;
  return { testCluster, leader, others: testCluster.replicas.map(({ id }) => id).filter((id) => id !== leader) };
}

function exists(testCluster: TestCluster, replica: number, path: string): number {
  return new TestClient(testCluster).open(replica).do({ type: 'exists', path, watch: false }).code;
}

describe("a deposed leader's unreplicated entries", () => {
  test.each([
    ['it keeps running', false],
    ['it restarts', true],
  ])('S06 truncated entries leave nothing in memory if %s (ZK-2845)', (_name, restarts) => {
    const { testCluster, leader, others } = cluster();
    const term = testCluster.leader?.engine?.status().term ?? 0;
    const client = new TestClient(testCluster).open(leader, 40_000);
    client.do(create('/before'));
    for (const other of others) testCluster.partition(leader, other);
    // The partitioned leader appends and persists these writes, but they never reach a quorum.
    for (let n = 0; n < 5; n += 1) client.add(create(`/lost-${n}`, '', 'persistent'));
    client.flush();
    testCluster.clock.run(50);
    expect(client.answers).toHaveLength(1);
    testCluster.clock.until(() => others.some((id) => testCluster.replica(id).engine?.status().role === 'leader'));
    const writer = new TestClient(testCluster).open(others[0] ?? 0, 40_000);
    expect(writer.do(create('/after')).code).toBe(0);
    if (restarts) {
      testCluster.replica(leader).crash();
      testCluster.heal();
      testCluster.replica(leader).start();
    } else {
      // Once the partition heals, the pending writes are resent to the next leader (P8). This test checks only what happens to the
      // truncated entries.
      testCluster.heal();
    }
    testCluster.untilReady();
    testCluster.clock.until(() => (testCluster.replica(leader).engine?.status().term ?? 0) > term);
    testCluster.clock.run(2_000);
    // Equal state checksums at equal indexes show that no entry was applied twice and no truncated entry was applied.
    testCluster.untilConverged();
    for (const { id } of testCluster.replicas) {
      expect(exists(testCluster, id, '/after')).toBe(0);
      expect(exists(testCluster, id, '/lost-0')).toBe(restarts ? ErrorCode.NONODE : 0);
    }
    testCluster.assertHealthy();
  });

  test('S06 truncated entries are proposed again, not dropped as duplicates, if the same replica is re-elected', () => {
    const { testCluster, leader, others } = cluster();
    const client = new TestClient(testCluster).open(leader, 40_000);
    client.do(create('/before'));
    for (const other of others) testCluster.partition(leader, other);
    for (let n = 0; n < 5; n += 1) client.add(create(`/lost-${n}`));
    client.flush();
    testCluster.clock.run(50);
    const leads = (id: number): boolean =>
      testCluster.replica(id).engine?.status().role === 'leader' && testCluster.replica(id).engine?.status().ready === true;
    testCluster.clock.until(() => others.some(leads));
    const [next, third] = leads(others[0] ?? 0) ? others : others.toReversed();
    // Drop the writes that the original leader forwards to the next leader, so that no other replica has them.
    const send = testCluster.send.bind(testCluster);
    testCluster.send = (from, to, channel, bytes) => {
      if (channel !== 'append' || decodeAppend(bytes)?.type !== 'forward') send(from, to, channel, bytes);
    };
    testCluster.heal();
    testCluster.clock.until(() => testCluster.replica(leader).engine?.status().role === 'follower');
    testCluster.untilConverged();
    // Give the original leader the longer log so that it is re-elected.
    testCluster.partition(next ?? 0, third ?? 0);
    expect(new TestClient(testCluster).open(next ?? 0, 40_000).do(create('/after')).code).toBe(0);
    testCluster.clock.run(50);
    testCluster.replica(next ?? 0).crash();
    testCluster.clock.until(() => leads(leader));
    testCluster.clock.until(() => client.answers.length === 6, 2_000);
    expect(client.answers.map(({ code }) => code)).toEqual([0, 0, 0, 0, 0, 0]);
    testCluster.assertHealthy();
  });
});

describe('a paused leader that receives a request before learning that it was deposed', () => {
  test.each([
    ['S44 a read after sync', true],
    ['S43 a linearizable read', false],
  ])("%s returns the new leader's state, not stale data", (_name, syncs) => {
    const { testCluster, leader, others } = cluster();
    const client = new TestClient(testCluster).open(leader, 40_000);
    client.do(create('/r', 'old'));
    testCluster.untilConverged();
    testCluster.replica(leader).pause();
    testCluster.clock.until(() =>
      others.some((id) => testCluster.replica(id).engine?.status().role === 'leader' && testCluster.replica(id).engine?.status().ready),
    );
    const writer = new TestClient(testCluster).open(others[0] ?? 0, 40_000);
    expect(writer.do({ type: 'setData', path: '/r', data: Uint8Array.of(110), version: null }).code).toBe(0);
    expect(testCluster.replica(leader).engine?.status().role).toBe('leader');
    if (syncs) client.add({ type: 'sync', path: '/r' });
    const read = client.add({ type: 'getData', path: '/r', watch: false }, { linearizable: !syncs });
    client.flush();
    expect(client.answers).toHaveLength(1);
    testCluster.replica(leader).resume();
    const response = client.responseTo(read);
    expect(response.result).toMatchObject({ data: Uint8Array.of(110), stat: { version: 1 } });
    testCluster.assertHealthy();
  });
});

describe('a blocked event loop', () => {
  test.each(['leader', 'follower'])('S56 blocking the %s for 200 ms causes no election and loses no session or request', (role) => {
    const { testCluster, leader, others } = cluster();
    const paused = role === 'leader' ? leader : (others[0] ?? 0);
    const term = testCluster.leader?.engine?.status().term;
    const client = new TestClient(testCluster).open(paused, 4_000);
    client.do(create('/e', '', 'ephemeral'));
    for (let round = 0; round < 20; round += 1) {
      testCluster.replica(paused).pause();
      testCluster.clock.run(200);
      testCluster.replica(paused).resume();
      testCluster.clock.run(100);
      client.ping();
    }
    expect([testCluster.leader?.id, testCluster.leader?.engine?.status().term]).toEqual([leader, term]);
    expect(client.ended).toBeNull();
    expect(client.do({ type: 'exists', path: '/e', watch: false }).code).toBe(0);
    testCluster.assertHealthy();
  });

  test('S56 blocking the leader for 2 s causes an election; the old leader steps down and no session expires', () => {
    const { testCluster, leader, others } = cluster();
    const here = new TestClient(testCluster).open(leader, 4_000);
    const followerClient = new TestClient(testCluster).open(others[0] ?? 0, 4_000);
    here.do(create('/here', '', 'ephemeral'));
    followerClient.do(create('/there', '', 'ephemeral'));
    testCluster.replica(leader).pause();
    testCluster.clock.until(() => others.some((id) => testCluster.replica(id).engine?.status().role === 'leader'), 1_000);
    expect(followerClient.do(create('/meanwhile')).code).toBe(0);
    testCluster.clock.run(1_000);
    testCluster.replica(leader).resume();
    testCluster.clock.run(200);
    expect(testCluster.replica(leader).engine?.status().role).toBe('follower');
    for (let round = 0; round < 5; round += 1) {
      here.ping();
      followerClient.ping();
      testCluster.clock.run(1_300);
    }
    expect([here.ended, followerClient.ended]).toEqual([null, null]);
    for (const path of ['/here', '/there']) expect(exists(testCluster, leader, path)).toBe(0);
    testCluster.untilConverged();
    testCluster.assertHealthy();
  });
});
