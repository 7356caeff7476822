import type { Context } from '../context';

/** Polling intervals for free disk space: the normal interval, and a shorter one for when space is low. */
const POLL_INTERVAL_MS = 2_000;
const FAST_POLL_INTERVAL_MS = 250;
/** Poll faster when free space is below this multiple of the reserve. */
const FAST_POLL_FACTOR = 2;
/** Retry a free-space query if it has not completed after this long, because a query to a hung file system may never complete. */
const QUERY_TIMEOUT_MS = 30_000;
/** Hysteresis: disk pressure clears only when this multiple of the reserve is free. */
const RECOVERY_FACTOR = 1.25;
/**
 * Disk space used per byte of log data. The data is briefly stored twice: in RocksDB's write-ahead log, and in the table file that replaces
 * the write-ahead log.
 */
const WRITTEN_FACTOR = 2;

/**
 * Monitors free space on the disk that holds the log. The replica reports disk pressure to the leader if writing the next snapshot would
 * leave less free space than the reserve (see `cluster-pressure.ts`). The reserve is kept so that the replica can still close sessions,
 * delete znodes and write a snapshot. Without a snapshot, the log cannot be compacted.
 *
 * Grove does not use a ballast file (a placeholder file that is deleted when the disk is full). Such a file helps only once, and any
 * process can take the space that deleting it frees.
 */
export class DiskReserve {
  private low = false;
  private free: number | null = null;
  private queriedMs: number | null = null;
  private dueMs = 0;
  /** Bytes written since the last measurement. */
  private writtenBytes = 0;

  constructor(private readonly context: Context) {}

  /** True if free space is below the reserve. */
  get isReached(): boolean {
    return this.low;
  }

  /** The disk space to keep free. If 0, the disk is not monitored. */
  get reserveBytes(): number {
    return this.context.options.diskReserveBytes;
  }

  /** The last measured free space, or null if unknown. */
  get freeBytes(): number | null {
    return this.free;
  }

  /** Estimated current free space, or Infinity if it is unknown or not monitored. */
  get leftBytes(): number {
    return this.free === null || this.reserveBytes === 0 ? Infinity : this.free - this.writtenBytes * WRITTEN_FACTOR;
  }

  /** Deducts bytes that are about to be written from the estimated free space. */
  spend(bytes: number): void {
    this.writtenBytes += bytes;
  }

  /** Measures the free space if a measurement is due. Must be called periodically with the monotonic time. */
  poll(nowMs: number): void {
    const { reserveBytes } = this;
    const { diskSpace: space, history } = this.context.ports;
    if (space === undefined || reserveBytes === 0) return;
    const isClose = this.leftBytes < reserveBytes * FAST_POLL_FACTOR + this.context.memory.liveBytes;
    if (nowMs < (isClose ? this.dueMs - POLL_INTERVAL_MS + FAST_POLL_INTERVAL_MS : this.dueMs)) return;
    if (this.queriedMs !== null && nowMs - this.queriedMs < QUERY_TIMEOUT_MS) return;
    this.queriedMs = nowMs;
    this.dueMs = nowMs + POLL_INTERVAL_MS;
    const writtenBefore = this.writtenBytes;
    // The history releases its space when the disk fills up, so that space does not count as used.
    const reclaimable = history?.reclaimableBytes ?? 0;
    space.freeBytes((freeBytes) => {
      this.queriedMs = null;
      this.writtenBytes -= writtenBefore;
      this.onMeasured(freeBytes, reclaimable);
    });
  }

  private onMeasured(freeBytes: number | null, reclaimable: number): void {
    this.free = freeBytes;
    // Keep the current state if the free-space query failed. If the disk is really full, the next write fails and stops the process.
    if (freeBytes === null) return;
    const { reserveBytes } = this;
    const snapshotBytes = this.context.memory.liveBytes;
    if (!this.low && freeBytes + reclaimable < reserveBytes + snapshotBytes) {
      this.low = true;
      this.context.host.log('error', 'free disk space is below the reserved minimum; free up space or enlarge the disk', {
        freeBytes,
        reserveBytes,
        snapshotBytes,
      });
    } else if (this.low && freeBytes >= reserveBytes * RECOVERY_FACTOR + snapshotBytes) {
      this.low = false;
      this.context.host.log('info', 'free disk space is above the reserved minimum again', { freeBytes, reserveBytes, snapshotBytes });
    }
  }
}
