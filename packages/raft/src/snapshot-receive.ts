import type { Core } from './core';
import type { Message, ReplicaId, SnapshotMeta } from './types';

type Chunk = Extract<Message, { type: 'snapshotChunk' }>;

/**
 * Handles a snapshot chunk (Raft §5). Chunks are stored in order, and the reply contains the number of the next expected chunk, so that an
 * interrupted transfer can resume. The replica's state does not change until all chunks are stored and verified.
 */
export function onSnapshotChunk(core: Core, from: ReplicaId, message: Chunk): void {
  const { meta, chunk, chunks } = message;
  // Ignore chunks while a snapshot is being installed. That snapshot will replace the log, so this replica must not acknowledge anything in
  // its current log.
  if (core.incoming?.installing === true) return;
  if (isCovered(core, meta)) {
    reply(core, from, meta.index, chunks, false, core.persists.tokenFor(meta.index));
    return;
  }
  let incoming = core.incoming;
  const same =
    incoming !== null &&
    incoming.from === from &&
    incoming.chunks === chunks &&
    incoming.meta.index === meta.index &&
    incoming.meta.term === meta.term &&
    incoming.meta.chain === meta.chain;
  if (incoming === null || !same) {
    if (chunk !== 0) {
      reply(core, from, meta.index, 0, false);
      return;
    }
    incoming = { from, meta, chunks, received: 0, stored: 0, storedAhead: new Set(), installing: false };
    core.incoming = incoming;
  }
  if (chunk !== incoming.received) {
    reply(core, from, meta.index, incoming.stored, false);
    return;
  }
  incoming.received += 1;
  core.effects.push({ type: 'storeChunk', from, meta, chunk, chunks, data: message.data });
}

/**
 * Returns true if the snapshot is unnecessary because its last block is already committed or in the log. Installing such a snapshot would
 * discard later blocks that this replica may have acknowledged. If the result is true, the caller must not reply to the leader until that
 * block is on disk, because the reply reports the block as durable.
 */
function isCovered(core: Core, meta: SnapshotMeta): boolean {
  if (meta.index <= core.commitIndex) return true;
  const own = core.log.positionAt(meta.index);
  if (own === null || own.term !== meta.term || own.chain !== meta.chain) return false;
  // By the log matching property, this log matches the leader's up to the snapshot index. A snapshot contains only committed entries, so
  // that prefix of the log is committed.
  core.following.matched = Math.max(core.following.matched, meta.index);
  core.following.leaderCommit = Math.max(core.following.leaderCommit, meta.index);
  return true;
}

export function onChunkStored(core: Core, from: ReplicaId, lastIndex: number, chunk: number, ok: boolean): void {
  const { incoming } = core;
  if (incoming === null || incoming.from !== from || incoming.meta.index !== lastIndex || chunk >= incoming.received) return;
  if (!ok) {
    core.incoming = null;
    core.note(`chunk ${chunk} of the snapshot at index ${lastIndex} failed verification`);
    replyToLeader(core, from, lastIndex, 0, true);
    return;
  }
  incoming.storedAhead.add(chunk);
  while (incoming.storedAhead.delete(incoming.stored)) incoming.stored += 1;
  if (incoming.stored < incoming.chunks) {
    replyToLeader(core, from, lastIndex, incoming.stored, false);
    return;
  }
  // Skip the installation if the log caught up through appends while the chunks were being stored.
  if (isCovered(core, incoming.meta)) {
    core.incoming = null;
    if (core.leader === from) reply(core, from, lastIndex, incoming.chunks, false, core.persists.tokenFor(lastIndex));
    return;
  }
  incoming.installing = true;
  core.effects.push({ type: 'installSnapshot', from, meta: incoming.meta });
}

export function onSnapshotInstalled(core: Core, meta: SnapshotMeta, ok: boolean): void {
  const { incoming } = core;
  if (incoming === null || !incoming.installing || incoming.meta.index !== meta.index) return;
  core.incoming = null;
  if (!ok) {
    core.note(`the snapshot at index ${meta.index} failed verification`);
    replyToLeader(core, incoming.from, meta.index, 0, true);
    return;
  }
  core.restartAtSnapshot(meta, incoming.chunks);
  replyToLeader(core, incoming.from, meta.index, incoming.chunks, false);
}

/** Replies only if the sender of the snapshot is still the leader. A new leader needs no reply, because it sends its own probe. */
function replyToLeader(core: Core, to: ReplicaId, lastIndex: number, nextChunk: number, refused: boolean): void {
  if (core.leader === to) reply(core, to, lastIndex, nextChunk, refused);
}

function reply(core: Core, to: ReplicaId, lastIndex: number, nextChunk: number, refused: boolean, after = 0): void {
  const message = { type: 'snapshotChunkReply', term: core.term, lastIndex, nextChunk, refused } as const;
  core.send(to, message, after);
}
