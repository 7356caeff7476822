import { PressureFlag } from '@grove/wire';
import type { Context } from '../context';

/**
 * Appends are rejected if free space falls below one of these two fractions of the disk reserve. The remaining space is kept for compaction
 * and a snapshot. The lower fraction applies if the cluster cannot form a quorum without this replica; in that case the cluster accepts
 * only deletions.
 */
const LEFT_SHARE_MIN = 1 / 2;
const LEFT_SHARE_MIN_IN_NEED = 1 / 8;
/**
 * If the commit index does not advance for this long while entries are pending, this replica assumes that there is no quorum without it.
 */
const STALL_MS = 1_000;
/**
 * After the commit index stalls, this replica assumes for this long that there is no quorum without it. This gives the leader time to
 * announce the disk pressure.
 */
const NEED_MS = 10_000;
/** Hysteresis: appends resume once free space reaches this multiple of the threshold at which they were stopped. */
const RECOVERY_FACTOR = 1.25;

/**
 * Pauses a follower's appends if its disk is nearly full, because a failed write would stop the process. The follower disconnects its
 * clients, keeps voting, and catches up when space is available. The leader retries rejected appends with backoff.
 */
export class LogIntake {
  private stopped = false;
  /** For stall detection: the last rejected index, the leader's commit index, and the time when the commit index last advanced. */
  private refusedIndex = 0;
  private commitIndex = 0;
  private commitAtMs = 0;
  private neededUntilMs = 0;
  /** True from when the replica stops accepting appends until it has caught up again. It must not serve clients during that time. */
  isBehind = false;

  constructor(private readonly context: Context) {}

  /**
   * Returns true if `bytes` may be written, and deducts them from the estimated free space. Called once per message. `totalBytes` is the
   * space needed for the whole transfer that the message belongs to. `lastIndex` is the message's last log index, and `commitIndex` is the
   * leader's commit index.
   */
  accepts(bytes: number, totalBytes: number, lastIndex: number, commitIndex: number): boolean {
    const { disk, eviction, host, unary } = this.context;
    const left = disk.leftBytes - totalBytes;
    if (left < this.minFreeBytes()) {
      this.detectStall(lastIndex, commitIndex);
      if (!this.stopped) {
        this.stopped = true;
        this.isBehind = true;
        host.log('error', 'disk is full; this replica will not accept log entries or serve clients until space is freed', {
          leftBytes: disk.leftBytes,
        });
        eviction.endAll('the disk of this replica is full: connect to another replica');
        unary.failAll();
      }
      return false;
    }
    disk.spend(bytes);
    if (this.stopped) this.resume();
    return true;
  }

  private detectStall(lastIndex: number, commitIndex: number): void {
    const nowMs = this.context.nowMs();
    this.refusedIndex = Math.max(this.refusedIndex, lastIndex);
    if (!this.stopped || commitIndex > this.commitIndex) {
      this.commitIndex = commitIndex;
      this.commitAtMs = nowMs;
    } else if (this.refusedIndex > commitIndex && nowMs - this.commitAtMs >= STALL_MS) {
      this.neededUntilMs = nowMs + NEED_MS;
    }
  }

  private minFreeBytes(): number {
    const { clock, disk, pressure } = this.context;
    const isNeeded = (pressure.refused & PressureFlag.disk) !== 0 || clock.nowMs() < this.neededUntilMs;
    return disk.reserveBytes * (isNeeded ? LEFT_SHARE_MIN_IN_NEED : LEFT_SHARE_MIN * (this.stopped ? RECOVERY_FACTOR : 1));
  }

  /** Called when this replica becomes leader. A leader must append to its log, so appends resume if they were stopped. */
  beginLeading(): void {
    if (this.stopped) this.resume();
  }

  private resume(): void {
    this.stopped = false;
    this.refusedIndex = 0;
    this.context.host.log('info', 'disk space is available again; resuming replication');
    this.context.barrier.linearizable({
      onBarrier: () => {
        if (!this.stopped) this.isBehind = false;
      },
    });
  }
}
