import type { Context } from '../context';

/**
 * Tracks whether this replica's clients need the leader to announce commits without delay. They do if a watch currently exists, or if one
 * was set since the last session report. Each session report tells the leader whether delays are allowed. If the last report allowed
 * delays, the next new watch triggers a report immediately.
 */
export class CommitInterest {
  private reportedIdle = false;
  private watchAddedSinceReport = false;

  constructor(private readonly context: Context) {}

  /** Called when a watch or a Watch stream is added. */
  onWatch(): void {
    this.watchAddedSinceReport = true;
    if (!this.reportedIdle) return;
    this.reportedIdle = false;
    this.context.sessions.report();
  }

  /** Returns true if commit notices may be delayed, and starts a new reporting period. */
  takeIsDelayable(): boolean {
    const isDelayable = !this.watchAddedSinceReport && this.context.watches.size + this.context.watchStreams.size === 0;
    this.watchAddedSinceReport = false;
    this.reportedIdle = isDelayable;
    return isDelayable;
  }
}
