import { TestCluster, type TestReplica } from '../testing/test-cluster';

function running(count = 3): { readonly cluster: TestCluster; readonly leader: TestReplica; readonly others: readonly TestReplica[] } {
  const cluster = TestCluster.started(count);
  const { leader } = cluster;
  if (leader === undefined) throw new Error('no leader');
  return { cluster, leader, others: cluster.replicas.filter((replica) => replica !== leader) };
}

function transfer(cluster: TestCluster, replica: TestReplica, to: number | null): string {
  let response = '';
  replica.engine?.transferLeadership(to, (result) => {
    response = result.ok ? `replica ${result.value} leads` : result.message;
  });
  cluster.clock.until(() => response !== '', 60_000);
  return response;
}

test('transfers leadership to the requested voter, or to the most up-to-date voter by default', () => {
  const { cluster, leader, others } = running();
  const [one, other] = others.map(({ id }) => id);
  expect(transfer(cluster, leader, other ?? 0)).toBe(`replica ${other} leads`);
  cluster.untilReady();
  expect(cluster.leader?.id).toBe(other);
  const next = transfer(cluster, cluster.replica(other ?? 0), null);
  expect([`replica ${one} leads`, `replica ${leader.id} leads`]).toContain(next);
});

test('every voter tells transfers from failovers', () => {
  const { cluster, leader, others } = running();
  const counts = (): number[][] => others.map(({ leaderChanges, leaderTransfers }) => [leaderChanges, leaderTransfers]);
  for (const to of [...others, leader]) {
    transfer(cluster, cluster.leader ?? leader, to.id);
    cluster.clock.run(200);
  }
  expect([...counts(), [leader.leaderChanges, leader.leaderTransfers]]).toEqual(Array(3).fill([3, 3]));
  leader.crash();
  cluster.clock.run(2_000);
  expect(counts()).toEqual(Array(2).fill([4, 3]));
});

test('a follower names the leader, and an invalid target is rejected', () => {
  const { cluster, leader, others } = running();
  expect(transfer(cluster, others[0] ?? leader, null)).toBe(
    `replica ${others[0]?.id} is not the leader; send the request to replica ${leader.id}`,
  );
  expect(transfer(cluster, leader, 9)).toContain('cannot transfer leadership: replica 9 is not a voter;');
  expect(transfer(cluster, leader, leader.id)).toBe(`replica ${leader.id} leads`);
  const alone = running(1);
  expect(transfer(alone.cluster, alone.leader, null)).toContain('cannot transfer leadership: there is no other voter;');
});

test('reports an error if the target is down', () => {
  const { cluster, leader, others } = running();
  others[0]?.kill();
  expect(transfer(cluster, leader, others[0]?.id ?? 0)).toBe(
    `leadership transfer timed out: replica ${others[0]?.id} did not respond, so replica ${leader.id} is still the leader`,
  );
  expect(cluster.leader?.id).toBe(leader.id);
});
