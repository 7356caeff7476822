import type { Core } from './core';
import { fail } from './invariant';

/**
 * Advances the leader's commit index to the highest index that is durable on a quorum (Raft §3.5, §3.6.2). The leader counts itself only up
 * to its own durable index. Only entries of the current term are committed this way, because a later leader may still replace an entry of
 * an older term even if it is stored on a majority (figure 3.7).
 */
export function advanceCommit(core: Core): void {
  const { leading } = core;
  if (leading === null) return;
  const index = core.reachedByQuorum((voter) => {
    if (voter === core.options.id) return core.isVoter ? core.persists.durableIndex : 0;
    return leading.peers.get(voter)?.match ?? 0;
  });
  if (index <= core.commitIndex) return;
  const at =
    core.log.positionAt(index) ?? fail(`a quorum has reached index ${index}, but that index is not the end of a block in the leader's log`);
  if (at.term === core.term) core.commitIndex = index;
}

/** Advances a follower's commit index to the leader's, but not beyond the prefix known to match the leader's log (Raft §3.5). */
export function followCommit(core: Core): void {
  const { following } = core;
  const index = Math.min(following.leaderCommit, following.matched);
  if (index <= core.commitIndex) return;
  // A block must end at `index`, because both the leader's commit index and `matched` are block boundaries in the leader's log, and this
  // replica's log is identical to the leader's up to `matched`.
  if (core.log.positionAt(index) === null)
    fail(`the leader committed index ${index}, but that index is not the end of a block in the local log`);
  core.commitIndex = index;
}

/**
 * Clears the `damaged` flag once the log is complete again. A damaged log may lack blocks that this replica acknowledged. The log is
 * complete when it is durable up to a commit index that the current leader reached in its own term. Such an index covers everything that
 * was committed earlier.
 */
export function checkLogRepaired(core: Core): void {
  const { learntCommit } = core.following;
  if (!core.damaged || learntCommit === 0 || core.reportedCommit < learntCommit) return;
  if (core.log.positionAt(learntCommit)?.term !== core.term) return;
  core.damaged = false;
  core.note(`the damaged log has been repaired up to index ${learntCommit}`);
  core.restartElectionTimer();
}
