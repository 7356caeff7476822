import type { Core } from './core';
import { postponeQuorumCheck } from './lease';
import { onFollowerReset } from './replication';
import type { ReplicaId } from './types';

/**
 * Handles a connection reset. If the peer is the leader, it has probably crashed, so this replica stops honoring the leader's lease, tries
 * once to reconnect, and starts a pre-vote within milliseconds. This is harmless if the leader is still alive: replicas that still receive
 * the leader's messages reject the pre-vote, and the leader's next message restores the lease.
 */
export function onPeerReset(core: Core, peer: ReplicaId): void {
  core.unreachable.add(peer);
  if (core.leading !== null) {
    onFollowerReset(core, peer);
    return;
  }
  if (peer !== core.leader) return;
  core.leaderContactMs = -Infinity;
  if (!core.redialled) {
    core.redialled = true;
    core.effects.push({ type: 'redial', peer });
  }
  if (!core.fastElection && core.canCampaign) {
    core.fastElection = true;
    core.scheduleElection();
  }
}

/**
 * Prevents a pause of this process from being mistaken for a peer failure. After a late tick, timeouts are suspended for one heartbeat
 * interval, because messages from the peers may still be queued. A leader that was paused for longer than an election timeout may have been
 * replaced, so it starts a heartbeat round immediately and checks its quorum after that round.
 */
export function detectLocalPause(core: Core, dueMs: number, lastStepMs: number): void {
  const { heartbeatIntervalMs, electionTimeoutMsMin, electionTimeoutMsMax } = core.options;
  const late = core.nowMs - dueMs > heartbeatIntervalMs;
  if (late) core.persists.discountPause(dueMs, core.nowMs);
  // Suspend timeouts at most once per election timeout, so that a replica whose ticks are always late still detects failures.
  const suspends = late && core.nowMs - core.timeoutsSuspendedUntilMs > electionTimeoutMsMax;
  if (suspends) {
    core.timeoutsSuspendedUntilMs = core.nowMs + heartbeatIntervalMs;
    // Postpone the election as well, unless it is a fast election. A fast election follows a connection reset, which is direct evidence
    // that the leader has failed.
    if (!core.fastElection) core.electionDeadlineMs = Math.max(core.electionDeadlineMs, core.timeoutsSuspendedUntilMs);
  }
  if (core.leading === null) return;
  if (core.nowMs - lastStepMs > electionTimeoutMsMax) {
    postponeQuorumCheck(core, core.leading, electionTimeoutMsMin);
    core.leading.heartbeatDueMs = core.nowMs;
  } else if (suspends) postponeQuorumCheck(core, core.leading, heartbeatIntervalMs);
}
