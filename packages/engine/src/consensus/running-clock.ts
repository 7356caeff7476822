import type { Clock } from '../ports';

/** Periodic tasks read the clock at least every 500 ms, so a longer gap between two readings is a pause of this process. */
const GAP_MS_MAX = 550;

/**
 * Monotonic time without the pauses of this process. Deadlines that blame another party use it: a replica that was frozen could neither
 * receive a client's heartbeat nor a message from the leader.
 */
export class RunningClock {
  private readMs: number;
  private pausedMs = 0;
  /** The latest pauses that followed each other with little running time in between. */
  private series = { totalMs: 0, endMs: -Infinity };

  constructor(private readonly clock: Pick<Clock, 'nowMs'>) {
    this.readMs = clock.nowMs();
  }

  nowMs(): number {
    const nowMs = this.clock.nowMs();
    const gapMs = nowMs - this.readMs;
    if (gapMs > GAP_MS_MAX) {
      this.series = { totalMs: this.recentPausesMs + gapMs, endMs: nowMs };
      this.pausedMs += gapMs - GAP_MS_MAX;
    }
    this.readMs = nowMs;
    return nowMs - this.pausedMs;
  }

  /** When the last pause ended, on the underlying clock and as of the last reading. */
  get resumedMs(): number {
    return this.series.endMs;
  }

  /** The total length of the pauses since this process last ran undisturbed, as of the last reading. */
  get recentPausesMs(): number {
    return this.readMs - this.series.endMs > GAP_MS_MAX ? 0 : this.series.totalMs;
  }
}
