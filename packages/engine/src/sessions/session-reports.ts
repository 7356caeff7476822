import type { Context } from '../context';

/** Maximum number of session reports that may be waiting for the leader's reply. Older reports are treated as lost. */
const ROUNDS_KEPT = 64;
/** A shorter session would be suspended if its confirmation also waited for the leader's next heartbeat. */
const PATIENT_TIMEOUT_MS_MIN = 600;

/** This replica's record of one session. Reports and connections refer to it directly, so that a heartbeat needs no lookup. */
export interface Activity {
  readonly id: number;
  readonly isShort: boolean;
  /** 'active': the session was active since the last report. 'unconfirmed': its report was lost or refused. */
  pending: 'no' | 'active' | 'unconfirmed';
  /** The time of the first report that carried the latest activity. */
  reportedAtMs: number;
  /** -Infinity until the first confirmation. */
  confirmedAtMs: number;
  isForgotten: boolean;
  /** The name that the client last sent to this replica. It outlives the connection, so that a crashed lock holder keeps its name. */
  clientName: string | undefined;
}

export interface SessionReport {
  readonly round: number;
  readonly sessionIds: readonly number[];
  /** True if nothing waits for the reply, so that the leader's next regular heartbeat round can confirm the report. */
  readonly canWait?: boolean;
}

interface Report {
  readonly round: number;
  readonly isAwaited: boolean;
  readonly sentAtMs: number;
  readonly sessions: readonly Activity[];
}

/**
 * Tracks which sessions were active on this replica since its last report to the leader, and when the leader last confirmed each session. A
 * confirmation is dated to the time when the report was sent, so clients never see a confirmation as more recent than it is.
 */
export class SessionReports {
  private readonly sessions = new Map<number, Activity>();
  /** The sessions of the next report. */
  private pending: Activity[] = [];
  private readonly unanswered: Report[] = [];
  private readonly waiters = new Map<number, Set<() => void>>();
  /** The sessions that have an urgent waiter. */
  private readonly urgent = new Set<number>();
  /** True if one of those sessions was active since the last report. */
  private isAwaited = false;

  /** The first number is random, so that a reply to an earlier process matches no report. */
  private nextRound = this.context.nonce;

  constructor(private readonly context: Context) {}

  /** Records activity from a session. */
  recordActivity(sessionId: number, clientName?: string): void {
    const session = this.activityOf(sessionId);
    if (clientName !== undefined) session.clientName = clientName;
    this.markActive(session);
  }

  /** Records the client's name without renewing the session. */
  setClientName(sessionId: number, clientName: string | undefined): void {
    if (clientName !== undefined && this.context.tree.session(sessionId) !== undefined) this.activityOf(sessionId).clientName = clientName;
  }

  clientNameOf(sessionId: number): string | undefined {
    return this.sessions.get(sessionId)?.clientName;
  }

  markActive(session: Activity): void {
    if (session.pending === 'no') this.pending.push(session);
    session.pending = 'active';
    if (this.urgent.size > 0 && this.urgent.has(session.id)) this.onAwaited();
  }

  /** True if a client waits for the next report. An unanswered report of that kind delays it, so that many waiting clients share one. */
  get isDue(): boolean {
    return this.isAwaited && !this.unanswered.some(({ isAwaited }) => isAwaited);
  }

  private onAwaited(): void {
    this.isAwaited = true;
    if (this.isDue) this.context.requestFlush();
  }

  /** Records that the leader knew the session to be alive at `atMs`. */
  confirm(sessionId: number, atMs: number): void {
    const session = this.activityOf(sessionId);
    session.confirmedAtMs = Math.max(session.confirmedAtMs, atMs);
  }

  forget(sessionId: number): void {
    const session = this.sessions.get(sessionId);
    if (session !== undefined) session.isForgotten = true;
    this.sessions.delete(sessionId);
    this.wake(sessionId);
  }

  /** Returns when the leader last confirmed the session through this replica, or undefined if it never has. */
  confirmedAt(sessionId: number): number | undefined {
    const atMs = this.sessions.get(sessionId)?.confirmedAtMs;
    return atMs === -Infinity ? undefined : atMs;
  }

  /**
   * Returns the time since the session was last active on this replica, or null if it has never been active here. The result is accurate to
   * one report interval.
   */
  silentMs(sessionId: number, nowMs: number): number | null {
    if ((this.sessions.get(sessionId)?.pending ?? 'no') !== 'no') return 0;
    const at = this.confirmedAt(sessionId);
    return at === undefined ? null : Math.max(0, nowMs - at);
  }

  /** Calls `done` when the session is confirmed or ends. Unless `isUrgent`, that takes until the next periodic report. */
  whenConfirmed(sessionId: number, done: () => void, isUrgent = true): void {
    this.waiters.set(sessionId, (this.waiters.get(sessionId) ?? new Set<() => void>()).add(done));
    if (!isUrgent) return;
    this.urgent.add(sessionId);
    const session = this.sessions.get(sessionId);
    // The reply to a periodic report waits for a heartbeat, unless an urgent report follows.
    const isHeld = session !== undefined && session.reportedAtMs > session.confirmedAtMs && this.unanswered.at(-1)?.isAwaited === false;
    if (isHeld || session?.pending === 'active') this.onAwaited();
  }

  /** Builds the next report. An empty report is still sent, to show that this replica is alive. */
  take(nowMs: number): SessionReport {
    const sessions: Activity[] = [];
    for (const session of this.pending) {
      const isActive = session.pending === 'active';
      session.pending = 'no';
      if (session.isForgotten) continue;
      if (isActive) session.reportedAtMs = nowMs;
      // Activity that is older than the timeout no longer renews a session. Otherwise lost replies would keep a dead session alive.
      if (isActive || nowMs - session.reportedAtMs <= (this.context.tree.session(session.id)?.timeoutMs ?? -1)) sessions.push(session);
    }
    const { isAwaited } = this;
    this.pending = [];
    this.isAwaited = false;
    const round = this.nextRound;
    this.nextRound += 1;
    this.unanswered.push({ round, isAwaited, sentAtMs: nowMs, sessions });
    while (this.unanswered.length > ROUNDS_KEPT) this.requeue(this.unanswered.shift());
    const canWait = !isAwaited && this.context.lease.allowsLocalReads() && !sessions.some(({ isShort }) => isShort);
    return { round, sessionIds: sessions.map(({ id }) => id), canWait };
  }

  /**
   * Handles the leader's reply to a report. `refusedIds` are sessions that the leader cannot confirm yet, has ended or is expiring. They are
   * reported again for as long as they exist in this replica's state. The lease is renewed once `index` is applied.
   */
  onConfirmed(round: number, refusedIds: readonly number[], index: number): void {
    const refused = new Set(refusedIds);
    while (this.unanswered.length > 0) {
      const report = this.unanswered[0];
      if (report === undefined || report.round > round) return;
      this.unanswered.shift();
      if (report.round < round) {
        this.requeue(report);
        continue;
      }
      this.context.lease.onConfirmed(report.sentAtMs, index);
      for (const session of report.sessions) {
        if (refused.has(session.id)) this.reportAgain(session);
        else {
          session.confirmedAtMs = Math.max(session.confirmedAtMs, report.sentAtMs);
          this.wake(session.id);
        }
      }
    }
    if (this.isDue) this.context.requestFlush();
  }

  /** Requeues unconfirmed sessions for the report to the new leader. */
  onLeaderChanged(): void {
    for (const report of this.unanswered.splice(0)) this.requeue(report);
  }

  /** Moves the sessions of a lost report into the next one. */
  private requeue(report: Report | undefined): void {
    for (const session of report?.sessions ?? []) this.reportAgain(session);
  }

  private reportAgain(session: Activity): void {
    if (session.pending !== 'no') return;
    if (this.context.tree.session(session.id) === undefined) this.forget(session.id);
    else {
      session.pending = 'unconfirmed';
      this.pending.push(session);
    }
  }

  activityOf(id: number): Activity {
    let session = this.sessions.get(id);
    if (session === undefined) {
      const isShort = (this.context.tree.session(id)?.timeoutMs ?? Infinity) < PATIENT_TIMEOUT_MS_MIN;
      session = {
        id,
        isShort,
        pending: 'no',
        reportedAtMs: -Infinity,
        confirmedAtMs: -Infinity,
        isForgotten: false,
        clientName: undefined,
      };
      this.sessions.set(id, session);
    }
    return session;
  }

  private wake(sessionId: number): void {
    const list = this.waiters.get(sessionId);
    if (list === undefined) return;
    this.waiters.delete(sessionId);
    this.urgent.delete(sessionId);
    for (const done of list) done();
  }
}
