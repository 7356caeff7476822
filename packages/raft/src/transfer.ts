import type { Core, LeaderState } from './core';
import type { ReplicaId } from './types';

/**
 * Starts a leadership transfer (Raft §3.10): the leader stops accepting proposals, waits until the target has caught up, and then asks the
 * target to start an election immediately.
 */
export function transferLeadership(core: Core, to: ReplicaId | null): void {
  const { leading } = core;
  if (leading === null) return;
  const target = to ?? mostCaughtUp(core, leading, core.nowMs - core.options.electionTimeoutMsMax);
  if (target === null || !core.isOtherVoter(target)) {
    core.note(
      `cannot transfer leadership: ${target === null ? 'no other voter is reachable' : `replica ${target} is the current leader or not a voter`}`,
    );
    return;
  }
  leading.transfer = { to: target, deadlineMs: core.nowMs + core.options.electionTimeoutMsMax, sent: false };
}

/** Sends `timeoutNow` once the target has caught up, or aborts the transfer at its deadline. */
export function driveTransfer(core: Core, leading: LeaderState): void {
  const { transfer } = leading;
  if (transfer === null) return;
  if (core.nowMs >= transfer.deadlineMs || !core.isOtherVoter(transfer.to)) {
    leading.transfer = null;
    core.note(`leadership transfer to replica ${transfer.to} failed; accepting proposals again`);
    return;
  }
  if (transfer.sent || leading.peers.get(transfer.to)?.match !== core.log.lastIndex) return;
  transfer.sent = true;
  core.send(transfer.to, { type: 'timeoutNow', term: core.term });
}

/** Asks the most up-to-date follower, if there is one, to start an election. Returns that follower. */
export function requestSuccessor(core: Core): ReplicaId | null {
  const { leading } = core;
  if (leading === null) return null;
  const target = mostCaughtUp(core, leading, core.nowMs - core.options.electionTimeoutMsMin);
  if (target !== null) core.send(target, { type: 'timeoutNow', term: core.term });
  return target;
}

/** Requests a successor, and then steps down. */
export function handOver(core: Core, reason: string): void {
  if (core.leading === null) return;
  const target = requestSuccessor(core);
  core.stepDown(target === null ? reason : `${reason}; transferring leadership to replica ${target}`);
}

/**
 * Returns the time at which the leader gives up because of its disk. If the followers commit without that disk, a successor will do better.
 * Otherwise, they are probably down or equally slow, so the limit doubles. It cannot be lifted, because a healthy follower may be cut off
 * from the leader, or may need blocks that the leader cannot read.
 */
export function diskDeadlineMs(core: Core): number {
  const { persists, diskStallsAtMs } = core;
  if (persists.count === 0 || core.isSoleVoter) return Infinity;
  return core.commitIndex > persists.durableIndex ? diskStallsAtMs : diskStallsAtMs + (diskStallsAtMs - persists.progressMs);
}

/**
 * Gives up leadership if the disk is stalled. A leader with a stalled disk cannot persist anything, yet its heartbeats would prevent a new
 * election. A sole voter remains the leader because no replica could replace it.
 */
export function checkDisk(core: Core): void {
  if (core.leading === null || core.nowMs < diskDeadlineMs(core)) return;
  handOver(core, `disk stalled for ${Math.round(core.nowMs - core.persists.progressMs)} ms`);
}

/** Returns the voter, other than the leader, that has the longest log among the voters that responded after `sinceMs`. */
function mostCaughtUp(core: Core, leading: LeaderState, sinceMs: number): ReplicaId | null {
  let best: ReplicaId | null = null;
  let bestMatch = -1;
  for (const [id, progress] of leading.peers) {
    if (!core.isOtherVoter(id) || progress.lastContactMs <= sinceMs || progress.match <= bestMatch) continue;
    best = id;
    bestMatch = progress.match;
  }
  return best;
}
