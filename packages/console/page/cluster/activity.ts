import type { Examination } from '@grove/wire';

/** The load on the cluster during the interval between two polls. */
export interface Activity {
  readonly atMs: number;
  readonly readsPerSecond: number;
  readonly writesPerSecond: number;
  /** p50 write latency, or null if there were no writes. */
  readonly medianWriteMs: number | null;
  /** p99 write latency, or null if there were no writes. */
  readonly slowWriteMs: number | null;
}

const RETENTION_MS = 5 * 60_000;
/** Maximum time between the two polls that form a sample. A rate averaged over a longer interval is too coarse to plot. */
const SAMPLE_GAP_MS_MAX = 10_000;
const LATENCY_BUCKET_PATTERN = /^writes-within-(\d+)-us-count$/;

/** A replica's counters, cumulative since the replica started. */
interface Counts {
  readonly uptimeMs: number;
  readonly reads: number;
  readonly writes: number;
  /** Cumulative histogram of write latency, sorted by ascending upper bound. */
  readonly within: readonly { readonly boundMs: number; readonly count: number }[];
}

/** Converts the replicas' counters to rates and keeps the last few minutes of samples. */
export class ActivityLog {
  private readonly counts = new Map<number, Counts>();
  private kept: readonly Activity[] = [];

  /**
   * Records one poll of the replicas and returns the retained samples. A sample is the difference between two polls, so a sample is added
   * only if at least one replica also responded to a recent earlier poll.
   */
  add(atMs: number, examinations: readonly Examination[]): readonly Activity[] {
    const since = examinations.flatMap((examination) => {
      const { replica } = examination.status;
      const now = countsOf(examination);
      const before = this.counts.get(replica);
      if (now === null) return [];
      this.counts.set(replica, now);
      return before === undefined ? [] : (difference(before, now) ?? []);
    });
    if (since.length > 0) this.kept = [...this.kept, activityOf(atMs, since)];
    this.kept = this.kept.filter((activity) => atMs - activity.atMs <= RETENTION_MS);
    return this.kept;
  }
}

function countsOf({ figures }: Examination): Counts | null {
  const { 'uptime-ms': uptimeMs, 'reads-total-count': reads, 'writes-total-count': writes } = figures;
  if (uptimeMs === undefined || reads === undefined || writes === undefined) return null;
  const within = Object.entries(figures).flatMap(([name, count]) => {
    const [, bound] = LATENCY_BUCKET_PATTERN.exec(name) ?? [];
    return bound === undefined ? [] : [{ boundMs: Number(bound) / 1_000, count }];
  });
  return { uptimeMs, reads, writes, within: within.sort((one, other) => one.boundMs - other.boundMs) };
}

/** Returns the increase in a replica's counters between two polls, or null if the replica restarted or the earlier poll is too old. */
function difference(before: Counts, now: Counts): Counts | null {
  const uptimeMs = now.uptimeMs - before.uptimeMs;
  if (uptimeMs <= 0 || uptimeMs > SAMPLE_GAP_MS_MAX) return null;
  const within = now.within.map(({ boundMs, count }, at) => ({ boundMs, count: count - (before.within[at]?.count ?? 0) }));
  return { uptimeMs, reads: now.reads - before.reads, writes: now.writes - before.writes, within };
}

function activityOf(atMs: number, since: readonly Counts[]): Activity {
  const sum = (value: (counts: Counts) => number): number => since.reduce((total, counts) => total + value(counts), 0);
  const bounds = since[0]?.within.map(({ boundMs }) => boundMs) ?? [];
  const within = bounds.map((boundMs, at) => ({ boundMs, count: sum((counts) => counts.within[at]?.count ?? 0) }));
  const writes = sum((counts) => counts.writes);
  return {
    atMs,
    readsPerSecond: sum(({ reads, uptimeMs }) => (1_000 * reads) / uptimeMs),
    writesPerSecond: sum((counts) => (1_000 * counts.writes) / counts.uptimeMs),
    medianWriteMs: quantileMs(within, writes, 0.5),
    slowWriteMs: quantileMs(within, writes, 0.99),
  };
}

/** Estimates a latency quantile by linear interpolation within a histogram bucket. */
function quantileMs(within: Counts['within'], writes: number, share: number): number | null {
  if (writes === 0 || within.length === 0) return null;
  const rank = share * writes;
  let below = { boundMs: 0, count: 0 };
  for (const each of within) {
    if (each.count >= rank) {
      const part = each.count === below.count ? 1 : (rank - below.count) / (each.count - below.count);
      return below.boundMs + part * (each.boundMs - below.boundMs);
    }
    below = each;
  }
  return below.boundMs;
}
