import type { Candidacy, Core } from './core';
import { becomeLeader } from './leader';
import { holdsLease } from './lease';
import type { Message, ReplicaId } from './types';

type Vote = Extract<Message, { type: 'vote' }>;
type VoteReply = Extract<Message, { type: 'voteReply' }>;

/** Starts a campaign after an election timeout, or for a leadership transfer. */
export function campaign(core: Core, transfer: boolean): void {
  if (!core.canCampaign || core.incoming?.installing === true) {
    core.scheduleElection();
    return;
  }
  // A candidate must persist its own vote, so do not campaign while the disk is stalled.
  if (core.diskStalled || core.isVotePending) {
    core.scheduleElection();
    return;
  }
  if (transfer) startElection(core, true);
  else startPreVote(core);
}

/**
 * Starts a pre-vote, which tests whether this replica could win an election, but does not increment the term (Raft §9.6). This keeps a
 * partitioned replica from returning with a higher term that deposes a healthy leader. Pre-votes granted in earlier attempts for the same
 * term still count, so a pre-vote can succeed even if replies take longer than the retry interval.
 */
function startPreVote(core: Core): void {
  const term = core.term + 1;
  const earlier = core.candidacy;
  const candidacy: Candidacy =
    earlier !== null && earlier.phase === 'pre' && earlier.term === term
      ? earlier
      : { phase: 'pre', term, granted: new Set([core.options.id]), refused: new Set(), ownVoteToken: 0 };
  if (candidacy !== earlier) {
    core.becomeCandidate(core.term);
    core.candidacy = candidacy;
  }
  core.scheduleElection();
  if (core.isQuorum((voter) => candidacy.granted.has(voter))) {
    startElection(core, false);
    return;
  }
  const { index, term: lastTerm } = core.log.last;
  for (const voter of core.voters) {
    if (voter === core.options.id || candidacy.granted.has(voter)) continue;
    requestVote(core, voter, { type: 'vote', term, preVote: true, lastIndex: index, lastTerm, transfer: false });
  }
}

/**
 * Starts an election (Raft §3.4). The candidate counts its own vote and sends its vote requests only after that vote is durable. Otherwise
 * a crash could let this replica vote twice in one term.
 */
function startElection(core: Core, transfer: boolean): void {
  core.becomeCandidate(core.term + 1);
  core.vote(core.options.id);
  const token = core.persist([], null);
  core.candidacy = { phase: 'real', term: core.term, granted: new Set(), refused: new Set(), ownVoteToken: token };
  core.restartElectionTimer();
  const { index, term: lastTerm } = core.log.last;
  for (const voter of core.voters) {
    if (voter === core.options.id) continue;
    requestVote(core, voter, { type: 'vote', term: core.term, preVote: false, lastIndex: index, lastTerm, transfer }, token);
  }
}

/**
 * Sends a vote request. The request includes the recipient's incarnation (data directory ID), because replica IDs can be reused. The
 * candidate's configuration decides who may vote (§4.2.1), because the election may need the vote of a new voter that has not yet learned
 * of its promotion.
 */
function requestVote(core: Core, voter: ReplicaId, vote: Vote, after = 0): void {
  const voterIncarnation = core.config.members.find(({ id }) => id === voter)?.incarnation ?? '';
  core.send(voter, voterIncarnation === '' ? vote : { ...vote, voterIncarnation }, after);
}

/**
 * Returns true if this replica is eligible to vote on the request. If the request includes an incarnation (data directory ID), it must
 * match this replica's incarnation. Otherwise, this replica must be a voter in its own configuration. A replica with a damaged log
 * never votes, because it may have lost acknowledged entries.
 */
function mayVote(core: Core, { voterIncarnation = '' }: Vote): boolean {
  return voterIncarnation === '' ? core.canVote : !core.damaged && voterIncarnation === core.options.incarnation;
}

/** Counts the candidate's own vote once it is durable. */
export function onOwnVotePersisted(core: Core): void {
  const { candidacy } = core;
  if (candidacy === null || candidacy.phase !== 'real' || !core.persists.isDurable(candidacy.ownVoteToken)) return;
  if (candidacy.granted.has(core.options.id)) return;
  candidacy.granted.add(core.options.id);
  countVotes(core, candidacy);
}

/** Handles a vote or pre-vote request (Raft §3.4, §3.6.1, §9.6). */
export function onVote(core: Core, from: ReplicaId, vote: Vote): void {
  if (vote.preVote) {
    const isTermOver = core.leading === null && !holdsLease(core) && !core.isVotePending;
    const granted = vote.term > core.term && isTermOver && mayVote(core, vote) && isUpToDate(core, vote);
    core.send(from, { type: 'voteReply', term: granted ? vote.term : core.term, preVote: true, granted });
    breakPreVoteTie(core, from, vote, granted);
    return;
  }
  // While the current leader's lease is valid, reject every vote request unless it is part of a leadership transfer (§3.10, §4.2.3).
  const barred = vote.term > core.term && !vote.transfer && holdsLease(core);
  if (vote.term < core.term || barred) {
    core.send(from, { type: 'voteReply', term: core.term, preVote: false, granted: false });
    return;
  }
  if (vote.term > core.term) core.becomeFollower(vote.term, null);
  const free = core.votedFor === from || (core.votedFor === null && core.leader === null);
  const granted = free && mayVote(core, vote) && isUpToDate(core, vote);
  if (granted && core.votedFor !== from) core.vote(from);
  // After granting a vote, postpone this replica's own campaign to give the candidate time to win.
  if (granted) {
    if (core.candidacy !== null) core.becomeFollower(core.term, null);
    core.restartElectionTimer();
  }
  core.send(from, { type: 'voteReply', term: core.term, preVote: false, granted });
}

/**
 * Breaks the tie between two simultaneous pre-votes, which could otherwise both succeed and lead to a split vote. The candidate with the
 * more up-to-date log wins the tie. If the logs are equal, the candidate with the higher ID wins. The winner also counts its rival's
 * request as a granted pre-vote, because the rival is a voter that has no live leader and would therefore grant the pre-vote.
 */
function breakPreVoteTie(core: Core, from: ReplicaId, vote: Vote, granted: boolean): void {
  const { candidacy } = core;
  const rivals = candidacy !== null && candidacy.phase === 'pre' && candidacy.term === vote.term;
  if (rivals && hasPriority(core, from, vote)) {
    if (!core.isOtherVoter(from)) return;
    candidacy.granted.add(from);
    countVotes(core, candidacy);
  } else if (granted && candidacy?.phase !== 'real' && !core.hasYielded) {
    core.candidacy = null;
    core.yieldToCandidate();
  }
}

/** Returns true if this replica takes priority over a simultaneous candidate. */
function hasPriority(core: Core, other: ReplicaId, vote: Vote): boolean {
  const { index, term } = core.log.last;
  if (vote.lastTerm !== term) return term > vote.lastTerm;
  return vote.lastIndex === index ? core.options.id > other : index > vote.lastIndex;
}

export function onVoteReply(core: Core, from: ReplicaId, reply: VoteReply): void {
  if (reply.term > core.term && !(reply.preVote && reply.granted)) {
    core.becomeFollower(reply.term, null);
    // Postpone this replica's next campaign, because another replica may be campaigning in the newer term.
    core.yieldToCandidate();
    return;
  }
  const candidacy = !reply.preVote && reply.granted ? (core.overdueElection ?? core.candidacy) : core.candidacy;
  if (candidacy === null || reply.preVote !== (candidacy.phase === 'pre') || !core.isOtherVoter(from)) return;
  if (!reply.granted) {
    if (candidacy.phase === 'real' && reply.term === candidacy.term) {
      candidacy.refused.add(from);
      countVotes(core, candidacy);
    }
    return;
  }
  if (reply.term !== candidacy.term) return;
  candidacy.granted.add(from);
  countVotes(core, candidacy);
}

function countVotes(core: Core, candidacy: Candidacy): void {
  if (core.isQuorum((voter) => candidacy.granted.has(voter))) {
    if (candidacy.phase === 'pre') startElection(core, false);
    else becomeLeader(core);
  } else if (candidacy.phase === 'real' && isLost(core, candidacy)) {
    // The election is lost, so schedule another. After a leader crash, the retry uses a short delay instead of a full election timeout.
    core.candidacy = null;
    core.scheduleElection();
  }
}

/**
 * Returns true if the candidate can no longer reach a quorum. Once any voter has rejected the request, unreachable voters count as
 * rejections too.
 */
function isLost(core: Core, candidacy: Candidacy): boolean {
  if (candidacy.refused.size === 0) return false;
  return !core.isQuorum((voter) => candidacy.granted.has(voter) || !(candidacy.refused.has(voter) || core.unreachable.has(voter)));
}

/** A leader must have all committed blocks, so a candidate's log must be at least as up to date as the voter's (Raft §3.6.1). */
function isUpToDate(core: Core, vote: Vote): boolean {
  const { index, term } = core.log.last;
  return vote.lastTerm > term || (vote.lastTerm === term && vote.lastIndex >= index);
}
