import type { FeedBlocks, FeedPosition, FeedSnapshotHeader, FeedStatus } from '@grove/engine';

/** The replica, as the shipper sees it. The methods correspond to those of `BackupFeedApi`. One snapshot can be open at a time. */
export interface ShippingSource {
  status(): Promise<FeedStatus | null>;
  /** Returns false if the replica could not reach a quorum in time. */
  catchUp(): Promise<boolean>;
  confirmStored(index: number): Promise<void>;
  readLog(after: FeedPosition): Promise<FeedBlocks>;
  openSnapshot(
    indexMin: number,
  ): Promise<{ readonly position: FeedPosition; readonly chunks: number; readonly header: FeedSnapshotHeader }>;
  readChunk(chunk: number): Promise<Uint8Array>;
  closeSnapshot(): Promise<void>;
}
