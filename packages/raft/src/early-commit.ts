import type { Core, LeaderState } from './core';
import type { ReplicaId } from './types';

/*
 * Early commit. With three voters, the leader and one follower are a quorum. If the leader announces how far its own log is durable, that
 * follower can commit without waiting for the round trip of its acknowledgement. See DESIGN.md.
 */

/** Records that the clients of these followers wait for the block that ends at `index`. */
export function awaitBlock(leading: LeaderState, followers: readonly ReplicaId[], index: number): void {
  for (const id of followers) {
    const progress = leading.peers.get(id);
    if (progress !== undefined) progress.awaitedIndex = index;
  }
}

/** Announces the leader's durable index to each follower whose clients wait for an uncommitted block. */
export function announceDurable(core: Core, leading: LeaderState): void {
  const index = core.persists.durableIndex;
  if (index <= core.commitIndex) return;
  for (const [id, progress] of leading.peers) {
    const known = Math.max(progress.announcedIndex, core.commitIndex);
    if (progress.awaitedIndex <= known || index <= known || !core.mayCommitEarlyWith(id)) continue;
    progress.announcedIndex = index;
    leading.announcedIndex = index;
    core.send(id, { type: 'durable', term: core.term, index });
  }
}

/** Advances a follower's commit index to the last block that is durable both on the leader and on this replica. */
export function commitEarly(core: Core): void {
  const { following, leader } = core;
  const index = Math.min(following.leaderDurable, following.matched, core.persists.durableIndex);
  if (index <= core.commitIndex || leader === null || !core.mayCommitEarlyWith(leader)) return;
  // As on the leader, only a block of the current term is committed by counting replicas (Raft §3.6.2).
  if (core.log.positionAt(index)?.term === core.term) core.commitIndex = index;
}
