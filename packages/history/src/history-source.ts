import type { Block } from '@grove/raft';
import type { HistoryRange } from '@grove/wire';

/** The interfaces through which queries read what a replica has recorded. */

/** Consecutive changes in (zxid, ordinal) order, stored by column so that a scan allocates nothing per change. */
export interface ChangeBatch {
  readonly count: number;
  readonly zxids: Float64Array;
  readonly ordinals: Int32Array;
  /** `ChangeNumber` values. */
  readonly kinds: Uint8Array;
  /** The index, within its multi, of the operation that made the change. */
  readonly parts: Int32Array;
  /** The ACLs of the znode and its parent at the time of the change, as arguments for `aclOf`. 0 is the open ACL. */
  readonly acls: Int32Array;
  readonly parentAcls: Int32Array;
  /** The path of change `i` is `paths[pathEnds[i - 1], pathEnds[i])`, in UTF-8. The first path starts at 0. */
  readonly pathEnds: Int32Array;
  readonly paths: Uint8Array;
  /** Returns an ACL in the tree's stored encoding. An ID is valid only in its own batch. */
  aclOf(id: number): Uint8Array;
  /** Returns the timestamp that the tree gave to the entry with this zxid, which must be one of `zxids`. */
  timeOf(zxid: number): number;
  /** Returns the data that change `i` wrote if the log entry does not contain it, as for quota limits and /zookeeper/config. */
  literalData(i: number): Uint8Array | null;
  /** Returns the identities that a session had when it made a change of this batch, or null if they are unknown. */
  identitiesOf(sessionId: number, zxid: number): readonly string[] | null;
}

/** Identifies a committed log block. The chain value distinguishes it from an uncommitted block at the same index. */
export interface BlockReference {
  readonly firstIndex: number;
  readonly chain: number;
}

/** A snapshot of the tree, from which later states are computed. */
export interface BaseSnapshot {
  readonly zxid: number;
  /** Yields the chunks of the tree's snapshot format, after verifying them. A chunk is valid until the next is requested. */
  chunks(): AsyncIterable<Uint8Array>;
}

/** A read-only view of a replica's change files and base snapshots. Methods throw a `HistoryError` if a file is missing or corrupted. */
export interface ChangeSource {
  /** The retained periods, oldest first. Each begins with a base snapshot. */
  readonly ranges: readonly HistoryRange[];
  /** Returns the newest base snapshot at or before a retained zxid. */
  baseAt(zxid: number): BaseSnapshot;
  /**
   * Yields the batches that contain the changes in (after, upTo]. The first and last batch may also contain other changes. A batch is valid
   * until the next is requested.
   */
  batches(after: number, upTo: number, order: 'oldestFirst' | 'newestFirst'): AsyncIterable<ChangeBatch>;
  /** Returns the last retained zxid whose timestamp is at most `timeMs`, or null if there is none. */
  zxidAt(timeMs: number): Promise<number | null>;
  /** Returns the timestamp of the state at a retained zxid. */
  timeAt(zxid: number): Promise<number>;
  /** Returns the block that contains a retained zxid. */
  blockOf(zxid: number): Promise<BlockReference>;
  close(): Promise<void>;
}

/** Reads log blocks from the live log and from retained log segments. Reading in index order, in either direction, is fastest. */
export interface BlockSource {
  /** Returns a verified block, whose bytes may be part of a larger buffer. Throws a `HistoryError` if the block is missing or corrupted. */
  block(reference: BlockReference): Promise<Block>;
  close(): Promise<void>;
}

export interface HistorySource {
  readonly changes: ChangeSource;
  readonly blocks: BlockSource;
}
