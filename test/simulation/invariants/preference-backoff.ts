import { STABLE_MS_MAX } from '@grove/engine/internal/consensus/leader-preference';
import type { ReplicaProcess } from '../environment/simulated-replica';
import type { Report } from '../violation';

/** A replica's clock runs at most this much faster than simulated time. */
const CLOCK_RATE_MAX = 1.01;

/**
 * Checks that a preferred voter that keeps losing leadership causes ever fewer elections: the interval between one process's transfers to
 * it doubles each time, across terms.
 */
export class PreferenceBackoff {
  transfers = 0;
  /** For each process and successor, the last transfer and the wait that must follow it. */
  private readonly last = new WeakMap<ReplicaProcess, Map<string, { readonly atMs: number; readonly waitMs: number }>>();

  constructor(
    private readonly report: Report,
    private readonly firstWaitMs: number,
  ) {}

  /** The message's `fields` name the successor. */
  onLog(process: ReplicaProcess, message: string, fields: string, nowMs: number): void {
    if (message !== 'transferring leadership to a preferred replica') return;
    this.transfers++;
    const bySuccessor = this.last.get(process) ?? new Map<string, { readonly atMs: number; readonly waitMs: number }>();
    const { atMs, waitMs } = bySuccessor.get(fields) ?? { atMs: -Infinity, waitMs: this.firstWaitMs };
    if ((nowMs - atMs) * CLOCK_RATE_MAX < waitMs)
      this.report(
        'leader preference',
        `replica ${process.id} repeated a transfer ${fields} after ${nowMs - atMs} ms instead of ${waitMs} ms`,
      );
    this.last.set(process, bySuccessor.set(fields, { atMs: nowMs, waitMs: Math.min(2 * waitMs, STABLE_MS_MAX) }));
  }
}
