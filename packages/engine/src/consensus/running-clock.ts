import type { Clock } from '../ports';

/** Periodic tasks read the clock at least every 500 ms, so a longer gap between two readings is a pause of this process. */
const GAP_MS_MAX = 550;
const NO_PAUSES = { count: 0, totalMs: 0 };

/**
 * Monotonic time without the pauses of this process. Deadlines that blame another party use it: a replica that was frozen could neither
 * receive a client's heartbeat nor a message from the leader.
 */
export class RunningClock {
  private readMs: number;
  private pausedMs = 0;
  /** The latest pauses that followed each other with little running time in between. */
  private series = { count: 0, totalMs: 0, endMs: -Infinity };

  constructor(private readonly clock: Pick<Clock, 'nowMs'>) {
    this.readMs = clock.nowMs();
  }

  nowMs(): number {
    this.observe(this.clock.nowMs());
    return this.readMs - this.pausedMs;
  }

  /** Records a reading of the underlying clock that the caller has just taken. */
  observe(nowMs: number): void {
    const gapMs = nowMs - this.readMs;
    if (gapMs > GAP_MS_MAX) {
      const { count, totalMs } = this.recentPauses;
      this.series = { count: count + 1, totalMs: totalMs + gapMs, endMs: nowMs };
      this.pausedMs += gapMs - GAP_MS_MAX;
    }
    this.readMs = nowMs;
  }

  /** The pauses since this process last ran undisturbed, as of the last reading. */
  get recentPauses(): { readonly count: number; readonly totalMs: number } {
    return this.readMs - this.series.endMs > GAP_MS_MAX ? NO_PAUSES : this.series;
  }
}
