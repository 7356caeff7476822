import { SkippedRanges, type ClusterConfig, type Member, type Raft } from '@grove/raft';
import { ErrorCode } from '@grove/wire';
import { memberContextOf } from '../testing/engine-context';
import { TestClient, create } from '../testing/test-client';
import { TestCluster, type TestReplica } from '../testing/test-cluster';
import { promotion } from './configuration-rules';

/** Edits the leader's membership and waits until the leader has appended the change. */
function change(testCluster: TestCluster, edit: (members: readonly Member[]) => readonly Member[]): void {
  const { consensus, raft } = memberContextOf(testCluster.leader?.engine);
  testCluster.clock.until(() => {
    const config: ClusterConfig = { members: edit(raft.config.members) };
    // Raft rejects the proposal until the previous configuration change is committed.
    consensus.step({ type: 'proposeConfig', config });
    return raft.config === config;
  });
}

function cluster(): { testCluster: TestCluster; out: TestReplica; client: TestClient } {
  const testCluster = TestCluster.started(3);
  const out = testCluster.replicas.find((replica) => replica !== testCluster.leader);
  if (out === undefined) throw new Error('no follower');
  const client = new TestClient(testCluster).open(out.id);
  expect(client.do(create('/before')).code).toBe(0);
  return { testCluster, out, client };
}

test("a replica that is removed and added again continues forwarding its clients' writes", () => {
  const { testCluster, out, client } = cluster();
  let member: Member | undefined;
  change(testCluster, (members) => {
    member = members.find(({ id }) => id === out.id);
    return members.filter(({ id }) => id !== out.id);
  });
  testCluster.clock.run(300);
  expect(client.ended?.message).toContain('removed');
  change(testCluster, (members) => [...members, ...(member === undefined ? [] : [{ ...member, voter: false }])]);
  testCluster.untilReady();
  expect(client.attach(out.id).do(create('/after')).code).toBe(0);
  testCluster.untilConverged();
  // Check that the log stays short. If the state had lost the number of this replica's last forwarded entry, every later write would appear
  // to follow a gap and would be resent forever.
  expect(out.engine?.status().commitIndex).toBeLessThan(40);
  testCluster.clock.until(() => out.engine?.status().config.members.every(({ voter }) => voter) === true);
  testCluster.assertHealthy();
});

test('a removed learner soon stops treating its former leader as available', () => {
  const { testCluster, out, client } = cluster();
  change(testCluster, (members) => members.map((member) => (member.id === out.id ? { ...member, voter: false } : member)));
  // Remove the demoted replica before the leader promotes it again.
  change(testCluster, (members) => members.filter(({ id, voter }) => id !== out.id || voter));
  expect(out.engine?.status().role).toBe('learner');
  // The removed learner receives no more entries, so it never answers this write.
  client.add(create('/lost'));
  client.flush();
  testCluster.clock.until(() => client.ended !== null);
  expect(client.ended?.code).toBe(ErrorCode.CONNECTIONLOSS);
  expect(out.engine?.status().ready).toBe(false);
  // The retry on another replica succeeds.
  client.attach(testCluster.leader?.id ?? 0);
  expect(client.do(create('/lost'), { sequence: 2 }).code).toBe(0);
  testCluster.assertHealthy();
});

test('a learner that cannot be promoted does not block other promotions', () => {
  const member = (id: number, voter = false): Member => ({ id, incarnation: `v${id}`, voter, peerAddress: '', clientAddress: '' });
  const raft = {
    config: { members: [member(1, true), member(2), member(3)] },
    commitIndex: 10,
    distances: new SkippedRanges(),
    matchIndexOf: () => 9,
    // Replica 2 is unreachable.
    blockerOf: ({ members }: ClusterConfig) => (members[1]?.voter === true ? { kind: 'notAllowed', text: '' } : null),
  };
  expect(promotion(raft as unknown as Raft)?.members.map(({ voter }) => voter)).toEqual([true, false, true]);
});
