/** Targets that are closer together than this share a sample, as do all targets beyond `SAMPLES_MAX`. Both overestimate the lag. */
const RESOLUTION_MS = 25;
const SAMPLES_MAX = 1_024;

/** Measures how long one log index trails another, as the age of the oldest target that has not been reached. */
export class IndexLag {
  /** The targets that have not been reached, in ascending order, and when each was first seen. */
  private readonly samples: { index: number; readonly seenMs: number }[] = [];
  /** How long it took to reach the most recently reached target. It is forgotten after as long again. */
  lastLagMs = 0;
  private reachedMs = 0;

  /** Records both indexes, and returns the lag in milliseconds. */
  observe(target: number, reached: number, nowMs: number): number {
    const { samples } = this;
    const oldest = samples[0];
    if (oldest !== undefined && oldest.index <= reached) {
      this.lastLagMs = nowMs - oldest.seenMs;
      this.reachedMs = nowMs;
    } else if (nowMs - this.reachedMs > this.lastLagMs) this.lastLagMs = 0;
    while ((samples[0]?.index ?? Infinity) <= reached) samples.shift();
    const newest = samples.at(-1);
    if (target > (newest?.index ?? reached)) {
      if (newest !== undefined && (nowMs - newest.seenMs < RESOLUTION_MS || samples.length >= SAMPLES_MAX)) newest.index = target;
      else samples.push({ index: target, seenMs: nowMs });
    }
    return nowMs - (samples[0]?.seenMs ?? nowMs);
  }
}
