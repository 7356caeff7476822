import type { Context } from '../context';
import { CLOCK_TOLERANCE_MS, type ClockEvidence } from './voter-clocks';

/**
 * Limits how fast log time (the timestamps of log entries) catches up with the wall clocks. The correction is at most this fraction of the
 * elapsed monotonic time, plus a fixed slack.
 */
const SLEW_RATE = 0.1;
const SLEW_SLACK_MS = 10_000;
/**
 * If the leader's clock is not confirmed by a majority of the voters, an error in cluster time (log time plus the clock offset) is
 * corrected only if the error exceeds this threshold. The threshold is high because the peers' clock readings lag by the network delay.
 */
const DISPUTED_ERROR_MS = 10_000;
/**
 * How long a leader's first block waits for the remaining voters to report their clocks. It waits only if no majority confirms this
 * replica's clock, and there is no recent log timestamp to continue from.
 */
const READINGS_WAIT_MS = 200;

export interface BlockStamp {
  /** The block's timestamp in log time, which never decreases. */
  readonly timeMs: number;
  /** The clock offset from this block on, or null if it is unchanged. */
  readonly clockOffsetMs: number | null;
}

/**
 * Chooses the timestamps (log time) of the blocks that a leader appends. The age of TTL znodes and request IDs is measured in log time.
 * Clients see cluster time, which is log time plus the clock offset. See "Time" in DESIGN.md.
 */
export class LogClock {
  /**
   * The reference time: a recent log timestamp and the monotonic time when it was observed. `referenceMs` is 0 if this process has not
   * observed a timestamp yet.
   */
  private referenceMs = 0;
  private referenceAtMs = 0;
  /** False if the reference time is only a lower bound, because its block may have been applied long after it was stamped. */
  private isReferenceCurrent = false;
  /** The clock offset that belongs to the reference time. */
  private offsetMs = 0;
  private waitingSinceMs: number | null = null;
  private inheritedIndex = 0;
  /** True once this leader has timestamped a block in its term. The following fields are valid only then. */
  private isStamping = false;
  private lastMs = 0;
  private slewBudgetMs = 0;

  constructor(private readonly context: Context) {}

  /** Called when this replica becomes leader. `lastIndex` is the end of the log that it inherits. */
  beginLeading(lastIndex: number): void {
    this.inheritedIndex = lastIndex;
    this.waitingSinceMs = null;
  }

  endLeading(): void {
    this.isStamping = false;
  }

  /** Records a timestamp from the current term's leader, which shows that the cluster was running at that time. */
  observe(timeMs: number): void {
    if (this.isStamping) return;
    const nowMs = this.context.nowMs();
    this.adoptOffset();
    const isCurrent = Math.abs(timeMs + this.offsetMs - this.context.clock.wallMs()) <= CLOCK_TOLERANCE_MS / 2;
    // A block that is applied late must not set the reference time back.
    if (!isCurrent && this.referenceMs !== 0 && timeMs <= this.referenceMs + (nowMs - this.referenceAtMs)) return;
    this.isReferenceCurrent ||= isCurrent;
    this.referenceMs = timeMs;
    this.referenceAtMs = nowMs;
  }

  /**
   * Returns true if blocks can be timestamped. A new leader must first apply the log that it inherited, because those entries may change
   * the log time and the clock offset.
   */
  canStamp(): boolean {
    if (this.isStamping) return true;
    if (this.context.tree.appliedZxid < this.inheritedIndex) return false;
    const nowMs = this.context.nowMs();
    this.waitingSinceMs ??= nowMs;
    if (this.referenceMs !== 0 || nowMs - this.waitingSinceMs >= READINGS_WAIT_MS) return true;
    const evidence = this.context.voterClocks.evidence(nowMs);
    return evidence.type === 'disputed' ? evidence.isComplete : evidence.type === 'confirmed';
  }

  next(): BlockStamp {
    const nowMs = this.context.nowMs();
    const { tree } = this.context;
    if (!this.isStamping) {
      this.isStamping = true;
      this.adoptOffset();
      this.lastMs = tree.lastTimeMs - tree.clockOffsetMs;
      this.slewBudgetMs = SLEW_SLACK_MS;
    }
    const before = this.offsetMs;
    const evidence = this.context.voterClocks.evidence(nowMs);
    const exactMs = this.referenceMs === 0 ? this.resume(evidence) : this.advance(evidence, nowMs);
    // Keep fractional milliseconds in the reference time. Otherwise blocks less than a millisecond apart would never advance the time.
    this.referenceMs = Math.max(exactMs, this.lastMs, 1);
    this.referenceAtMs = nowMs;
    this.isReferenceCurrent = true;
    this.lastMs = Math.floor(this.referenceMs);
    if (this.offsetMs === before) return { timeMs: this.lastMs, clockOffsetMs: null };
    this.context.host.log('warn', "adjusted cluster time to match the voters' clocks; the remaining lifetime of TTL znodes is unchanged", {
      stepMs: this.offsetMs - before,
    });
    return { timeMs: this.lastMs, clockOffsetMs: this.offsetMs };
  }

  /** Returns an estimate of the current log time, or null if this process has not observed a timestamp yet. */
  estimateMs(): number | null {
    return this.referenceMs === 0 ? null : this.expectedMs(this.context.nowMs());
  }

  /** Leader only: returns how far cluster time is ahead of the voters' clocks. The result is negative if cluster time is behind. */
  errorMs(): number {
    const { clusterMs, clocksMs } = this.read();
    return Math.round(clusterMs - clocksMs);
  }

  /** Leader only: returns the current cluster time. It does not follow this replica's clock if the other voters dispute that clock. */
  clusterTimeMs(): number {
    return this.read().clusterMs;
  }

  private read(): { readonly clusterMs: number; readonly clocksMs: number } {
    const nowMs = this.context.nowMs();
    const { lastTimeMs } = this.context.tree;
    const expectedMs = this.isStamping ? this.expectedMs(nowMs) + this.offsetMs : lastTimeMs;
    const evidence = this.context.voterClocks.evidence(nowMs);
    const clocksMs = evidence.type === 'disputed' ? clamp(expectedMs, evidence) : evidence.wallMs;
    if (lastTimeMs > clocksMs) return { clusterMs: lastTimeMs, clocksMs };
    // Report that cluster time is behind only after this leader has timestamped a block. Before that, an old log time only means that
    // nothing was written.
    const isBehind = lastTimeMs !== 0 && this.isStamping && expectedMs < clocksMs - 1;
    return { clusterMs: isBehind ? expectedMs : clocksMs, clocksMs };
  }

  /**
   * Adopts the offset in the log. A leader that raised it may have done so because its log time was behind this replica's reference time.
   * The reference time is lowered by the same amount, so that the correction does not count twice.
   */
  private adoptOffset(): void {
    const { clockOffsetMs } = this.context.tree;
    if (clockOffsetMs > this.offsetMs && this.referenceMs !== 0) {
      this.referenceMs = Math.max(1, this.referenceMs - (clockOffsetMs - this.offsetMs));
      this.isReferenceCurrent = false;
    }
    this.offsetMs = clockOffsetMs;
  }

  /**
   * Computes a leader's first timestamp if it has seen no recent log timestamp to continue from. The whole cluster may have been down, and
   * that downtime counts as elapsed time.
   */
  private resume(evidence: ClockEvidence): number {
    const { lastMs } = this;
    if (lastMs === 0) return evidence.type === 'disputed' ? evidence.minMs : evidence.wallMs;
    const targetMs = this.targetMs(evidence, lastMs + this.offsetMs);
    // The clocks were set back earlier and have now jumped forward. Assume that the earlier change was undone; counting the jump as
    // downtime would expire TTLs early.
    if (this.offsetMs < 0 && targetMs >= lastMs - CLOCK_TOLERANCE_MS && targetMs - this.offsetMs > lastMs) this.offsetMs = 0;
    if (targetMs - this.offsetMs < lastMs - thresholdMs(evidence)) this.offsetMs = Math.round(targetMs - lastMs);
    return targetMs - this.offsetMs;
  }

  /** Computes the next timestamp by adding the elapsed monotonic time to the reference time. */
  private advance(evidence: ClockEvidence, nowMs: number): number {
    const expectedMs = this.expectedMs(nowMs);
    const errorMs = this.targetMs(evidence, expectedMs + this.offsetMs) - this.offsetMs - expectedMs;
    // The last block of an idle cluster can be up to a stamp interval old. That age is elapsed time, not a step of the clocks.
    if (!this.isReferenceCurrent && errorMs > 0 && errorMs <= this.plausibleMs) return expectedMs + errorMs;
    if (evidence.type !== 'unverified' && Math.abs(errorMs) > thresholdMs(evidence)) {
      this.offsetMs += Math.round(errorMs);
      return expectedMs;
    }
    const budgetMs = Math.min(SLEW_SLACK_MS, this.slewBudgetMs + SLEW_RATE * (nowMs - this.referenceAtMs));
    const timeMs = Math.max(this.lastMs, expectedMs + Math.min(errorMs, budgetMs));
    this.slewBudgetMs = budgetMs - (timeMs - expectedMs);
    return timeMs;
  }

  private expectedMs(nowMs: number): number {
    return Math.max(this.lastMs, this.referenceMs + (nowMs - this.referenceAtMs));
  }

  /**
   * Returns the wall-clock time that cluster time should follow. If the voters' clocks disagree and give only a range, picks the time in
   * that range closest to `expectedMs`.
   */
  private targetMs(evidence: ClockEvidence, expectedMs: number): number {
    if (evidence.type === 'disputed') return clamp(expectedMs, evidence);
    if (evidence.type === 'confirmed') return evidence.wallMs;
    const isPlausible = Math.abs(evidence.wallMs - expectedMs) <= this.plausibleMs;
    return isPlausible ? evidence.wallMs : expectedMs;
  }

  /** The greatest age that the last timestamp of a running cluster can plausibly have. The reaper logs one in each of its intervals. */
  private get plausibleMs(): number {
    return 2 * this.context.options.reapIntervalMs + SLEW_SLACK_MS;
  }
}

function thresholdMs({ type }: ClockEvidence): number {
  return type === 'confirmed' ? CLOCK_TOLERANCE_MS : DISPUTED_ERROR_MS;
}

function clamp(timeMs: number, { minMs, maxMs }: { readonly minMs: number; readonly maxMs: number }): number {
  return Math.min(maxMs, Math.max(minMs, timeMs));
}
