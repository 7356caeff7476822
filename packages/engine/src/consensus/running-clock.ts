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

  constructor(private readonly clock: Pick<Clock, 'nowMs'>) {
    this.readMs = clock.nowMs();
  }

  nowMs(): number {
    const nowMs = this.clock.nowMs();
    this.pausedMs += Math.max(0, nowMs - this.readMs - GAP_MS_MAX);
    this.readMs = nowMs;
    return nowMs - this.pausedMs;
  }
}
