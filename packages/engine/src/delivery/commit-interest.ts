/**
 * Tracks whether this replica's clients need the leader to announce commits without delay. They do if a watch currently exists, or if one
 * was set since the last session report. Each session report tells the leader whether delays are allowed. If the last report allowed
 * delays, the next new watch triggers a report immediately.
 */
export class CommitInterest {
  private reportedIdle = false;
  private watchAddedSinceReport = false;

  constructor(
    /** Returns the number of watches and Watch streams on this replica. */
    private readonly watchers: () => number,
    /** Sends a session report to the leader immediately. */
    private readonly report: () => void,
  ) {}

  /** Called when a watch or a Watch stream is added. */
  onWatch(): void {
    this.watchAddedSinceReport = true;
    if (!this.reportedIdle) return;
    this.reportedIdle = false;
    this.report();
  }

  /** Returns true if commit notices may be delayed, and starts a new reporting period. */
  takeIsDelayable(): boolean {
    const isDelayable = !this.watchAddedSinceReport && this.watchers() === 0;
    this.watchAddedSinceReport = false;
    this.reportedIdle = isDelayable;
    return isDelayable;
  }
}
