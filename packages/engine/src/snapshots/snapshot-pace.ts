import type { Context } from '../context';

/**
 * The log entries that are retained from before the latest snapshot have a size limit. That limit is at least this many bytes, unless disk
 * space requires a lower one.
 */
const KEPT_BYTES_MIN = 32 * 1024 * 1024;
/**
 * Size limit for both the retained log and the log between snapshots, as a fraction of the disk reserve. RocksDB needs the same amount of
 * space again for compaction. `LOG_SHARE_WHEN_CLOSE` applies instead if the free space is less than twice the reserve.
 */
const LOG_SHARE = 1 / 4;
const CLOSE_FACTOR = 2;
const LOG_SHARE_WHEN_CLOSE = 1 / 8;
/** A scheduled snapshot starts only if at least this fraction of the disk reserve would remain free afterwards. */
const LEFT_SHARE_MIN = 1 / 4;
/** After a snapshot, disk space is reclaimed on this many consecutive polls, because obsolete data is deleted incrementally. */
const RECLAIM_POLLS = 10;

/**
 * Adapts the snapshot and log retention settings to the free disk space, and reclaims space after a snapshot if the disk is nearly full.
 */
export class SnapshotPace {
  private wasTaking = false;
  private reclaimsLeft = 0;

  constructor(private readonly context: Context) {}

  /** The number of entries that triggers a snapshot. Infinity while no snapshot fits on the disk, as for `everyBytes`. */
  get everyEntries(): number {
    return this.fits ? this.context.options.snapshotEveryEntries : Infinity;
  }

  get everyBytes(): number {
    return this.fits ? Math.min(this.context.options.snapshotEveryBytes, this.logBytesMax) : Infinity;
  }

  /** The size limit for the log in bytes, or Infinity if the disk is not monitored. */
  private get logBytesMax(): number {
    const { disk } = this.context;
    if (disk.leftBytes === Infinity) return Infinity;
    return disk.reserveBytes * (disk.leftBytes < disk.reserveBytes * CLOSE_FACTOR ? LOG_SHARE_WHEN_CLOSE : LOG_SHARE);
  }

  /** True if a snapshot fits on the disk. This is checked in advance because a failed write would stop the process. */
  get fits(): boolean {
    const { disk, memory } = this.context;
    return disk.leftBytes >= memory.liveBytes + disk.reserveBytes * LEFT_SHARE_MIN;
  }

  /**
   * The number of log entries to retain after a snapshot. Fewer entries are retained if they are large, because startup loads the
   * entire log into memory.
   */
  get keptEntries(): number {
    const { logKeepEntries, snapshotEveryBytes } = this.context.options;
    const { byteLength, logStart, logEnd } = this.context.logStore;
    const entries = Math.max(1, this.context.raft.distances.entriesBetween(logStart.index, logEnd.index));
    const bytesMax = Math.min(Math.max(KEPT_BYTES_MIN, snapshotEveryBytes), this.logBytesMax);
    return Math.min(logKeepEntries, Math.floor((entries * bytesMax) / Math.max(1, byteLength)));
  }

  /** Asks the stores to release the space of deleted data after a snapshot, if the disk is nearly full. Call it once per second. */
  reclaim(): void {
    const { disk, ports, snapshots } = this.context;
    if (this.wasTaking && !snapshots.isTaking && disk.isReached) this.reclaimsLeft = RECLAIM_POLLS;
    this.wasTaking = snapshots.isTaking;
    if (this.reclaimsLeft === 0) return;
    this.reclaimsLeft -= 1;
    ports.log.reclaim?.();
    ports.snapshots.reclaim?.();
  }
}
