const BUCKETS_PER_DOUBLING = 32;
const SMALLEST_MS = 0.01;
const BUCKETS = 32 * BUCKETS_PER_DOUBLING;

/** A histogram that does not allocate memory when it records a value. Each bucket is 2.2% wider than the previous one. */
export class LatencyHistogram {
  private readonly counts = new Uint32Array(BUCKETS);
  private total = 0;

  count(durationMs: number): void {
    const bucket = Math.max(0, Math.floor(Math.log2(durationMs / SMALLEST_MS) * BUCKETS_PER_DOUBLING));
    const index = Math.min(bucket, BUCKETS - 1);
    this.counts[index] = (this.counts[index] ?? 0) + 1;
    this.total++;
  }

  reset(): void {
    this.counts.fill(0);
    this.total = 0;
  }

  /** Returns the given quantile in milliseconds, or 0 if the histogram is empty. */
  quantileMs(share: number): number {
    let left = this.total * share;
    for (let bucket = 0; bucket < BUCKETS; bucket++) {
      left -= this.counts[bucket] ?? 0;
      if (left <= 0 && this.total > 0) return SMALLEST_MS * 2 ** ((bucket + 1) / BUCKETS_PER_DOUBLING);
    }
    return 0;
  }
}
