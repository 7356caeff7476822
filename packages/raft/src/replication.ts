import { validateAppend } from './append';
import { indexToAnnounce } from './commit';
import type { Core, LeaderState } from './core';
import { fail } from './invariant';
import { resumeAt, type Progress } from './progress';
import { beginSnapshot, driveSnapshot } from './snapshot-send';
import type { Block, LogPosition, Message, ReplicaId } from './types';

type AppendReply = Extract<Message, { type: 'appendReply' }>;
type Append = Extract<Message, { type: 'append' }>;

/**
 * Sends each follower the log blocks that it lacks, up to the limit of its flow control window. Sending runs in parallel with the leader's
 * own fsync (Raft §10.2.1).
 */
export function replicate(core: Core, leading: LeaderState): void {
  for (const [id, progress] of leading.peers) replicateTo(core, id, progress);
}

function replicateTo(core: Core, id: ReplicaId, progress: Progress): void {
  if (progress.state === 'snapshot') {
    driveSnapshot(core, id, progress);
    return;
  }
  if (progress.state === 'probe') {
    // Send a probe only if no other probe is outstanding. A repeated probe carries no log blocks.
    if (progress.probeSentMs === -Infinity && !progress.loading) sendAppend(core, id, progress);
    return;
  }
  while (
    progress.state === 'replicate' &&
    !progress.loading &&
    progress.next <= core.log.lastIndex &&
    (!progress.hasInFlight || progress.inFlightBytes < core.options.appendWindowBytes)
  ) {
    sendAppend(core, id, progress);
  }
}

/**
 * Sends one append that starts at `progress.next`. If the required blocks have been compacted, it starts a snapshot transfer instead. If
 * they are not cached, it first loads them from disk.
 */
function sendAppend(core: Core, id: ReplicaId, progress: Progress): void {
  const prevIndex = progress.next - 1;
  if (prevIndex < core.log.start.index) {
    beginSnapshot(core, id, progress);
    return;
  }
  const blocks = progress.emptyProbe ? [] : core.log.read(progress.next, core.options.appendMessageBytesMax);
  if (blocks === null) {
    progress.loading = true;
    core.effects.push({ type: 'loadBlocks', peer: id, fromIndex: progress.next, maxBytes: core.options.appendMessageBytesMax });
    return;
  }
  const prev =
    core.log.positionAt(prevIndex) ??
    fail(`cannot send replica ${id} an append after index ${prevIndex}: that index is not the end of a log block`);
  sendBlocks(core, id, progress, prev, blocks);
}

function sendBlocks(core: Core, id: ReplicaId, progress: Progress, prev: LogPosition, blocks: readonly Block[]): void {
  const append: Append = { type: 'append', term: core.term, prev, commitIndex: core.commitIndex, blocks };
  const problem = validateAppend(append);
  if (problem !== null) fail(`invalid append to replica ${id}: ${problem}`);
  const announcedIndex = indexToAnnounce(core, progress, blocks);
  core.send(id, announcedIndex > core.commitIndex ? { ...append, announcedIndex } : append);
  progress.sentCommit = core.commitIndex;
  if (progress.state === 'probe') {
    progress.probeSentMs = core.nowMs;
    progress.emptyProbe = true;
    return;
  }
  let bytes = 0;
  for (const block of blocks) bytes += block.bytes.length;
  const last = blocks[blocks.length - 1];
  if (last !== undefined) progress.sent(last.lastIndex, bytes, core.nowMs);
}

/**
 * Sends blocks that were loaded from disk to a follower. The blocks are dropped if they are no longer in the log or are not the ones that
 * the follower needs next, for example because leadership changed during the load.
 */
export function onBlocksLoaded(core: Core, id: ReplicaId, blocks: readonly Block[]): void {
  const progress = core.leading?.peers.get(id);
  if (progress === undefined || !progress.loading) return;
  progress.loading = false;
  const prev = core.log.positionAt(progress.next - 1);
  if (progress.state === 'snapshot' || prev === null) return;
  const fits = blocks.length > 0 && blocks.every((block) => isInLog(core, block)) && blocks[0]?.firstIndex === progress.next;
  if (fits) {
    sendBlocks(core, id, progress, prev, blocks);
    return;
  }
  if (blocks.length === 0) core.note(`failed to load blocks from index ${progress.next} for replica ${id}`);
  progress.probeFrom(progress.next);
  progress.probeSentMs = core.nowMs;
}

function isInLog(core: Core, block: Block): boolean {
  const own = core.log.blockEndFrom(block.firstIndex);
  return own !== null && own.index === block.lastIndex && own.term === block.term && own.chain === block.chain;
}

export function onAppendReply(core: Core, from: ReplicaId, reply: AppendReply): void {
  const progress = core.leading?.peers.get(from);
  if (progress === undefined || reply.term !== core.term) return;
  progress.recordContact(core.nowMs);
  if (!reply.accepted) {
    backtrack(core, from, progress, reply);
    return;
  }
  const at = core.log.positionAt(reply.index);
  const equal = at !== null && at.term === reply.hintTerm && at.chain === reply.hintChain;
  // Ignore an acknowledgement that does not match the leader's log. An index in the compacted part of the log needs no check, because those
  // entries are committed and therefore match.
  if (!equal && reply.index >= core.log.start.index) {
    core.note(
      `replica ${from} acknowledged index ${reply.index}, term ${reply.hintTerm}, chain checksum ${reply.hintChain}, which does not match the leader's log`,
    );
    return;
  }
  // During a snapshot transfer, ignore an acknowledgement unless it shows that the follower can catch up from the log and no longer needs
  // the snapshot.
  if (progress.state === 'snapshot') {
    if (reply.index < core.log.start.index) return;
    progress.probeFrom(reply.index + 1);
  }
  progress.acknowledged(reply.index, core.nowMs);
}

/**
 * Handles a rejected append. The follower's conflict hint is a block boundary in the follower's log. The leader resumes at the last block
 * boundary in its own log whose index and term do not exceed those of the hint (Raft §3.5).
 */
function backtrack(core: Core, from: ReplicaId, progress: Progress, reply: AppendReply): void {
  if (progress.state === 'snapshot') return;
  // Ignore a stale rejection. A rejection is current only if it refers to an outstanding append, or to an index that the follower had
  // already acknowledged and may since have lost.
  const open = progress.state === 'probe' ? reply.refusedIndex === progress.next - 1 : reply.refusedIndex < progress.next;
  if (!open && reply.refusedIndex > progress.match) return;
  const limit = Math.min(reply.index, reply.refusedIndex);
  let at = core.log.endAtOrBefore(limit, reply.hintTerm);
  if (at !== null && at.index === reply.index && at.term === reply.hintTerm && at.chain !== reply.hintChain) {
    core.note(
      `the log of replica ${from} or the local log is corrupt: at index ${at.index}, term ${at.term}, the chain checksums are ${reply.hintChain} and ${at.chain}`,
    );
    at = core.log.endAtOrBefore(at.index - 1, at.term);
  }
  const next = at === null ? Math.min(limit + 1, core.log.start.index) : at.index + 1;
  if (next <= progress.match) {
    core.note(`replica ${from} lost acknowledged blocks: its log reached index ${progress.match} and now reaches at most ${next - 1}`);
    // Lower the match index, so that the entries that the follower has lost no longer count towards a quorum.
    progress.match = next - 1;
  }
  const stuck = progress.state === 'probe' && next >= progress.next;
  const { probeSentMs } = progress;
  progress.probeFrom(next);
  // If the rejection brought no progress, delay the next probe by a heartbeat interval to avoid a busy loop. Measure the delay from the
  // last probe, not from this rejection. A restarted follower sends a rejection in every heartbeat round, so frequent rounds would
  // otherwise postpone the probe forever.
  if (stuck) progress.probeSentMs = probeSentMs === -Infinity ? core.nowMs : probeSentMs;
}

/** Handles the reset of a follower's connection. In-flight messages may have been lost. */
export function onFollowerReset(core: Core, peer: ReplicaId): void {
  const progress = core.leading?.peers.get(peer);
  if (progress === undefined) return;
  if (progress.state === 'snapshot') {
    if (progress.snapshot !== null) resumeAt(progress.snapshot, progress.snapshot.expectedChunk);
  } else {
    progress.probeFrom(progress.match + 1);
  }
  // Pause sending until a heartbeat reply shows that the follower has reconnected.
  progress.probeSentMs = core.nowMs;
  progress.progressMs = core.nowMs;
}

/** Overdue blocks of more than this size are resent only after the follower has reported them missing. */
const RESENT_BYTES_MAX = 8 * 1024;

/** Retransmits overdue messages after a heartbeat reply has shown that the follower is reachable. */
export function retransmitIfDue(core: Core, id: ReplicaId, followerDurableIndex: number): void {
  const progress = core.leading?.peers.get(id);
  if (progress === undefined) return;
  if (progress.state === 'probe') {
    if (core.nowMs - progress.probeSentMs >= core.options.heartbeatIntervalMs) progress.probeSentMs = -Infinity;
  } else if (progress.state === 'replicate') {
    if (!progress.hasInFlight || !progress.shouldRetransmit(core.nowMs)) return;
    const isLarge = progress.inFlightBytes > Math.min(RESENT_BYTES_MAX, core.options.appendMessageBytesMax);
    // If the follower has more than it has acknowledged, its replies may be queued behind a large forwarded write. It learns of commits
    // only from appends then, so they must not back off.
    const areRepliesLate = followerDurableIndex > progress.match;
    if (areRepliesLate) progress.madeProgress(core.nowMs);
    const sentEnd = isLarge || areRepliesLate ? core.log.positionAt(progress.next - 1) : null;
    if (sentEnd === null) {
      progress.probeFrom(progress.match + 1);
      progress.emptyProbe = true;
    } else {
      // The data or its acknowledgement may still be on its way over a slow link, so replication continues. An empty append follows the
      // data. The follower rejects that append if any of the data was lost.
      sendBlocks(core, id, progress, sentEnd, []);
    }
  } else if (progress.snapshot !== null && progress.shouldRetransmit(core.nowMs)) {
    resumeAt(progress.snapshot, progress.snapshot.expectedChunk);
  }
}

/**
 * How many bytes of fully replicated blocks stay in the cache. Under light load, this is enough to serve a reconnecting follower, or the
 * followers of a new leader, without reading from disk.
 */
const UNNEEDED_BYTES_KEPT = 256 * 1024;

/** Evicts the blocks that no follower needs from the cache. Releasing their buffers early avoids major garbage collections. */
export function releaseBlocks(core: Core): void {
  if (core.log.bytesInMemory <= UNNEEDED_BYTES_KEPT) return;
  let index = core.durableCommit;
  if (core.leading !== null) for (const { match } of core.leading.peers.values()) index = Math.min(index, match);
  core.log.release(index, UNNEEDED_BYTES_KEPT);
}
