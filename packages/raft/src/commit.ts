import type { Core, FollowerState } from './core';
import { fail } from './invariant';
import type { Progress } from './progress';
import type { Block, Message } from './types';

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
 * Returns the `announcedIndex` of an append with these blocks. Every append reveals where the leader's log ends, either with its last block
 * or with this index. The leader cannot know whether the follower has just restarted with a damaged log.
 */
export function indexToAnnounce(core: Core, progress: Progress, blocks: readonly Block[]): number {
  const { lastIndex } = core.log;
  return blocks[blocks.length - 1]?.lastIndex === lastIndex ? progress.announcedIndex : lastIndex;
}

/**
 * Records how far a damaged log must be restored. Appends arrive in order, so any append that arrives after the restart was sent after
 * every block that this replica has lost. One such append is enough, and a fixed target is reached even under constant load.
 */
export function learnRepairTarget(following: FollowerState, append: Extract<Message, { type: 'append' }>): void {
  const { blocks, prev, commitIndex, announcedIndex = 0 } = append;
  following.learnedCommit = Math.max(commitIndex, announcedIndex);
  if (following.leaderEnd === 0) following.leaderEnd = Math.max(following.learnedCommit, blocks.at(-1)?.lastIndex ?? prev.index);
}

/**
 * Clears the `damaged` flag once the log is complete again. A damaged log may lack blocks that this replica acknowledged, and the leader may
 * still commit them on the strength of those acknowledgements. The log is therefore complete only when it is committed and durable up to the
 * end of the leader's log. A commit in the leader's own term also covers everything that earlier leaders committed.
 */
export function checkLogRepaired(core: Core): void {
  const { learnedCommit, leaderEnd } = core.following;
  if (!core.damaged || learnedCommit === 0 || leaderEnd === 0 || core.durableCommit < Math.max(learnedCommit, leaderEnd)) return;
  if (core.log.positionAt(learnedCommit)?.term !== core.term) return;
  core.damaged = false;
  core.note(`the damaged log has been repaired up to index ${core.durableCommit}`);
  core.restartElectionTimer();
}
