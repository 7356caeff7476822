import type { ClusterMember, StoredLineage } from '@grove/wire';

/** The end of a log block, and the cumulative checksum of the log up to there. */
export interface FeedPosition {
  readonly index: number;
  readonly chain: number;
}

export interface FeedStatus {
  /** The cluster ID. Empty until the replica has applied it. */
  readonly clusterId: string;
  /** Changes with each recovery. Empty if the cluster has never been recovered. */
  readonly lineageId: string;
  /** The current term if this replica is the leader, otherwise 0. */
  readonly leaderTerm: number;
  readonly term: number;
  readonly appliedIndex: number;
  /** The time of the last applied entry. */
  readonly lastTimeMs: number;
  readonly sequenceFloor: number;
  /** If not 0, a purge is about to delete the log up to this index, and waits a few seconds for `confirmStored`. */
  readonly purgeWaitsFor: number;
  /** The time that a write would get now. */
  readonly clusterTimeMs: number;
}

export type FeedBlocks =
  /** `timeMs` is the cluster time of the last block that has a timestamp, or null if no block has one. */
  | { readonly type: 'blocks'; readonly blocks: readonly Uint8Array[]; readonly end: FeedPosition; readonly timeMs: number | null }
  /** The next block is not applied, or not on this replica's disk yet. */
  | { readonly type: 'pending' }
  /** The next block is no longer in the log. */
  | { readonly type: 'compacted' }
  /** The position is not in this cluster's log. */
  | { readonly type: 'different' };

export interface FeedSnapshotHeader extends StoredLineage {
  readonly cluster: string;
  readonly clusterUuid: string;
  readonly timeMs: number;
  readonly zxid: number;
  readonly znodes: number;
  readonly sessions: number;
  readonly digest: string;
  readonly featureLevel: number;
  readonly members: readonly ClusterMember[];
}

export interface FeedSnapshot {
  readonly position: FeedPosition;
  readonly chunks: number;
  readChunk(chunk: number, done: (result: Uint8Array | Error) => void): void;
  /** Returns null if the chunk does not begin with a snapshot header. */
  headerOf(firstChunk: Uint8Array): FeedSnapshotHeader | null;
}

/** What continuous backup reads from a replica. It returns only committed data, so the replica need not be the leader. */
export interface BackupFeedApi {
  /** Returns null while the replica has no usable state. */
  status(): FeedStatus | null;
  /** Calls `done` after this replica has applied every write that was acknowledged before the call. Without a quorum, that is never. */
  catchUp(done: () => void): void;
  /** Asks log compaction to keep the blocks after `index`. It keeps at most the blocks since the snapshot before the newest. */
  retainLogAfter(index: number): void;
  /** Reports that the backup has the log up to `index`. */
  confirmStored(index: number): void;
  /** Reads some of the applied blocks that follow a position. */
  readLog(after: FeedPosition, done: (error: Error | null, result: FeedBlocks) => void): void;
  /**
   * Calls `done` with a snapshot at or after `indexMin`, and takes one if necessary. Returns a function that cancels the request and lets
   * the snapshot be deleted. Call that function exactly once.
   */
  openSnapshot(indexMin: number, done: (snapshot: FeedSnapshot) => void): () => void;
}
