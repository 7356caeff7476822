import type { Core, LeaderState } from './core';
import type { ReplicaId } from './types';
import { campaign } from './vote';

/** For this long, a follower that has not taken over is asked again only after the others. */
const REQUESTS_KEPT_ELECTION_TIMEOUTS = 10;
/** A leader rides out a stall of its disk for this long. After an election, it could not store the new term, and so would serve nobody. */
const HIDDEN_STALL_MS_MAX = 10_000;

/**
 * Starts a leadership transfer (Raft §3.10): the leader stops accepting proposals, waits until the target has caught up, and then asks the
 * target to start an election immediately.
 */
export function transferLeadership(core: Core, to: ReplicaId | null): void {
  const { leading } = core;
  if (leading === null) return;
  const target = to ?? byMatchIndex(core, leading, core.nowMs - core.options.electionTimeoutMsMax)[0] ?? null;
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

/**
 * Asks a follower to take over if its disk works. The leader keeps leading until that election begins, so nothing changes if every disk is
 * stalled. The most up-to-date follower is asked first, and the others in turn if the request has to be repeated.
 */
export function requestSuccessor(core: Core, leaderBytesPerSecond = 0, only?: ReplicaId): void {
  const { leading } = core;
  if (leading === null) return;
  const { electionTimeoutMsMax } = core.options;
  const candidates = byMatchIndex(core, leading, core.nowMs - electionTimeoutMsMax).filter((id) => id === (only ?? id));
  const { asked } = leading.successorRequests;
  const declined = isRequestRepeated(core, leading) && candidates.some((id) => !asked.includes(id)) ? asked : [];
  const target = candidates.find((id) => !declined.includes(id));
  leading.successorRequests = { asked: target === undefined ? [] : [...declined, target], nextMs: core.nowMs + electionTimeoutMsMax };
  if (target !== undefined) core.send(target, { type: 'timeoutNow', term: core.term, checksDisk: true, leaderBytesPerSecond });
}

function isRequestRepeated({ nowMs, options }: Core, { successorRequests }: LeaderState): boolean {
  return nowMs < successorRequests.nextMs + REQUESTS_KEPT_ELECTION_TIMEOUTS * options.electionTimeoutMsMax;
}

/**
 * Handles the leader's request to campaign (§3.10). With `checksDisk`, this replica first writes to its disk in the current term. A
 * candidate whose disk is stalled could not win, but would stop following a leader that still serves reads and confirms sessions.
 */
export function onTimeoutNow(core: Core, checksDisk: boolean): void {
  if (!checksDisk) campaign(core, true);
  else if (core.canCampaign && !core.diskStalled && core.following.diskCheck === null)
    core.following.diskCheck = { token: core.rewriteHardState(), deadlineMs: core.nowMs + core.options.electionTimeoutMsMin };
}

/** Starts the requested election if the test write has completed in time. */
export function finishDiskCheck(core: Core): void {
  const { diskCheck } = core.following;
  if (diskCheck === null || !core.persists.isDurable(diskCheck.token)) return;
  core.following.diskCheck = null;
  if (core.nowMs <= diskCheck.deadlineMs) campaign(core, true);
}

/** Asks the most up-to-date follower, if there is one, to start an election, and then steps down. */
export function handOver(core: Core, reason: string): void {
  if (core.leading === null) return;
  const [target] = byMatchIndex(core, core.leading, core.nowMs - core.options.electionTimeoutMsMin);
  if (target !== undefined) core.send(target, { type: 'timeoutNow', term: core.term });
  core.stepDown(target === undefined ? reason : `${reason}; transferring leadership to replica ${target}`);
}

/**
 * Returns the time from which the leader looks for a successor because of its disk. A stall is hidden while the followers commit without
 * that disk and the leader still applies. The successor decides whether it would do better, because it may be cut off from this leader.
 */
export function diskDeadlineMs(core: Core): number {
  const { persists } = core;
  if (persists.count === 0 || core.isSoleVoter) return Infinity;
  const isHidden = core.commitIndex > persists.durableIndex && !core.isFarAheadOfDisk;
  return Math.max(core.diskStallsAtMs, isHidden ? persists.progressMs + HIDDEN_STALL_MS_MAX : 0);
}

/** Returns the time at which `checkDisk` must run next. */
export function diskCheckDueMs(core: Core, leading: LeaderState): number {
  return Math.max(diskDeadlineMs(core), leading.successorRequests.nextMs, core.timeoutsSuspendedUntilMs);
}

/** Requests a successor while the disk is stalled, because this leader's heartbeats would otherwise prevent an election. */
export function checkDisk(core: Core, leading: LeaderState): void {
  if (core.nowMs < diskCheckDueMs(core, leading)) return;
  if (!isRequestRepeated(core, leading))
    core.note(`disk stalled for ${Math.round(core.nowMs - core.persists.progressMs)} ms; asking another voter to lead if its disk works`);
  requestSuccessor(core);
}

/** Returns the other voters that responded after `sinceMs`, the one with the longest log first. */
function byMatchIndex(core: Core, leading: LeaderState, sinceMs: number): ReplicaId[] {
  return [...leading.peers]
    .filter(([id, { lastContactMs }]) => core.isOtherVoter(id) && lastContactMs > sinceMs)
    .sort(([, a], [, b]) => b.match - a.match)
    .map(([id]) => id);
}
