/** Maximum number of session reports that may be waiting for the leader's reply. Older reports are treated as lost. */
const ROUNDS_KEPT = 64;

interface Report {
  readonly round: number;
  readonly sentAtMs: number;
  /** For each session, the time of the first report that carried its latest activity. */
  readonly sessions: ReadonlyMap<number, number>;
}

/**
 * Tracks which sessions were active on this replica since its last report to the leader, and when the leader last confirmed each session. A
 * confirmation is dated to the time when the report was sent, so clients never see a confirmation as more recent than it is.
 */
export class SessionReports {
  private active = new Set<number>();
  /** The sessions of reports that were lost or refused; see `Report.sessions`. */
  private unconfirmed = new Map<number, number>();
  private readonly unanswered: Report[] = [];
  private readonly confirmedAtMs = new Map<number, number>();
  private readonly waiters = new Map<number, (() => void)[]>();

  /** `timeoutOf` returns a session's timeout, or undefined if the session is not in the applied state. */
  constructor(
    private readonly timeoutOf: (sessionId: number) => number | undefined,
    private nextRound = 1,
  ) {}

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
    this.unconfirmed.delete(sessionId);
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
    if (this.active.has(sessionId) || this.unconfirmed.has(sessionId)) return 0;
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
    const sessions = this.unconfirmed;
    // Activity that is older than the timeout no longer renews a session. Otherwise lost replies would keep a dead session alive.
    for (const [id, atMs] of sessions) if (nowMs - atMs > (this.timeoutOf(id) ?? -1)) sessions.delete(id);
    for (const id of this.active) sessions.set(id, nowMs);
    this.active = new Set();
    this.unconfirmed = new Map();
    const round = this.nextRound;
    this.nextRound += 1;
    this.unanswered.push({ round, sentAtMs: nowMs, sessions });
    while (this.unanswered.length > ROUNDS_KEPT) this.requeue(this.unanswered.shift());
    return { round, sessionIds: [...sessions.keys()] };
  }

  /**
   * Handles the leader's reply to a report. `refusedIds` are sessions that the leader cannot confirm yet, has ended or is expiring. They are
   * reported again for as long as they exist in this replica's state.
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
      for (const [id, atMs] of report.sessions) {
        // Do not recreate state for a session that has ended meanwhile.
        if (this.timeoutOf(id) !== undefined) {
          if (refused.has(id)) {
            this.reportAgain(id, atMs);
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

  /** Moves the sessions of a lost report into the next one. */
  private requeue(report: Report | undefined): void {
    for (const [id, atMs] of report?.sessions ?? []) this.reportAgain(id, atMs);
  }

  private reportAgain(sessionId: number, atMs: number): void {
    this.unconfirmed.set(sessionId, Math.max(atMs, this.unconfirmed.get(sessionId) ?? atMs));
  }

  private wake(sessionId: number): void {
    const list = this.waiters.get(sessionId);
    if (list === undefined) return;
    this.waiters.delete(sessionId);
    for (const done of list) done();
  }
}
