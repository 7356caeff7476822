import type { ReplicaId } from '@grove/raft';
import type { SessionChange } from '@grove/tree';
import { ErrorCode } from '@grove/wire';
import type { Caller } from '../api';
import { headerBytes } from '../authentication/caller';
import type { Context } from '../context';
import { SESSION_CLOSING, isClosing } from '../sessions/closing-sessions';
import { SessionKeepalives } from '../sessions/session-keepalives';
import { SessionLeadership } from '../sessions/session-leadership';
import type { SessionConnection } from './session-connection';

/** The memory of an idle Session stream, and of a ZooKeeper connection. */
const STREAM_BYTES = { grpc: 3_500, zookeeper: 12_000 };

/** Tracks the sessions connected to this replica and reports their activity to the leader. */
export class HostedSessions {
  /** Null unless this replica is the leader and has committed its no-op entry. */
  leadership: SessionLeadership | null = null;
  /** The estimated memory of the hosted sessions' streams. */
  streamBytes = 0;
  private readonly hosted = new Map<number, SessionConnection>();
  /** Connections whose session is still starting. */
  private readonly starting = new Set<SessionConnection>();
  private readonly readOnly = new Set<SessionConnection>();
  private readonly keepalives = new SessionKeepalives(this.hosted, this.context);

  constructor(private readonly context: Context) {}

  /** Registers a connection whose session is about to start, or ends it if this replica cannot serve it. */
  starts(connection: SessionConnection): void {
    const { allowsReadOnly } = connection;
    const { refusal } = this.context.eviction;
    if (refusal === null || allowsReadOnly) this.starting.add(connection);
    else connection.end(ErrorCode.CONNECTIONLOSS, refusal);
    if (refusal !== null && allowsReadOnly) this.context.defer(() => this.startReadOnly());
  }

  hostsReadOnly(connection: SessionConnection): void {
    this.readOnly.add(connection);
  }

  /**
   * Starts read-only service for the waiting connections whose clients accept read-only mode. Called while the replica is behind, or after it
   * has had no leader for a while.
   */
  startReadOnly(): void {
    for (const connection of [...this.starting]) {
      if (connection.allowsReadOnly && connection.startReadOnly()) this.starting.delete(connection);
    }
  }

  /** Ends read-only connections once there is a leader and the replica has caught up, so that their clients attach normally. */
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
    this.streamBytes += streamBytesOf(connection.caller) - (older === undefined ? 0 : streamBytesOf(older.caller));
    if (older !== undefined && older !== connection) endAsMoved(older);
    // Record the time at which the open or attach entry was forwarded as the time of the leader's confirmation. The leader accepted the
    // entry after that time, so the confirmation never appears newer than it is, even if this replica applies the entry late.
    this.context.reports.confirm(connection.sessionId, connection.requestedAtMs);
    // A diverged replica must not serve clients. End the stream if the state diverged while this session was still starting.
    if (this.context.divergence.isDiverged)
      connection.end(ErrorCode.CONNECTIONLOSS, 'this replica is rebuilding its state: connect to another replica');
  }

  dropped(connection: SessionConnection): void {
    this.starting.delete(connection);
    this.readOnly.delete(connection);
    if (this.hosted.get(connection.sessionId) !== connection) return;
    this.hosted.delete(connection.sessionId);
    this.streamBytes -= streamBytesOf(connection.caller);
  }

  /** `readyIndex` is the commit index when this replica became ready to lead. */
  beginLeading(readyIndex: number): void {
    this.leadership = new SessionLeadership(this.context, readyIndex);
  }

  endLeading(): void {
    this.leadership?.end();
    this.leadership = null;
    // Withdraw the pending entries about silent sessions: the next leader may have seen activity from those sessions.
    this.context.forwarder.withdraw();
  }

  /** Handles a session change made by an applied entry. `origin` is the replica that forwarded the entry. */
  onChange(change: SessionChange, origin: ReplicaId): void {
    const { sessionId } = change;
    switch (change.type) {
      case 'opened':
        this.leadership?.onStarted(sessionId, origin);
        return;
      case 'attached': {
        this.leadership?.onStarted(sessionId, origin);
        const connection = this.hosted.get(sessionId);
        if (connection !== undefined && connection.generation < change.generation) endAsMoved(connection);
        return;
      }
      case 'authenticated':
        if (isClosing(this.context.tree, sessionId)) this.hosted.get(sessionId)?.end(ErrorCode.CONNECTIONLOSS, SESSION_CLOSING);
        return;
      case 'ended':
        this.leadership?.onEnded(sessionId);
        this.context.ledger.sessions.delete(sessionId);
        this.hosted.get(sessionId)?.onSessionEnded(change.expired);
        this.context.reports.forget(sessionId);
    }
  }

  /** Reports this replica's active sessions to the leader. `isFollowed` is true if a heartbeat reply is sent next. */
  report(isFollowed = false): void {
    const leader = this.context.leader.id;
    this.keepalives.poll(this.context.attaches.takeWasBacklogged());
    if (leader === null || (leader === this.context.replica && this.leadership === null)) return;
    const report = this.context.reports.take(this.context.nowMs());
    if (leader !== this.context.replica) this.context.reporter.send(leader, report, isFollowed);
    else this.leadership?.takeReport(leader, report, false);
  }

  /** Disconnects clients that do not read their responses or whose login has expired. */
  endUnread(): void {
    const nowMs = this.context.nowMs();
    for (const connection of [...this.hosted.values(), ...this.readOnly]) connection.checkClient(nowMs);
  }

  /** Resumes the requests that were waiting for event delivery. */
  drainAll(): void {
    for (const connection of [...this.hosted.values(), ...this.readOnly]) if (connection.outstanding > 0) connection.reads.drain();
  }

  /**
   * Ends the connections that have an attached session. `isPatient` spares those of ZooKeeper clients whose session is not at risk, unless
   * there is no leader and the client accepts read-only mode, which it can enter only by reconnecting.
   */
  endHosted(message: string, isPatient: boolean): void {
    const hasLeader = this.context.leader.isServing;
    for (const connection of [...this.hosted.values()]) {
      const mayWait = isPatient && connection.caller?.protocol === 'zookeeper' && (hasLeader || !connection.allowsReadOnly);
      if (!mayWait || 3 * connection.confirmedMsAgo() >= 2 * connection.timeoutMs) connection.end(ErrorCode.CONNECTIONLOSS, message);
    }
  }

  /** Ends the connections that are waiting for their session to start, unless they can be served read-only. */
  endStarting(message: string): void {
    for (const connection of [...this.starting]) if (!connection.allowsReadOnly) connection.end(ErrorCode.CONNECTIONLOSS, message);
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

function streamBytesOf(caller: Caller | undefined): number {
  return STREAM_BYTES[caller?.protocol ?? 'grpc'] + headerBytes(caller?.authorization);
}

function endAsMoved(connection: SessionConnection): void {
  connection.end(ErrorCode.SESSIONMOVED, 'the session has moved to another connection');
}
