import type { Block, LogPosition, Message } from '@grove/raft';
import { CONFIRMED, UNCONFIRMED, blockCodec, decodeConfig, openBlock, type Provenance } from '@grove/storage';
import {
  decodeAppend,
  decodeControl,
  decodeSnapshot,
  encodeAppend,
  encodeControl,
  encodeSnapshot,
  type AppendMessage,
  type ControlMessage,
  type DigestSamples,
  type PeerProgress,
  type SnapshotMessage,
} from '@grove/wire';
import type { PeerChannel } from '../ports';

export interface EncodedPeerMessage {
  readonly channel: PeerChannel;
  readonly bytes: Uint8Array;
}

/** Encodes a Raft message. Heartbeats carry state checksums (P11). Replies to votes and heartbeats carry the sender's wall-clock time. */
export function encodeRaftMessage(
  message: Message,
  samples?: DigestSamples,
  wallMs = 0,
  provenance = UNCONFIRMED,
  progress?: PeerProgress,
): EncodedPeerMessage {
  switch (message.type) {
    case 'voteReply':
      return { channel: 'control', bytes: encodeControl({ ...message, wallMs }) };
    case 'vote':
    case 'readIndex':
    case 'readIndexReply':
    case 'durable':
    case 'timeoutNow':
      return { channel: 'control', bytes: encodeControl(message) };
    case 'heartbeat':
      // This is the hot path for commit notices. The fields are listed explicitly because an object spread followed by more fields is slow
      // in V8.
      return {
        channel: 'control',
        bytes: encodeControl({
          type: 'heartbeat',
          term: message.term,
          commitIndex: message.commitIndex,
          round: message.round,
          samples,
          progress,
        }),
      };
    case 'heartbeatReply':
      return {
        channel: 'control',
        bytes: encodeControl({ type: 'heartbeatReply', term: message.term, round: message.round, wallMs, samples, progress }),
      };
    case 'append':
      return {
        channel: 'append',
        bytes: encodeAppend({
          type: 'append',
          term: message.term,
          prevIndex: message.prev.index,
          prevTerm: message.prev.term,
          prevChain: message.prev.chain,
          commitIndex: message.commitIndex,
          announcedIndex: message.announcedIndex,
          blocks: message.blocks.map((block) => block.bytes),
        }),
      };
    case 'appendReply':
      return { channel: 'append', bytes: encodeAppend(message) };
    case 'snapshotChunk':
      return {
        channel: 'snapshot',
        bytes: encodeSnapshot({
          type: 'chunk',
          term: message.term,
          lastIndex: message.meta.index,
          lastTerm: message.meta.term,
          lastChain: message.meta.chain,
          config: blockCodec.encodeConfig(message.meta.config),
          chunk: message.chunk,
          chunks: message.chunks,
          data: message.data,
          confirmed: provenance.status === 'confirmed',
          source: provenance.source,
        }),
      };
    case 'snapshotChunkReply':
      return {
        channel: 'snapshot',
        bytes: encodeSnapshot({
          type: 'chunkReply',
          term: message.term,
          lastIndex: message.lastIndex,
          nextChunk: message.nextChunk,
          refused: message.refused,
        }),
      };
  }
}

/** A decoded control message: either a Raft message or one that the engine handles itself. */
export type DecodedControl =
  | {
      readonly kind: 'raft';
      readonly message: Message;
      readonly samples?: DigestSamples | null;
      readonly wallMs?: number | undefined;
      readonly progress?: PeerProgress | null;
    }
  | { readonly kind: 'other'; readonly message: ControlMessage };

export function decodeControlMessage(bytes: Uint8Array): DecodedControl | null {
  const message = decodeControl(bytes);
  if (message === null) return null;
  switch (message.type) {
    case 'voteReply': {
      const { wallMs, ...reply } = message;
      return { kind: 'raft', message: reply, wallMs };
    }
    case 'vote':
    case 'readIndex':
    case 'readIndexReply':
    case 'durable':
    case 'timeoutNow':
      return { kind: 'raft', message };
    case 'heartbeat':
      return {
        kind: 'raft',
        message: { type: 'heartbeat', term: message.term, commitIndex: message.commitIndex, round: message.round },
        samples: message.samples,
        progress: message.progress,
      };
    case 'heartbeatReply':
      return {
        kind: 'raft',
        message: { type: 'heartbeatReply', term: message.term, round: message.round, durableIndex: message.progress?.durableIndex ?? 0 },
        samples: message.samples,
        wallMs: message.wallMs,
        progress: message.progress,
      };
    default:
      return { kind: 'other', message };
  }
}

export type DecodedAppend =
  | { readonly kind: 'raft'; readonly message: Message }
  | { readonly kind: 'other'; readonly message: AppendMessage }
  | { readonly kind: 'malformed'; readonly reason: string };

/**
 * Decodes an append message and verifies that its blocks continue the hash chain from the preceding log position. Rejects a block that
 * raises the feature level above `levelMax`, because this version would apply the subsequent entries incorrectly.
 */
export function decodeAppendMessage(bytes: Uint8Array, levelMax: number): DecodedAppend {
  const message = decodeAppend(bytes);
  if (message === null) return { kind: 'malformed', reason: 'the message is not a valid AppendRequest' };
  if (message.type === 'appendReply') return { kind: 'raft', message };
  if (message.type !== 'append') return { kind: 'other', message };
  let prev: LogPosition = { index: message.prevIndex, term: message.prevTerm, chain: message.prevChain };
  const first = prev;
  const blocks: Block[] = [];
  for (const raw of message.blocks) {
    const opened = openBlock(raw, prev);
    if (!opened.ok) return { kind: 'malformed', reason: opened.reason };
    const { level = 0 } = opened.block;
    if (level > levelMax)
      return {
        kind: 'malformed',
        reason: `the cluster is at feature level ${level}, but this version supports only levels up to ${levelMax}`,
      };
    blocks.push(opened.block);
    prev = { index: opened.block.lastIndex, term: opened.block.term, chain: opened.block.chain };
  }
  const { term, commitIndex, announcedIndex } = message;
  return { kind: 'raft', message: { type: 'append', term, prev: first, commitIndex, announcedIndex, blocks } };
}

export function decodeSnapshotMessage(bytes: Uint8Array): (Message & { readonly provenance?: Provenance }) | null {
  const message: SnapshotMessage | null = decodeSnapshot(bytes);
  if (message === null) return null;
  if (message.type === 'chunk') {
    const config = decodeConfig(message.config);
    if (config === null) return null;
    return {
      type: 'snapshotChunk',
      term: message.term,
      meta: { index: message.lastIndex, term: message.lastTerm, chain: message.lastChain, config },
      chunk: message.chunk,
      chunks: message.chunks,
      data: message.data,
      provenance: message.confirmed ? CONFIRMED : { status: 'unconfirmed', source: message.source },
    };
  }
  if (message.type !== 'chunkReply') return null;
  return {
    type: 'snapshotChunkReply',
    term: message.term,
    lastIndex: message.lastIndex,
    nextChunk: message.nextChunk,
    refused: message.refused,
  };
}
