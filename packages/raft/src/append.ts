import { learnRepairTarget } from './commit';
import { configOf, type Core } from './core';
import { fail } from './invariant';
import type { Block, LogPosition, Message, ReplicaId } from './types';

type Append = Extract<Message, { type: 'append' }>;

/**
 * Handles an append from the leader (Raft §3.5). The caller has checked that the message is from the current term. The acknowledgement is
 * not sent until the acknowledged blocks are durable.
 */
export function onAppend(core: Core, from: ReplicaId, append: Append): void {
  // Ignore appends while a snapshot is being installed. The snapshot replaces the entire log, so the appended blocks would be lost.
  if (core.incoming?.installing === true) return;
  const problem = validateAppend(append);
  if (problem !== null) {
    core.note(`rejected an append from replica ${from}: ${problem}`);
    rejectAppend(core, from, append.prev.index, core.log.last);
    return;
  }
  const { following } = core;
  following.leaderCommit = Math.max(following.leaderCommit, append.commitIndex);
  if (core.damaged) learnRepairTarget(following, append);
  following.appendReceived = true;
  const blocks = skipCompacted(core, append);
  if (blocks === null) {
    // All blocks of this append are in the compacted prefix of the log. That prefix is committed, so it matches the leader's log.
    acknowledge(core, from, core.commitIndex);
    return;
  }
  const prev = blocks.length < append.blocks.length ? core.log.start : append.prev;
  const mismatch = mismatchAt(core, from, prev);
  if (mismatch !== null) {
    rejectAppend(core, from, append.prev.index, mismatch);
    return;
  }
  store(core, from, blocks);
  const last = blocks[blocks.length - 1]?.lastIndex ?? prev.index;
  following.matched = Math.max(following.matched, last);
  acknowledge(core, from, last);
}

/**
 * Returns an error message if the blocks of an append are not contiguous and well formed, and null if they are valid. Both the sender and
 * the receiver run this check, so a log with a gap is never stored.
 */
export function validateAppend(append: Append): string | null {
  let { index, term } = append.prev;
  for (const block of append.blocks) {
    if (block.firstIndex !== index + 1 || block.lastIndex < block.firstIndex) {
      return `block ${block.firstIndex}..${block.lastIndex} does not follow index ${index}`;
    }
    if (block.term < term || block.term > append.term) {
      return `the block at index ${block.firstIndex} has term ${block.term}, which is not between the previous block's term ${term} and the append's term ${append.term}`;
    }
    if (block.type === 'config' && block.config === undefined)
      return `the configuration block at index ${block.firstIndex} contains no configuration`;
    index = block.lastIndex;
    term = block.term;
  }
  return null;
}

/** Returns the blocks of the append that come after the compacted prefix of the log, or null if there are no such blocks. */
function skipCompacted(core: Core, append: Append): readonly Block[] | null {
  const start = core.log.start.index;
  if (append.prev.index >= start) return append.blocks;
  const first = append.blocks.findIndex((block) => block.firstIndex === start + 1);
  return first === -1 ? null : append.blocks.slice(first);
}

/**
 * Returns null if the log contains `prev`. Otherwise returns a conflict hint: the last block boundary at which this log may still match the
 * leader's (Raft §3.5).
 */
function mismatchAt(core: Core, from: ReplicaId, prev: LogPosition): LogPosition | null {
  const own = core.log.positionAt(prev.index);
  if (own !== null && own.term === prev.term) {
    if (own.chain === prev.chain) return null;
    core.note(
      `log corrupt: the chain checksum at index ${prev.index}, term ${prev.term} is ${own.chain}, but leader ${from} has ${prev.chain}`,
    );
    return hintBefore(core, prev.index - 1, prev.term);
  }
  return hintBefore(core, own === null ? prev.index : prev.index - 1, prev.term);
}

/**
 * Computes a conflict hint (the position from which the leader should retry) that skips an entire conflicting term at once. Committed
 * entries are the same on every leader, so the hint never needs to be lower than the commit index.
 */
function hintBefore(core: Core, index: number, term: number): LogPosition {
  const hint = core.log.endAtOrBefore(index, term);
  if (index >= core.commitIndex && (hint === null || hint.index < core.commitIndex)) {
    return core.log.positionAt(core.commitIndex) ?? core.log.start;
  }
  return hint ?? core.log.start;
}

/**
 * Writes the blocks that the log does not have yet. The first block that conflicts with the leader's, and every block after it, is
 * truncated in the same write (Raft §3.5).
 */
function store(core: Core, from: ReplicaId, blocks: readonly Block[]): void {
  const { log } = core;
  let at = 0;
  let truncateFrom: number | null = null;
  for (; at < blocks.length; at++) {
    const block = blocks[at];
    if (block === undefined || block.firstIndex > log.lastIndex) break;
    const own =
      log.blockEndFrom(block.firstIndex) ??
      fail(
        `expected a local log block to start at index ${block.firstIndex}, because the log matches the leader's up to that point, but found none`,
      );
    if (own.term === block.term && own.index === block.lastIndex && own.chain === block.chain) continue;
    if (own.term === block.term) {
      core.note(
        `log corrupt: block ${block.firstIndex} of term ${block.term} has chain checksum ${own.chain}, but leader ${from} has ${block.chain}`,
      );
    }
    truncateFrom = block.firstIndex;
    break;
  }
  if (at === blocks.length) return;
  if (truncateFrom !== null) truncate(core, truncateFrom);
  const fresh = blocks.slice(at);
  const configIndex = core.configs.currentIndex;
  for (const block of fresh) {
    log.append(block, core.persists.durableIndex);
    if (block.type === 'config') core.configs.push(block.lastIndex, configOf(block));
  }
  core.persist(fresh, truncateFrom);
  if (core.configs.currentIndex !== configIndex) core.configChanged();
}

function truncate(core: Core, fromIndex: number): void {
  if (fromIndex <= core.commitIndex) {
    fail(
      `truncating the log from index ${fromIndex} would remove committed entries: commit index ${core.commitIndex}, term ${core.term}, leader ${core.leader}`,
    );
  }
  if (fromIndex <= core.following.matched) {
    fail(
      `truncating the log from index ${fromIndex} would remove entries that are known to match the log of leader ${core.leader} (term ${core.term}) up to index ${core.following.matched}`,
    );
  }
  core.log.truncateFrom(fromIndex);
  core.persists.truncateFrom(fromIndex);
  core.effects.push({ type: 'truncated', fromIndex });
  if (core.configs.truncateFrom(fromIndex)) core.configChanged();
}

function acknowledge(core: Core, to: ReplicaId, index: number): void {
  const at = core.log.positionAt(index) ?? fail(`cannot acknowledge index ${index}: it is not the last index of a log block`);
  core.send(
    to,
    { type: 'appendReply', term: core.term, accepted: true, index, hintTerm: at.term, hintChain: at.chain, refusedIndex: 0 },
    core.persists.tokenFor(index),
  );
}

/**
 * Rejects an append. The rejection is sent only after all earlier acknowledgements have been sent. The order matters because the leader
 * acts on the most recent reply that it receives.
 */
export function rejectAppend(core: Core, to: ReplicaId, refusedIndex: number, hint: LogPosition): void {
  core.send(
    to,
    { type: 'appendReply', term: core.term, accepted: false, index: hint.index, hintTerm: hint.term, hintChain: hint.chain, refusedIndex },
    core.persists.newestToken,
  );
}

/**
 * Sends the leader a rejection for `index`, which makes the leader send an append. A follower uses this to verify that the logs match at
 * `index`, or to learn the leader's commit index.
 */
export function requestAppend(core: Core, leader: ReplicaId, index: number): void {
  rejectAppend(core, leader, index, hintBefore(core, index, Number.MAX_SAFE_INTEGER));
}
