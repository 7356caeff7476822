import { decodeUtf8, encodeUtf8 } from '@grove/wire';
import type { HardState } from '@grove/raft';
import { readUint64, viewOf, writeUint64 } from './bytes';
import { openRecord, sealRecord } from './record-codec';

/**
 * The tail marker: a second copy of the term, the vote and the end position of the log. It is kept in a separate file so that data loss can
 * be detected.
 */
export interface TailMarker {
  readonly incarnation: string;
  readonly hardState: HardState;
  /** The last index of a block that is known to be synced. The value is valid only while the log's truncation count equals `cuts`. */
  readonly lastIndex: number;
  readonly lastChain: number;
  readonly cuts: number;
  readonly bootCounter: number;
  /**
   * True once the log's metadata records have been written; if they are missing after that, data was lost. False only during formatting.
   */
  readonly formed: boolean;
  readonly replaced: boolean;
  /** True if the log was found to be corrupted and has not been repaired yet. */
  readonly damaged: boolean;
  /**
   * Whether this replica was its cluster's only voter. Absent if unknown, for example if an older release wrote the file. Older releases
   * neither read nor write this field.
   */
  readonly soleVoter?: boolean;
}

/**
 * Layout of the tail marker file: magic "GRVW" (4 bytes), format version (2), flags (2), term (8), vote (4), chained checksum of the last
 * block (4), last index (8), truncation count (8), boot count (8), incarnation (the ID of the data directory), checksum (4).
 */
const MAGIC = 0x57565247;
export const TAIL_MARKER_FORMAT_VERSION = 1;
const FIXED_BYTES = 48;
const FORMED = 1;
const REPLACED = 2;
const DAMAGED = 4;
const SOLE_VOTER = 8;
const NOT_SOLE_VOTER = 16;

export function encodeTailMarker(tailMarker: TailMarker): Uint8Array {
  const incarnation = encodeUtf8(tailMarker.incarnation);
  const bytes = new Uint8Array(FIXED_BYTES + incarnation.length);
  const view = viewOf(bytes);
  view.setUint32(0, MAGIC, true);
  view.setUint16(4, TAIL_MARKER_FORMAT_VERSION, true);
  const voters = tailMarker.soleVoter === undefined ? 0 : tailMarker.soleVoter ? SOLE_VOTER : NOT_SOLE_VOTER;
  view.setUint16(
    6,
    voters | (tailMarker.formed ? FORMED : 0) | (tailMarker.replaced ? REPLACED : 0) | (tailMarker.damaged ? DAMAGED : 0),
    true,
  );
  writeUint64(view, 8, tailMarker.hardState.term);
  view.setUint32(16, tailMarker.hardState.votedFor ?? 0, true);
  view.setUint32(20, tailMarker.lastChain, true);
  writeUint64(view, 24, tailMarker.lastIndex);
  writeUint64(view, 32, tailMarker.cuts);
  writeUint64(view, 40, tailMarker.bootCounter);
  bytes.set(incarnation, FIXED_BYTES);
  return sealRecord(bytes);
}

export function decodeTailMarker(bytes: Uint8Array): TailMarker | { readonly foreignVersion: number } | null {
  const payload = openRecord(bytes);
  if (payload === null || payload.length < FIXED_BYTES) return null;
  const view = viewOf(payload);
  if (view.getUint32(0, true) !== MAGIC) return null;
  const version = view.getUint16(4, true);
  if (version !== TAIL_MARKER_FORMAT_VERSION) return { foreignVersion: version };
  const incarnation = decodeUtf8(payload.subarray(FIXED_BYTES));
  if (incarnation === null) return null;
  const flags = view.getUint16(6, true);
  const votedFor = view.getUint32(16, true);
  return {
    incarnation,
    hardState: { term: readUint64(view, 8), votedFor: votedFor === 0 ? null : votedFor },
    lastIndex: readUint64(view, 24),
    lastChain: view.getUint32(20, true),
    cuts: readUint64(view, 32),
    bootCounter: readUint64(view, 40),
    formed: (flags & FORMED) !== 0,
    replaced: (flags & REPLACED) !== 0,
    damaged: (flags & DAMAGED) !== 0,
    ...((flags & (SOLE_VOTER | NOT_SOLE_VOTER)) === 0 ? {} : { soleVoter: (flags & SOLE_VOTER) !== 0 }),
  };
}

/**
 * Returns the newer hard state: the one with the higher term or, in the same term, the one with a vote. A vote never changes within a term.
 */
export function newerHardState(a: HardState, b: HardState): HardState {
  if (a.term !== b.term) return a.term > b.term ? a : b;
  return a.votedFor !== null ? a : b;
}
