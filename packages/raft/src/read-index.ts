import type { Core, LeaderState } from './core';
import { beginRound, confirmedRound } from './heartbeat';
import type { Message, ReplicaId } from './types';

type ReadIndex = Extract<Message, { type: 'readIndex' }>;
type ReadIndexReply = Extract<Message, { type: 'readIndexReply' }>;

/** Requests a read index for a local reader: an index that covers every acknowledged write (Raft §6.4). */
export function requestReadIndex(core: Core, token: number, needsNoIndex: boolean, canWait: boolean): void {
  if (core.leading !== null) core.leading.reads.add(0, token, needsNoIndex, canWait);
  else if (core.leader === null) core.effects.push({ type: 'readReady', token, index: null });
  else core.followerReads.add(token);
}

/** Handles a read index request from a follower. */
export function onReadIndex(core: Core, from: ReplicaId, message: ReadIndex): void {
  if (core.leading === null || message.term !== core.term) core.respondToRead(from, message.token, null);
  else core.leading.reads.add(from, message.token);
}

export function onReadIndexReply(core: Core, from: ReplicaId, reply: ReadIndexReply): void {
  if (from !== core.leader || reply.term !== core.term) return;
  const tokens = core.followerReads.completeRequest(reply.token);
  if (tokens === null) return;
  for (const token of tokens) core.effects.push({ type: 'readReady', token, index: reply.index === 0 ? null : reply.index });
}

/**
 * Completes the reads that a quorum has confirmed, and starts a heartbeat round if other reads are waiting and no round is in progress.
 * Reads wait until the no-op entry of the leader's term is committed, because until then the commit index may lag behind acknowledged
 * writes.
 */
export function serveReads(core: Core, leading: LeaderState): void {
  for (;;) {
    if (leading.reads.roundInProgress) {
      const confirmed = leading.reads.confirm(confirmedRound(core, leading), core.commitIndex);
      for (const read of confirmed) core.respondToRead(read.origin, read.token, read.index);
    }
    if (!core.ready || !leading.reads.needsRound || leading.reads.roundInProgress) return;
    beginRound(core, leading);
  }
}

/** Sends a follower's waiting reads to the leader. Only one request is outstanding at a time, and it is retried after a timeout. */
export function forwardReads(core: Core): void {
  const { followerReads, leader } = core;
  if (leader === null || core.leading !== null) return;
  if (followerReads.hasOutstanding) {
    if (core.nowMs < core.followerReads.sentMs + core.options.electionTimeoutMsMin) return;
    core.send(leader, { type: 'readIndex', term: core.term, token: followerReads.retryRequest(core.nowMs) });
  } else if (followerReads.hasWaiting) {
    core.send(leader, { type: 'readIndex', term: core.term, token: followerReads.startRequest(core.nowMs) });
  }
}
