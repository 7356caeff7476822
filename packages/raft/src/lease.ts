import type { Core, LeaderState } from './core';
import type { ReplicaId } from './types';

/**
 * Returns true if the current leader is presumed to be alive, which is called holding the lease. A follower holds the lease if it has
 * received a message from the leader within the minimum election timeout. The leader holds it if it has received messages from a quorum
 * within that time. A replica that holds the lease rejects vote requests (Raft §4.2.3), so a disconnected replica cannot depose a healthy
 * leader.
 *
 * The lease only prevents needless elections. Safety never depends on it: reads are confirmed by a heartbeat round, not by a clock.
 */
export function holdsLease(core: Core): boolean {
  const since = core.nowMs - core.timeoutFactor * core.options.electionTimeoutMsMin;
  if (core.leading !== null) return core.isQuorum((voter) => isActiveSince(core, voter, since));
  return core.leader !== null && core.leaderContactMs > since;
}

/**
 * Returns true if the leader has received a message from `voter` after `sinceMs`. The leader itself always counts as active, provided that
 * it is a voter.
 */
export function isActiveSince(core: Core, voter: ReplicaId, sinceMs: number): boolean {
  if (voter === core.options.id) return core.isVoter;
  return (core.leading?.peers.get(voter)?.lastContactMs ?? -Infinity) > sinceMs;
}

/**
 * Gives the peers time to respond after a local pause. Has no effect unless a quorum has responded since the previous postponement, because
 * an isolated leader that keeps pausing would otherwise never step down.
 */
export function postponeQuorumCheck(core: Core, leading: LeaderState, delayMs: number): void {
  if (!core.isQuorum((voter) => isActiveSince(core, voter, leading.postponedAtMs))) return;
  leading.postponedAtMs = core.nowMs;
  leading.quorumCheckFromMs = Math.max(leading.quorumCheckFromMs, core.nowMs + delayMs);
}

/**
 * Implements check-quorum (Raft §6.2). The leader steps down if it has not received messages from a quorum within an election timeout, so
 * that its clients look for a new leader. Acknowledgements alone count for only two timeouts: they use another connection than heartbeat
 * replies, without which the leader can confirm neither a read nor a session.
 */
export function checkQuorum(core: Core): void {
  const { leading } = core;
  if (leading === null || core.nowMs < leading.quorumCheckFromMs) return;
  const timeoutMs = core.timeoutFactor * core.options.electionTimeoutMsMax;
  const since = core.nowMs - timeoutMs;
  const replySince = since - timeoutMs;
  const isActive = (voter: ReplicaId): boolean =>
    isActiveSince(core, voter, since) && (leading.peers.get(voter)?.lastHeartbeatReplyMs ?? Infinity) > replySince;
  if (core.isQuorum(isActive)) return;
  const activeCount = core.voters.filter(isActive).length;
  core.stepDown(`only ${activeCount} of ${core.voters.length} voters responded within ${timeoutMs} ms`);
}
