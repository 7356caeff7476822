import { pathOfOperation, type IdentityUsage, type Traffic, type TrafficShare } from '@grove/wire';
import { isWrite } from '../admission/admission';
import type { Caller } from '../api';
import type { SessionCounts } from '../fairness/session-counts';
import { truncatePath } from '../log/truncate-path';
import type { Clock } from '../ports';
import { HeavyHitters } from './heavy-hitters';

/** Target sampling rate, independent of the request rate. */
const SAMPLES_PER_SECOND = 250;
/** How often the sampling interval is adjusted to the request rate. */
const ADJUST_INTERVAL_MS = 100;
/** Length of one counting period. A traffic report covers the current and the previous period. */
const PERIOD_MS = 30_000;
export const REPORT_LIMIT_MAX = 100;
const LIMITED_IDENTITIES_MAX = 1_000;

/** Selects what a caller may see. */
interface TrafficFilter {
  identity(name: string): boolean;
  path(path: string): boolean;
}

class Period {
  readonly clients = new HeavyHitters();
  /** The same by `IDENTITY\nADDRESS`, because several identities can share a connection. */
  readonly clientsByIdentity = new HeavyHitters();
  readonly paths = new HeavyHitters();
  /** The requests of each identity that were delayed or rejected. */
  readonly limited = new Map<string, { delayed: number; rejected: number }>();
  reads = 0;
  writes = 0;
  requestBytes = 0;

  constructor(readonly startMs: number) {}
}

/**
 * Estimates the busiest clients and paths on this replica. Requests are sampled at random intervals. Each sample is weighted by the number
 * of requests in its interval, so the estimates are unbiased. For a request that is not sampled, the only overhead is one subtraction.
 */
export class TrafficSampler {
  /** Number of requests that remain until the next sample, and the weight of that sample. */
  private left = 1;
  private sampleWeight = 1;
  /** Mean sampling interval, in requests. */
  private meanInterval = 1;
  private seed = 0x2545f491;
  private pacedMs: number;
  private sincePaced = 0;
  private now: Period;
  private before: Period | null = null;

  constructor(private readonly clock: Pick<Clock, 'nowMs'>) {
    this.pacedMs = clock.nowMs();
    this.now = new Period(this.pacedMs);
  }

  /** Counts a request. The operation is buffer[start, end), including its tag. */
  count(field: number, buffer: Uint8Array, start: number, end: number, sessionId: number, caller: Caller | undefined, identity = ''): void {
    this.left -= 1;
    if (this.left <= 0) this.sample(field, buffer, start, end, sessionId, caller, identity);
  }

  /** Counts a request that was delayed or rejected because of its identity's limits. */
  countLimited(identity: string, outcome: 'delayed' | 'rejected'): void {
    const counts = this.now.limited.get(identity);
    if (counts !== undefined) counts[outcome] += 1;
    else if (this.now.limited.size < LIMITED_IDENTITIES_MAX) this.now.limited.set(identity, { delayed: 0, rejected: 0, [outcome]: 1 });
  }

  /** Returns the `limit` clients, paths and identities with the most requests. If `limit` is 0, the default of 20 is used. */
  report(limit: number, sessions?: Pick<SessionCounts, 'names' | 'sessionsOf'>, filter?: TrafficFilter): Traffic {
    this.rotatePeriod();
    const { now, before } = this;
    const maxEntries = Math.min(limit > 0 ? limit : 20, REPORT_LIMIT_MAX);
    const periods = before === null ? [now] : [before, now];
    const top = (kind: 'clients' | 'clientsByIdentity' | 'paths', count: number, includes?: (name: string) => boolean): TrafficShare[] =>
      HeavyHitters.top(
        periods.map((period) => period[kind]),
        count,
        includes,
      );
    const own =
      filter &&
      top('clientsByIdentity', Infinity, (name) => filter.identity(name.slice(0, name.lastIndexOf('\n')))).map((share) => ({
        ...share,
        name: share.name.slice(share.name.lastIndexOf('\n') + 1),
      }));
    const sum = (kind: 'reads' | 'writes' | 'requestBytes'): number => (own ?? periods).reduce((all, each) => all + each[kind], 0);
    const usageOf = (name: string): IdentityUsage => {
      const count = (outcome: 'delayed' | 'rejected'): number =>
        periods.reduce((all, { limited }) => all + (limited.get(name)?.[outcome] ?? 0), 0);
      return { name, sessions: sessions?.sessionsOf(name) ?? 0, delayed: count('delayed'), rejected: count('rejected') };
    };
    const names = new Set([...(sessions?.names() ?? []), ...periods.flatMap(({ limited }) => [...limited.keys()])]);
    names.delete('');
    const identities = [...names]
      .filter((name) => filter?.identity(name) ?? true)
      .map(usageOf)
      .sort((one, other) => other.delayed + other.rejected - one.delayed - one.rejected || other.sessions - one.sessions)
      .slice(0, maxEntries);
    return {
      periodMs: Math.max(1, Math.round(this.clock.nowMs() - (before ?? now).startMs)),
      clients: own?.slice(0, maxEntries) ?? top('clients', maxEntries),
      paths: top('paths', maxEntries, (path) => filter?.path(path) ?? true),
      ...(filter && { partial: true }),
      identities,
      total: { name: '', reads: sum('reads'), writes: sum('writes'), requestBytes: sum('requestBytes'), error: 0, sessionIds: [] },
    };
  }

  private sample(
    field: number,
    buffer: Uint8Array,
    start: number,
    end: number,
    sessionId: number,
    caller: Caller | undefined,
    identity: string,
  ): void {
    const times = this.sampleWeight;
    const bytes = (end - start) * times;
    const writes = isWrite(field);
    this.rotatePeriod();
    const { now } = this;
    if (writes) now.writes += times;
    else now.reads += times;
    now.requestBytes += bytes;
    now.clients.add(caller?.address ?? '', writes, times, bytes, sessionId, caller?.name);
    now.clientsByIdentity.add(`${identity}\n${caller?.address ?? ''}`, writes, times, bytes, sessionId, caller?.name);
    const path = pathOfOperation(field, buffer, start, end);
    if (path !== '') now.paths.add(truncatePath(path), writes, times, bytes, 0);
    this.adjustInterval(times);
  }

  private adjustInterval(times: number): void {
    this.sincePaced += times;
    const nowMs = this.clock.nowMs();
    const passedMs = nowMs - this.pacedMs;
    if (passedMs >= ADJUST_INTERVAL_MS || this.sincePaced >= SAMPLES_PER_SECOND * this.meanInterval) {
      this.meanInterval = Math.max(1, (this.sincePaced * 1_000) / Math.max(1, passedMs) / SAMPLES_PER_SECOND);
      this.pacedMs = nowMs;
      this.sincePaced = 0;
    }
    this.sampleWeight = this.meanInterval <= 1 ? 1 : 1 + Math.floor(this.random() * 2 * (this.meanInterval - 1));
    this.left = this.sampleWeight;
  }

  private rotatePeriod(): void {
    const nowMs = this.clock.nowMs();
    if (nowMs - this.now.startMs < PERIOD_MS) return;
    this.before = nowMs - this.now.startMs < 2 * PERIOD_MS ? this.now : null;
    this.now = new Period(nowMs);
  }

  /** Returns a random number from a separate generator, so that sampling does not affect the engine's random sequence. */
  private random(): number {
    this.seed ^= this.seed << 13;
    this.seed ^= this.seed >>> 17;
    this.seed ^= this.seed << 5;
    return (this.seed >>> 0) / 2 ** 32;
  }
}
