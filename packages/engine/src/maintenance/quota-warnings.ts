import type { QuotaOverrun } from '@grove/tree';
import type { Context } from '../context';

const INTERVAL_MS = 10_000;

/**
 * Logs once when a quota limit is exceeded, and once when usage falls below the limit again. Even a hard limit can be exceeded, either by
 * writes from streams with `quotaWarnsOnly` or because the limit was set below the current usage.
 *
 * Only the leader logs, to avoid duplicates. Every replica exports the quota metric.
 */
export class QuotaWarnings {
  private exceeded = new Map<string, QuotaOverrun>();
  private dueMs = 0;

  constructor(private readonly context: Context) {}

  /** Logs the quota limits that were crossed since the last check. Must be called periodically with the monotonic time. */
  poll(nowMs: number): void {
    if (nowMs < this.dueMs) return;
    this.dueMs = nowMs + INTERVAL_MS;
    const now = new Map<string, QuotaOverrun>();
    for (const overrun of this.context.tree.quotaOverruns()) {
      const { path, isHard, of, used, limit } = overrun;
      const key = `${kindOf(isHard)} ${of} ${path}`;
      now.set(key, overrun);
      if (!this.exceeded.has(key)) this.context.host.log('warn', `a ${kindOf(isHard)} quota is exceeded`, { path, of, used, limit });
    }
    for (const [key, { path, isHard, of, limit }] of this.exceeded) {
      if (!now.has(key)) this.context.host.log('warn', `a ${kindOf(isHard)} quota is no longer exceeded`, { path, of, limit });
    }
    this.exceeded = now;
  }
}

function kindOf(isHard: boolean): string {
  return isHard ? 'hard' : 'soft';
}
