import type { Membership, MembershipChange } from '@grove/wire';
import type { MembershipCall, SessionResult } from '../api';
import { SUPER_IDENTITY } from '../authentication/caller';
import { memberContextOf } from './engine-context';
import { TestCluster, type TestReplica } from './test-cluster';

const NO_SECRET = new Uint8Array(0);
export const ROOT = 'CN=root';
export const superuser: MembershipCall = {
  sessionId: 0,
  sessionSecret: NO_SECRET,
  linearizable: true,
  minZxid: 0,
  caller: { identities: [`x509:${ROOT}`] },
};
export const ordinaryCaller: MembershipCall = { ...superuser, caller: { identities: ['ip:10.0.0.1', SUPER_IDENTITY] } };

export const address = (replica: number, host = `r${replica}`) => ({ replica, peerAddress: `${host}:7420`, clientAddress: `${host}:7410` });
export const change = (of: Partial<MembershipChange>): MembershipChange => ({
  version: null,
  joining: [],
  leaving: [],
  members: null,
  ...of,
});

export interface PendingChange {
  result: SessionResult<Membership> | null;
}

export function requestChange(replica: TestReplica, of: Partial<MembershipChange>, call = superuser): PendingChange {
  const pending: PendingChange = { result: null };
  replica.engine?.changeMembers(call, change(of), (result) => {
    pending.result = result;
  });
  return pending;
}

export function cluster(size = 3): { testCluster: TestCluster; leader: TestReplica; follower: TestReplica; other: TestReplica } {
  const testCluster = TestCluster.started(size, { superuserX509: ROOT });
  const { leader } = testCluster;
  const [follower, other] = testCluster.replicas.filter((replica) => replica !== leader);
  if (leader === undefined) throw new Error('no leader');
  return { testCluster, leader, follower: follower ?? leader, other: other ?? leader };
}

export function outcome(testCluster: TestCluster, pending: PendingChange): SessionResult<Membership> {
  testCluster.clock.until(() => pending.result !== null, 20_000);
  if (pending.result === null) throw new Error('no response');
  return pending.result;
}

export function awaitSuccess(testCluster: TestCluster, pending: PendingChange): Membership {
  const result = outcome(testCluster, pending);
  if (!result.ok) throw new Error(`${result.code} ${result.message}`);
  return result.value;
}

export function codeOf(testCluster: TestCluster, pending: PendingChange): number {
  const result = outcome(testCluster, pending);
  return result.ok ? 0 : result.code;
}

export const membersOf = ({ members }: Membership) => members.map(({ replica, voter }) => (voter ? replica : -replica));

/** Returns the member IDs in a replica's latest configuration, committed or not. The IDs of learners are negated. */
export function latestMembers({ engine }: TestReplica): number[] {
  return memberContextOf(engine).raft.config.members.map(({ id, voter }) => (voter ? id : -id));
}

/** Returns the member IDs in a replica's status. The IDs of learners are negated. */
export function seenBy(replica: TestReplica | undefined): number[] {
  return replica?.engine?.status().config.members.map(({ id, voter }) => (voter ? id : -id)) ?? [];
}

export function list(testCluster: TestCluster, replica: TestReplica): Membership {
  const pending: PendingChange = { result: null };
  replica.engine?.listMembers(ordinaryCaller, (result) => {
    pending.result = result;
  });
  return awaitSuccess(testCluster, pending);
}
