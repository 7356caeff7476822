import { monitorEventLoopDelay, type IntervalHistogram } from 'node:perf_hooks';

/** Event loop lag over one measurement window, in seconds. */
export interface EventLoopLag {
  readonly mean: number;
  readonly p99: number;
  readonly max: number;
}

const resolutionMs = 10;

/**
 * Measures how late the event loop runs its timers, excluding the monitor's own sampling interval.
 *
 * A measurement window lasts at least `windowMs`, and the first read after that time closes the window. Until then, reads return the
 * previous window's values, so that one scraper cannot reset a peak before another scraper has seen it.
 */
export class EventLoopLagMonitor {
  private readonly histogram: IntervalHistogram;
  private readonly windowMs: number;
  private windowStartMs: number;
  private last: EventLoopLag = { mean: 0, p99: 0, max: 0 };

  constructor(windowMs = 5_000) {
    this.histogram = monitorEventLoopDelay({ resolution: resolutionMs });
    this.windowMs = windowMs;
    this.windowStartMs = performance.now();
    this.histogram.enable();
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
    this.histogram.disable();
  }
}

function lagSeconds(nanoseconds: number): number {
  // The mean of an empty histogram is NaN.
  return Number.isFinite(nanoseconds) ? Math.max(0, nanoseconds / 1e9 - resolutionMs / 1e3) : 0;
}
