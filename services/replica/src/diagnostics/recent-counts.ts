/** Cumulative histogram buckets in Prometheus format. */
export type Buckets = readonly { readonly value: number; readonly labels: { readonly le?: number | string } }[];

/** Counter values since process start. */
export interface Counts {
  readonly syncs: Buckets;
  readonly leaderChanges: number;
  readonly leaderTransfers: number;
  readonly sessionsExpired: number;
}

/** Counter increases over the last five minutes. */
export interface RecentCounts {
  /** Number of log fsyncs. */
  readonly syncs: number;
  /** Number of log fsyncs that took longer than `slowSeconds`. */
  readonly slowSyncs: number;
  /** Number of log fsyncs that took longer than `stalledSeconds`. */
  readonly stalledSyncs: number;
  /** The p99 fsync latency, rounded up to a bucket boundary, or 0 if there were no fsyncs. */
  readonly syncP99Ms: number;
  readonly leaderChanges: number;
  readonly leaderTransfers: number;
  readonly sessionsExpired: number;
}

/** Threshold for a slow fsync. It must be a bucket boundary of the histogram. */
export const slowSeconds = 0.1;
/** Threshold for an fsync that is reported even if it is the only one. It must be a bucket boundary too. */
export const stalledSeconds = 1;

const sampleIntervalMs = 60_000;
const samplesKept = 5;
const zeroCounts: Counts = { syncs: [], leaderChanges: 0, leaderTransfers: 0, sessionsExpired: 0 };

/** Samples the counters every minute, to compute their increase over the last five minutes. */
export class CountHistory {
  private readonly samples: Counts[] = [zeroCounts];
  private readonly timer: NodeJS.Timeout;

  constructor(private readonly now: () => Promise<Counts>) {
    this.timer = setInterval(() => void this.sample(), sampleIntervalMs);
    this.timer.unref();
  }

  async recent(): Promise<RecentCounts> {
    return countsBetween(this.samples[0] ?? zeroCounts, await this.now());
  }

  stop(): void {
    clearInterval(this.timer);
  }

  private async sample(): Promise<void> {
    this.samples.push(await this.now());
    if (this.samples.length > samplesKept) this.samples.shift();
  }
}

export function countsBetween(before: Counts, after: Counts): RecentCounts {
  const others = {
    leaderChanges: after.leaderChanges - before.leaderChanges,
    leaderTransfers: after.leaderTransfers - before.leaderTransfers,
    sessionsExpired: after.sessionsExpired - before.sessionsExpired,
  };
  const since = after.syncs.flatMap(({ labels: { le }, value }) => {
    const bound = le === '+Inf' ? Infinity : Number(le);
    return Number.isNaN(bound) ? [] : [{ bound, count: value - (before.syncs.find(({ labels }) => labels.le === le)?.value ?? 0) }];
  });
  const syncs = since[since.length - 1]?.count ?? 0;
  if (syncs === 0) return { ...others, syncs: 0, slowSyncs: 0, stalledSyncs: 0, syncP99Ms: 0 };
  const slowerThan = (seconds: number): number => syncs - (since.find(({ bound }) => bound === seconds)?.count ?? syncs);
  const finite = since.filter(({ bound }) => Number.isFinite(bound));
  const reached = since.find(({ count }) => count >= 0.99 * syncs)?.bound ?? Infinity;
  const syncP99Ms = 1_000 * Math.min(reached, finite[finite.length - 1]?.bound ?? 0);
  return { ...others, syncs, slowSyncs: slowerThan(slowSeconds), stalledSyncs: slowerThan(stalledSeconds), syncP99Ms };
}
