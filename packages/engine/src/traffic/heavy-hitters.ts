import type { TrafficShare } from '@grove/wire';

/** Maximum number of tracked names (clients or paths). At this limit, the half of the names with the fewest requests is evicted. */
const NAMES_MAX = 1_000;
const SESSIONS_MAX = 10;

interface Count {
  reads: number;
  writes: number;
  bytes: number;
  /** Upper bound on the number of requests for this name that were not counted because the name was not being tracked. */
  readonly missed: number;
  readonly sessions: number[];
  clientName: string | undefined;
}

/**
 * Counts requests by name (a client or a path) in bounded memory. The most frequent names are always retained. For each name, the class
 * also keeps an upper bound on the number of requests that were not counted.
 */
export class HeavyHitters {
  readonly counts = new Map<string, Count>();
  /** The highest count of any evicted name. */
  maxEvictedCount = 0;

  add(name: string, isWrite: boolean, times: number, bytes: number, sessionId: number, clientName?: string): void {
    let count = this.counts.get(name);
    if (count === undefined) {
      if (this.counts.size >= NAMES_MAX) this.evictHalf();
      count = { reads: 0, writes: 0, bytes: 0, missed: this.maxEvictedCount, sessions: [], clientName };
      this.counts.set(name, count);
    }
    if (isWrite) count.writes += times;
    else count.reads += times;
    count.bytes += bytes;
    count.clientName = clientName ?? count.clientName;
    if (sessionId !== 0 && count.sessions.length < SESSIONS_MAX && !count.sessions.includes(sessionId)) count.sessions.push(sessionId);
  }

  /** Returns the names with the highest combined counts across `parts`. */
  static top(parts: readonly HeavyHitters[], limit: number, includes: (name: string) => boolean = () => true): TrafficShare[] {
    const names = new Set(parts.flatMap(({ counts }) => [...counts.keys()]));
    return [...names]
      .filter(includes)
      .map((name) => shareOf(name, parts))
      .sort((one, other) => other.reads + other.writes - one.reads - one.writes)
      .slice(0, limit);
  }

  private evictHalf(): void {
    const weights = [...this.counts.values()].map(weight).sort((one, other) => one - other);
    const median = weights[weights.length >> 1] ?? 0;
    for (const [name, count] of this.counts) {
      if (weight(count) > median) continue;
      this.counts.delete(name);
      this.maxEvictedCount = Math.max(this.maxEvictedCount, weight(count) + count.missed);
    }
  }
}

function shareOf(name: string, parts: readonly HeavyHitters[]): TrafficShare {
  const share = { name, reads: 0, writes: 0, requestBytes: 0, error: 0, sessionIds: [] as number[] };
  let clientName: string | undefined;
  for (const { counts, maxEvictedCount } of parts) {
    const count = counts.get(name);
    share.reads += count?.reads ?? 0;
    share.writes += count?.writes ?? 0;
    share.requestBytes += count?.bytes ?? 0;
    clientName = count?.clientName ?? clientName;
    share.error += count?.missed ?? maxEvictedCount;
    for (const id of count?.sessions ?? []) if (!share.sessionIds.includes(id)) share.sessionIds.push(id);
  }
  share.sessionIds.splice(SESSIONS_MAX);
  return clientName === undefined ? share : { ...share, clientName };
}

function weight({ reads, writes }: Count): number {
  return reads + writes;
}
