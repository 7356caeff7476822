import type { Core, LeaderState } from './core';
import { beginRound } from './heartbeat';
import { Progress } from './progress';
import { LeaderReads } from './read-queue';

/**
 * Makes this replica the leader after it has won an election, and appends a no-op entry. The no-op is needed because a leader may only
 * commit an entry of its own term by counting replicas. Committing the no-op also commits all earlier entries (Raft §3.6.2, §6.4).
 */
export function becomeLeader(core: Core): void {
  const noop = core.log.lastIndex + 1;
  core.candidacy = null;
  core.overdueElection = null;
  core.role = 'leader';
  core.leader = core.options.id;
  core.leaderContactMs = -Infinity;
  core.fastElection = false;
  core.redialled = false;
  core.incoming = null;
  core.leading = {
    noopIndex: noop,
    peers: new Map(),
    reads: new LeaderReads(),
    announcedIndex: 0,
    round: 0,
    heartbeatDueMs: core.nowMs,
    quorumCheckFromMs: core.nowMs + core.options.electionTimeoutMsMax,
    postponedAtMs: -Infinity,
    transfer: null,
    successorRequests: { asked: [], nextMs: -Infinity },
  };
  syncPeers(core, core.leading);
  core.appendAsLeader('noop', 1, new Uint8Array(0));
  core.reportRole();
  // Send heartbeats immediately to stop competing elections. Heartbeats use a separate connection, so log replication cannot delay them.
  beginRound(core, core.leading);
}

/**
 * Updates the per-follower replication progress to match the current configuration. A member whose incarnation (data directory ID) has
 * changed starts with fresh progress.
 */
export function syncPeers(core: Core, leading: LeaderState): void {
  const { peers } = leading;
  const members = new Map(core.config.members.filter((member) => member.id !== core.options.id).map((member) => [member.id, member]));
  for (const [id, progress] of peers) {
    if (members.get(id)?.incarnation !== progress.incarnation) peers.delete(id);
  }
  for (const [id, member] of members) {
    if (peers.has(id)) continue;
    peers.set(id, new Progress(member.incarnation, core.log.lastIndex + 1, core.nowMs, core.options.electionTimeoutMsMax));
  }
}
