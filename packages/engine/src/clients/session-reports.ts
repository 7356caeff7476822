/** Maximum number of session reports that may be waiting for the leader's reply. Older reports are treated as lost. */
const ROUNDS_KEPT = 64;

interface Report {
  readonly round: number;
  readonly sentAtMs: number;
  readonly sessionIds: readonly number[];
}

/**
 * Tracks which sessions were active on this replica since its last report to the leader, and when the leader last confirmed each session. A
 * confirmation is dated to the time when the report was sent, so clients never see a confirmation as more recent than it is.
 */
export class SessionReports {
  private active = new Set<number>();
  private readonly unanswered: Report[] = [];
  private readonly confirmedAtMs = new Map<number, number>();
  private readonly waiters = new Map<number, (() => void)[]>();
  private nextRound = 1;

  /** `isSession` returns true if the session exists in the applied state. */
  constructor(private readonly isSession: (sessionId: number) => boolean) {}

  /** Records activity from a session. */
  recordActivity(sessionId: number): void {
    this.active.add(sessionId);
  }

  /** Records that the leader knew the session to be alive at `atMs`. */
  confirm(sessionId: number, atMs: number): void {
    const known = this.confirmedAtMs.get(sessionId);
    if (known === undefined || known < atMs) this.confirmedAtMs.set(sessionId, atMs);
  }

  forget(sessionId: number): void {
    this.active.delete(sessionId);
    this.confirmedAtMs.delete(sessionId);
    this.wake(sessionId);
  }

  /** Returns when the leader last confirmed the session through this replica, or undefined if it never has. */
  confirmedAt(sessionId: number): number | undefined {
    return this.confirmedAtMs.get(sessionId);
  }

  /**
   * Returns the time since the session was last active on this replica, or null if it has never been active here. The result is accurate to
   * one report interval.
   */
  silentMs(sessionId: number, nowMs: number): number | null {
    if (this.active.has(sessionId)) return 0;
    const at = this.confirmedAtMs.get(sessionId);
    return at === undefined ? null : Math.max(0, nowMs - at);
  }

  /** Calls `done` when the session is confirmed or ends. */
  whenConfirmed(sessionId: number, done: () => void): void {
    const list = this.waiters.get(sessionId);
    if (list === undefined) this.waiters.set(sessionId, [done]);
    else list.push(done);
  }

  /** Builds the next report. An empty report is still sent, to show that this replica is alive. */
  take(nowMs: number): { round: number; sessionIds: readonly number[] } {
    const sessionIds = [...this.active];
    this.active = new Set();
    const round = this.nextRound;
    this.nextRound += 1;
    this.unanswered.push({ round, sentAtMs: nowMs, sessionIds });
    while (this.unanswered.length > ROUNDS_KEPT) this.requeue(this.unanswered.shift());
    return { round, sessionIds };
  }

  /**
   * Handles the leader's reply to a report. `refusedIds` are sessions that the leader has ended or is expiring, although they may still
   * exist in this replica's state.
   */
  onConfirmed(round: number, refusedIds: readonly number[]): void {
    const refused = new Set(refusedIds);
    while (this.unanswered.length > 0) {
      const report = this.unanswered[0];
      if (report === undefined || report.round > round) return;
      this.unanswered.shift();
      if (report.round < round) {
        this.requeue(report);
        continue;
      }
      for (const id of report.sessionIds) {
        // Do not recreate state for a session that has ended meanwhile.
        if (this.isSession(id)) {
          if (refused.has(id)) {
            // The leader refused to confirm the session. Include it in the next report too, because it may have been reattached.
            this.active.add(id);
            continue;
          }
          this.confirm(id, report.sentAtMs);
        }
        this.wake(id);
      }
    }
  }

  /** Requeues unconfirmed sessions for the report to the new leader. */
  onLeaderChanged(): void {
    for (const report of this.unanswered.splice(0)) this.requeue(report);
  }

  /** Moves the sessions of a lost report into the next one. Activity may be reported late but is never dropped. */
  private requeue(report: Report | undefined): void {
    for (const id of report?.sessionIds ?? []) this.active.add(id);
  }

  private wake(sessionId: number): void {
    const list = this.waiters.get(sessionId);
    if (list === undefined) return;
    this.waiters.delete(sessionId);
    for (const done of list) done();
  }
}
