import { createHistogram, performance } from 'node:perf_hooks';
import { alignedDelayMs } from './aligned-delay';

/** Event loop lag over one measurement window, in seconds. */
export interface EventLoopLag {
  readonly mean: number;
  readonly p99: number;
  readonly max: number;
}

/** Sampling intervals. Frequent samples would be most of an idle replica's wake-ups. */
const busyIntervalMs = 20;
const idleIntervalMs = 250;
/** The event loop is busy for this many samples after one that was late, or in which it worked for more than this share of the time. */
const busySamples = 100;
const busyShare = 0.25;

/**
 * Measures how late the event loop runs its timers, excluding the monitor's own sampling interval.
 *
 * A measurement window lasts at least `windowMs`, and the first read after that time closes the window. Until then, reads return the
 * previous window's values, so that one scraper cannot reset a peak before another scraper has seen it.
 */
export class EventLoopLagMonitor {
  /** The lag of each sample, in microseconds. */
  private readonly histogram = createHistogram();
  private timer: NodeJS.Timeout;
  private busySamplesLeft = busySamples;
  private readonly windowMs: number;
  private windowStartMs: number;
  private last: EventLoopLag = { mean: 0, p99: 0, max: 0 };

  constructor(windowMs = 5_000) {
    this.windowMs = windowMs;
    this.windowStartMs = performance.now();
    this.timer = this.schedule(busyIntervalMs);
  }

  private schedule(intervalMs: number): NodeJS.Timeout {
    const startMs = performance.now();
    const startIdleMs = performance.nodeTiming.idleTime;
    return setTimeout(() => {
      const elapsedMs = performance.now() - startMs;
      const workedMs = elapsedMs - (performance.nodeTiming.idleTime - startIdleMs);
      const lagMs = elapsedMs - intervalMs;
      this.histogram.record(Math.max(1, Math.round(lagMs * 1e3)));
      const isBusy = lagMs > busyIntervalMs / 2 || workedMs > Math.max(busyIntervalMs / 2, busyShare * elapsedMs);
      this.busySamplesLeft = isBusy ? busySamples : this.busySamplesLeft - 1;
      this.timer = this.schedule(this.busySamplesLeft > 0 ? busyIntervalMs : alignedDelayMs(idleIntervalMs));
    }, intervalMs).unref();
  }

  read(): EventLoopLag {
    const now = performance.now();
    if (now - this.windowStartMs >= this.windowMs) {
      this.last = {
        mean: lagSeconds(this.histogram.mean),
        p99: lagSeconds(this.histogram.percentile(99)),
        max: lagSeconds(this.histogram.max),
      };
      this.histogram.reset();
      this.windowStartMs = now;
    }
    return this.last;
  }

  stop(): void {
    clearTimeout(this.timer);
  }
}

function lagSeconds(microseconds: number): number {
  // The mean of an empty histogram is NaN.
  return Number.isFinite(microseconds) ? microseconds / 1e6 : 0;
}
