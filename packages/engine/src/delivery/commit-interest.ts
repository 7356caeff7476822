/**
 * Tracks whether this replica's clients need prompt commit notices, for the session report to the leader. They do if a watch exists or was
 * set since the last report. The first watch after a negative report triggers a new report immediately.
 */
export class CommitInterest {
  private saidNobody = false;
  private cameSinceReport = false;

  constructor(
    /** Returns the number of watches and Watch streams on this replica. */
    private readonly watchers: () => number,
    /** Sends a session report to the leader immediately. */
    private readonly report: () => void,
  ) {}

  /** Called when a watch or a Watch stream is added. */
  onWatch(): void {
    this.cameSinceReport = true;
    if (!this.saidNobody) return;
    this.saidNobody = false;
    this.report();
  }

  /** Returns true if commit notices may be delayed, and starts a new reporting period. */
  takeIsUnhurried(): boolean {
    const isUnhurried = !this.cameSinceReport && this.watchers() === 0;
    this.cameSinceReport = false;
    this.saidNobody = isUnhurried;
    return isUnhurried;
  }
}
