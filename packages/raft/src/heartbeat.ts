import { requestAppend } from './append';
import type { Core, LeaderState } from './core';
import type { Message, ReplicaId } from './types';

type Heartbeat = Extract<Message, { type: 'heartbeat' }>;
type HeartbeatReply = Extract<Message, { type: 'heartbeatReply' }>;

/**
 * Sends a round of heartbeats to all members (Raft §3.4). Replies echo the round number, and replies from a quorum confirm that this
 * replica was still the leader when the round began (§6.4). Reads that are waiting for this confirmation are attached to the round.
 */
export function beginRound(core: Core, leading: LeaderState): void {
  leading.round += 1;
  leading.heartbeatDueMs = core.nowMs + core.options.heartbeatIntervalMs;
  if (core.ready) leading.reads.join(leading.round, Math.max(core.commitIndex, leading.announcedIndex));
  for (const [id, progress] of leading.peers) {
    const commitIndex = Math.min(progress.match, core.commitIndex);
    // If this is less than a notice has carried, the notice is sent again, in case it was lost.
    progress.sentCommit = commitIndex;
    core.send(id, { type: 'heartbeat', term: core.term, commitIndex, round: leading.round });
  }
}

/**
 * Sends the new commit index to the followers immediately instead of with the next append, because the followers' clients are waiting for
 * the commit. The heartbeat has round number 0, which means that no reply is needed. A notice also covers blocks that the follower has not
 * acknowledged, because it can apply them while its disk is slow. A follower that has committed early needs no notice.
 */
export function broadcastCommit(core: Core, leading: LeaderState): void {
  for (const [id, progress] of leading.peers) {
    const commitIndex = Math.min(progress.next - 1, core.commitIndex);
    const committedEarly = Math.min(progress.match, progress.announcedIndex);
    if (progress.state !== 'replicate' || commitIndex <= Math.max(progress.sentCommit, committedEarly)) continue;
    progress.sentCommit = commitIndex;
    core.send(id, { type: 'heartbeat', term: core.term, commitIndex, round: 0 });
  }
}

export function onHeartbeat(core: Core, from: ReplicaId, heartbeat: Heartbeat): void {
  const { following } = core;
  following.leaderCommit = Math.max(following.leaderCommit, heartbeat.commitIndex);
  if (heartbeat.round === 0) return;
  // Only a voter's reply may confirm reads, so a non-voter replies with round 0. Otherwise, a replica whose data directory was wiped could
  // be counted as the voter that previously had its ID, although it has lost that voter's term and vote.
  core.send(from, { type: 'heartbeatReply', term: core.term, round: core.isVoter ? heartbeat.round : 0 });
  if (core.incoming !== null) return;
  // After a follower restarts, the leader assumes that the follower's log still matches its own, but the follower has not verified this.
  // The follower therefore requests an append, so that it can compare the two logs.
  const matchUnverified = heartbeat.commitIndex > following.matched;
  // To know when its damaged log is complete again, a replica needs the leader's actual commit index. Only appends carry that index;
  // heartbeats cap it at what the follower has acknowledged.
  const needsCommitIndex = core.damaged && !following.appendReceived;
  following.appendReceived = false;
  if (matchUnverified) requestAppend(core, from, heartbeat.commitIndex);
  else if (needsCommitIndex) requestAppend(core, from, following.matched);
}

export function onHeartbeatReply(core: Core, from: ReplicaId, reply: HeartbeatReply): void {
  const progress = core.leading?.peers.get(from);
  if (progress === undefined || reply.term !== core.term) return;
  progress.recordContact(core.nowMs);
  progress.lastHeartbeatReplyMs = core.nowMs;
  progress.ackedRound = Math.max(progress.ackedRound, reply.round);
}

/** Returns the latest heartbeat round acknowledged by a quorum, including the leader. */
export function confirmedRound(core: Core, leading: LeaderState): number {
  return core.reachedByQuorum((voter) => {
    if (voter === core.options.id) return core.isVoter ? leading.round : 0;
    return leading.peers.get(voter)?.ackedRound ?? 0;
  });
}
