import type { Availability } from '../peers/availability';

/** A voter, or a learner that will become one. */
export interface MemberState {
  readonly replica: number;
  readonly votes: boolean;
  readonly availability: Availability | 'down';
  /** True for a pod beyond the StatefulSet's replica count. Such a pod leaves the membership before it exits. */
  readonly isScaledAway: boolean;
}

export interface ExitFacts {
  readonly replica: number;
  /** True if this replica is up, as `notUpReason` defines it. */
  readonly isReady: boolean;
  /** How long this replica has been without a leader, or null if it has one. */
  readonly leaderlessMs: number | null;
  /** True if the StatefulSet is scaled to 0, or it or its namespace is deleted, so no replica will return. */
  readonly isClusterStopping: boolean;
  /** The members, including this replica and excluding observers. */
  readonly members: readonly MemberState[];
}

export type ExitDecision =
  | { readonly type: 'exit'; readonly reason: string }
  /** `awaited` are the members that the quorum cannot rely on now. */
  | { readonly type: 'wait'; readonly awaited: readonly MemberState[] };

/** A majority that is reachable but has elected no leader for this long is not a working quorum. */
const ELECTION_MS_MAX = 5_000;
/** The smallest number of voters that tolerates the exit of one. */
const TOLERANT_VOTERS_MIN = 3;

/** Decides whether a replica that was asked to shut down may exit now, or whether the quorum depends on it. */
export function decideExit({ replica, isReady, leaderlessMs, isClusterStopping, members }: ExitFacts): ExitDecision {
  const voters = members.filter(({ votes }) => votes);
  const self = voters.find((member) => member.replica === replica);
  if (self === undefined) return exit('this replica is not a voter');
  if (isClusterStopping) return exit('the StatefulSet is scaled to 0 or is being deleted, or the pod has lost access to it');
  const isUp = ({ availability }: MemberState): boolean => availability !== 'down';
  if (leaderlessMs !== null && (leaderlessMs >= ELECTION_MS_MAX || !isMajority(voters, isUp))) return exit('the cluster has no quorum');

  // Waiting replicas exit in descending order of their IDs. A replica that is not ready or is scaled away does not wait for its turn,
  // because no other replica relies on it.
  const precedes = (member: MemberState): boolean => isReady && !self.isScaledAway && member.replica > replica;
  const stays = (member: MemberState): boolean =>
    member !== self && (member.availability === 'ready' || (member.availability === 'waiting' && !precedes(member)));
  const remaining = self.isScaledAway ? members.filter(({ isScaledAway }) => !isScaledAway) : members;
  const remainingVoters = remaining.filter(({ votes }) => votes);
  if (isMajority(remainingVoters, stays)) return exit('the other voters form a quorum');

  // A running learner is about to vote, for example after it has lost its data directory.
  const expected = remaining.filter((member) => member.votes || isUp(member));
  if (!self.isScaledAway && expected.length < TOLERANT_VOTERS_MIN) return exit('a cluster of one or two voters needs every voter');
  return { type: 'wait', awaited: expected.filter((member) => member !== self && !(member.votes && stays(member))) };
}

function exit(reason: string): ExitDecision {
  return { type: 'exit', reason };
}

function isMajority(voters: readonly MemberState[], counts: (member: MemberState) => boolean): boolean {
  return voters.filter(counts).length * 2 > voters.length;
}
