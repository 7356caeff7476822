import type { ReplicaId } from '@grove/raft';
import type { SessionChange, SessionView, TreeApi } from '@grove/tree';
import { EntryKind, ErrorCode, encodeSessionsExpired } from '@grove/wire';
import type { EntryOwner, Forwarder } from '../log/forwarder';
import type { SessionConnection } from './session-connection';
import { SessionExpiry } from './session-expiry';
import { SessionReports } from './session-reports';

/**
 * Maximum numbers of sessions and of ephemeral znodes that one session-expiry log entry may remove. The limits are needed because an entry
 * is applied without yielding to the event loop. The last session added to an entry may cause the entry to exceed the limit on ephemeral
 * znodes.
 */
const EXPIRED_PER_ENTRY = 100;
const EPHEMERALS_PER_ENTRY = 2_000;

/** Placeholder owner for log entries that the leader creates itself. No client is waiting for their outcome. */
const NO_OWNER: EntryOwner = {
  onApplied: () => undefined,
  onOutcomeUnknown: () => undefined,
};

export interface SessionManagerDeps {
  readonly replica: ReplicaId;
  readonly forwarder: Forwarder;
  tree(): TreeApi;
  nowMs(): number;
  /** Returns true if the leader has applied every entry committed before its term, and therefore knows which sessions have ended. */
  isUpToDate(): boolean;
  /** Sends a session activity report to the leader, if the leader is another replica. */
  sendReport(report: { round: number; sessionIds: readonly number[] }): void;
  countExpired(count: number): void;
}

/**
 * Tracks the sessions connected to this replica and reports their activity to the leader. On the leader, it also expires inactive sessions.
 */
export class SessionManager {
  readonly reports = new SessionReports((id) => this.host.tree().session(id) !== undefined);
  private readonly expiry = new SessionExpiry();
  private readonly hosted = new Map<number, SessionConnection>();
  /** Connections whose session is still starting and whose client accepts read-only service. */
  private readonly starting = new Set<SessionConnection>();
  private readonly readOnly = new Set<SessionConnection>();
  private leading = false;

  constructor(private readonly host: SessionManagerDeps) {}

  startsOrReadsOnly(connection: SessionConnection): void {
    this.starting.add(connection);
  }

  hostsReadOnly(connection: SessionConnection): void {
    this.readOnly.add(connection);
  }

  /**
   * Starts read-only service for the waiting connections whose clients accept read-only mode. Called after the replica has had no leader
   * for a while.
   */
  startReadOnly(): void {
    for (const connection of [...this.starting]) {
      if (connection.startReadOnly()) this.starting.delete(connection);
    }
  }

  /** Ends read-only connections once there is a leader, so that their clients attach normally. */
  endReadOnly(): void {
    for (const connection of [...this.readOnly])
      connection.end(ErrorCode.CONNECTIONLOSS, 'a leader is available again: reconnect to leave read-only mode');
  }

  /** Live connections by session ID. */
  get connections(): ReadonlyMap<number, SessionConnection> {
    return this.hosted;
  }

  get hostedCount(): number {
    return this.hosted.size;
  }

  /** Registers the connection for its session, and ends any older connection of that session with SESSIONMOVED. */
  hosts(connection: SessionConnection): void {
    this.starting.delete(connection);
    const older = this.hosted.get(connection.sessionId);
    this.hosted.set(connection.sessionId, connection);
    if (older !== undefined && older !== connection) endAsMoved(older);
    // Record the time at which the open or attach entry was forwarded as the time of the leader's confirmation. The leader accepted the
    // entry after that time, so the confirmation never appears newer than it is, even if this replica applies the entry late.
    this.reports.confirm(connection.sessionId, connection.requestedAtMs);
  }

  dropped(connection: SessionConnection): void {
    this.starting.delete(connection);
    this.readOnly.delete(connection);
    if (this.hosted.get(connection.sessionId) === connection) this.hosted.delete(connection.sessionId);
  }

  /** Starts tracking expiry on a new leader. Every session gets a full timeout. */
  beginLeading(): void {
    this.leading = true;
    this.expiry.begin(this.host.nowMs(), (visit) => {
      this.host.tree().forEachSession((session) => {
        if (this.canExpire(session.id)) visit(session.id, session.timeoutMs);
      });
    });
  }

  /** Gives every imported session its full timeout, because its client could not connect before. */
  onImportFinished(): void {
    if (!this.leading) return;
    this.host.tree().forEachSession((session) => {
      if (isImported(session)) this.track(session.id, session.timeoutMs, 0);
    });
  }

  /** Returns false for an imported session while the import is in progress. ZooKeeper decides when such a session ends. */
  private canExpire(sessionId: number): boolean {
    const tree = this.host.tree();
    return tree.imports.phase !== 'importing' || !isImported(tree.session(sessionId));
  }

  private track(sessionId: number, timeoutMs: number, origin: ReplicaId): void {
    if (!this.canExpire(sessionId)) return;
    this.expiry.remove(sessionId);
    this.expiry.add(sessionId, timeoutMs, origin, this.host.nowMs());
  }

  endLeading(): void {
    this.leading = false;
    this.expiry.end();
    // Withdraw pending expiry entries: the next leader may have seen activity from those sessions.
    this.host.forwarder.withdraw();
  }

  /** Handles a session change made by an applied entry. `origin` is the replica that forwarded the entry. */
  onChange(change: SessionChange, origin: ReplicaId): void {
    switch (change.type) {
      case 'opened':
        if (this.leading) this.track(change.sessionId, change.timeoutMs, origin);
        return;
      case 'attached': {
        if (this.leading) this.attached(change.sessionId, origin);
        const connection = this.hosted.get(change.sessionId);
        if (connection !== undefined && connection.generation < change.generation) endAsMoved(connection);
        return;
      }
      case 'authenticated':
        return;
      case 'ended':
        this.expiry.remove(change.sessionId);
        this.hosted.get(change.sessionId)?.onSessionEnded(change.expired);
        this.reports.forget(change.sessionId);
    }
  }

  /**
   * Resumes tracking a session's deadline after an attach. An expiry entry that is already in the log has no effect, because it refers to
   * the session's previous generation.
   */
  private attached(sessionId: number, origin: ReplicaId): void {
    const nowMs = this.host.nowMs();
    if (this.expiry.touch(sessionId, origin, nowMs)) return;
    const session = this.host.tree().session(sessionId);
    if (session !== undefined) this.track(sessionId, session.timeoutMs, origin);
  }

  /**
   * Leader only: records the sessions that a replica reports as active. Returns the sessions that must not be confirmed because they have
   * ended or are being expired. Returns null if the leader cannot confirm any session yet.
   */
  takeReport(from: ReplicaId, sessionIds: readonly number[]): readonly number[] | null {
    const nowMs = this.host.nowMs();
    this.expiry.onReport(from, nowMs);
    const refused = sessionIds.filter((id) => !this.expiry.touch(id, from, nowMs));
    return this.host.isUpToDate() ? refused : null;
  }

  /** Reports this replica's active sessions to the leader. */
  report(leader: ReplicaId | null): void {
    if (leader === null || (leader === this.host.replica && !this.leading)) return;
    const report = this.reports.take(this.host.nowMs());
    if (leader !== this.host.replica) {
      this.host.sendReport(report);
      return;
    }
    const refused = this.takeReport(leader, report.sessionIds);
    if (refused !== null) this.reports.onConfirmed(report.round, refused);
  }

  /** Leader only: proposes expiry entries for the sessions that have timed out. */
  expire(): void {
    const due = this.expiry.due(this.host.nowMs());
    if (due.length === 0) return;
    this.host.countExpired(due.length);
    const tree = this.host.tree();
    let sessionIds: number[] = [];
    let ephemerals = 0;
    for (const id of due) {
      sessionIds.push(id);
      ephemerals += tree.session(id)?.ephemeralCount ?? 0;
      if (sessionIds.length < EXPIRED_PER_ENTRY && ephemerals < EPHEMERALS_PER_ENTRY) continue;
      this.endExpired(sessionIds);
      sessionIds = [];
      ephemerals = 0;
    }
    if (sessionIds.length > 0) this.endExpired(sessionIds);
  }

  private endExpired(sessionIds: readonly number[]): void {
    const tree = this.host.tree();
    const payload = encodeSessionsExpired({ sessionIds, generations: sessionIds.map((id) => tree.session(id)?.generation ?? 0) });
    const entry = { kind: EntryKind.sessionExpire, sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0, refusalCode: 0 };
    this.host.forwarder.addWithdrawable(NO_OWNER, 0, entry, payload);
  }

  /**
   * Ends a stream if the leader has not confirmed its session for two thirds of the session timeout, so that the client stops relying on
   * its locks before the session can expire.
   */
  endUnconfirmed(): void {
    for (const connection of [...this.hosted.values()]) {
      if (connection.confirmedMsAgo() * 3 > connection.timeoutMs * 2)
        connection.end(ErrorCode.CONNECTIONLOSS, 'this replica has no leader');
    }
  }

  /** Disconnects clients that do not read their responses or whose login has expired. */
  endUnread(): void {
    const nowMs = this.host.nowMs();
    for (const connection of [...this.hosted.values(), ...this.readOnly]) connection.checkClient(nowMs);
  }

  /** Resumes the requests that were waiting for event delivery. */
  drainAll(): void {
    for (const connection of [...this.hosted.values(), ...this.readOnly]) connection.reads.drain();
  }

  endAll(message: string): void {
    for (const connection of this.all()) connection.end(ErrorCode.CONNECTIONLOSS, message);
  }

  /** Discards the buffered output of all connections. */
  discardAllOutput(): void {
    for (const connection of this.all()) connection.discardOutput();
  }

  private all(): SessionConnection[] {
    return [...this.hosted.values(), ...this.readOnly, ...this.starting];
  }
}

function isImported(session: SessionView | undefined): boolean {
  return session !== undefined && session.zookeeperId !== null;
}

function endAsMoved(connection: SessionConnection): void {
  connection.end(ErrorCode.SESSIONMOVED, 'the session has moved to another connection');
}
