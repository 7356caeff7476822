import type { Block } from '@grove/raft';
import { bodyOf, openChunk, type SnapshotInfo } from '@grove/storage';
import { summaryOf } from '@grove/tree';
import { BlockBodyReader, toStoredLineage } from '@grove/wire';
import type { BackupFeedApi, FeedBlocks, FeedPosition, FeedSnapshot, FeedSnapshotHeader, FeedStatus } from '../backup-feed-api';
import type { Context } from '../context';
import { clusterMembers } from '../membership/configuration-rules';

/** Amount of log that one call reads and verifies. It bounds the work in one tick. */
const READ_BYTES = 256 * 1024;

/** Gives continuous backup read access to the committed log and to snapshots. It does no work unless it is called. */
export class BackupFeed implements BackupFeedApi {
  /** `context` returns null before the replica has joined a cluster, and while it shuts down. */
  constructor(private readonly context: () => Context | null) {}

  /** The context, or null while the replica has no usable state. */
  private get usable(): Context | null {
    const context = this.context();
    return context === null || context.divergence.isDiverged || context.snapshotSchedule.isInstalling ? null : context;
  }

  status(): FeedStatus | null {
    if (this.usable === null) return null;
    const { apply, clock, leader, logClock, logStore, purge, raft, tree } = this.usable;
    const { clusterId, lastTimeMs, sequenceFloor } = tree;
    const leaderTerm = leader.ledTerm;
    return {
      clusterId,
      lineageId: logStore.lineage.id,
      leaderTerm,
      term: raft.term,
      appliedIndex: apply.appliedIndex,
      lastTimeMs,
      sequenceFloor,
      purgeWaitsFor: purge.awaitedIndex,
      clusterTimeMs: Math.floor(leaderTerm === 0 ? clock.wallMs() : logClock.clusterTimeMs()),
    };
  }

  catchUp(done: () => void): void {
    this.usable?.barrier.linearizable({ onBarrier: done });
  }

  retainLogAfter(index: number): void {
    this.context()?.snapshotSchedule.retainLogAfter(index);
  }

  confirmStored(index: number): void {
    this.context()?.purge.onBackedUp(index);
  }

  readLog(after: FeedPosition, done: (error: Error | null, result: FeedBlocks) => void): void {
    const context = this.usable;
    if (context === null || after.index > context.apply.appliedIndex) {
      done(null, { type: 'pending' });
      return;
    }
    const { logStore } = context;
    if (after.index < logStore.logStart.index) {
      done(null, { type: 'compacted' });
      return;
    }
    const own = logStore.blockEndAtOrBefore(after.index);
    if (own.index !== after.index || own.chain !== after.chain) {
      done(null, { type: 'different' });
      return;
    }
    // Take the limit before the read. A block that is uncommitted now could be replaced, and its indexes committed, during the read.
    const { appliedIndex } = context.apply;
    logStore.loadBlocks(after.index + 1, READ_BYTES, (error, loaded) => {
      const blocks = loaded.filter(({ lastIndex }) => lastIndex <= appliedIndex);
      const last = blocks.at(-1);
      if (last === undefined) {
        done(error, { type: 'pending' });
        return;
      }
      const logTimeMs = lastTimestamp(blocks);
      done(null, {
        type: 'blocks',
        blocks: blocks.map(({ bytes }) => bytes),
        end: { index: last.lastIndex, chain: last.chain },
        timeMs: logTimeMs === null ? null : logTimeMs + context.tree.clockOffsetMs,
      });
    });
  }

  openSnapshot(indexMin: number, done: (snapshot: FeedSnapshot) => void): () => void {
    let unpin = (): void => undefined;
    const context = this.usable;
    const cancel = context?.snapshotSchedule.request(indexMin, (stored) => {
      const { index, chain } = stored.meta;
      unpin = context.snapshots.pin(index);
      done({
        position: { index, chain },
        chunks: stored.chunks,
        readChunk: (chunk, onRead) => {
          this.readChunk(stored, chunk, onRead);
        },
        headerOf: (firstChunk) => this.headerOf(context, stored, firstChunk),
      });
    });
    return () => {
      cancel?.();
      if (this.context() !== null) unpin();
    };
  }

  /** Reads and verifies a chunk. A corrupted snapshot is deleted, so that the next attempt uses another one. */
  private readChunk(stored: SnapshotInfo, chunk: number, done: (result: Uint8Array | Error) => void): void {
    const { index } = stored.meta;
    if (this.usable === null) {
      done(new Error('the replica is replacing its state or shutting down'));
      return;
    }
    const { host, snapshots } = this.usable;
    snapshots.readChunk(index, chunk, (error, raw) => {
      const opened = raw === null ? null : openChunk(raw, index, chunk);
      if (error !== null || opened === null) done(error ?? new Error(`the replica's snapshot at zxid ${index} was deleted`));
      else if (opened.ok && opened.digest === stored.digest) done(opened.payload);
      else {
        host.log('error', `the snapshot at index ${index} is corrupted in chunk ${chunk}; deleting it`);
        snapshots.discard(index, (discardError) => {
          done(discardError ?? new Error(`the replica's snapshot at zxid ${index} was corrupted`));
        });
      }
    });
  }

  private headerOf({ logStore, options }: Context, stored: SnapshotInfo, firstChunk: Uint8Array): FeedSnapshotHeader | null {
    const summary = summaryOf(firstChunk);
    if (summary === null) return null;
    const { zxid, timeMs, znodes, sessions, featureLevel, clusterId: clusterUuid } = summary;
    const { clusterName: cluster } = options;
    const members = clusterMembers(stored.meta.config);
    return {
      cluster,
      timeMs,
      zxid,
      znodes,
      sessions,
      digest: stored.digest,
      featureLevel,
      clusterUuid,
      ...toStoredLineage(logStore.lineage),
      members,
    };
  }
}

function lastTimestamp(blocks: readonly Block[]): number | null {
  for (const block of blocks.toReversed()) {
    const timeMs = block.type === 'entries' ? new BlockBodyReader(bodyOf(block), 0).timeMs : null;
    if (timeMs !== null) return timeMs;
  }
  return null;
}
