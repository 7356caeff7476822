import { ErrorCode } from '@grove/wire';
import type { Context } from '../context';

export const REMOVED = 'this replica was removed from the cluster: connect to another replica';
const RESTORING = 'this replica is receiving a snapshot from the leader';
const BEHIND = 'this replica is not keeping up with the leader';
const SLOW_LEADER = 'the voters reply slowly to this leader';
const CUT_OFF = 'this replica has no leader, or cannot reach it';

/** A snapshot transfer is considered abandoned if no chunk has arrived for this long. */
const CHUNK_GAP_MS = 2_000;

/**
 * Sends clients away if this replica cannot serve them but another replica might (P13). They then attach elsewhere before their sessions
 * are suspended, and keep their locks (P14). Clients that allow stale reads may stay. ZooKeeper's clients stay for as long as they would
 * on ZooKeeper, because their applications give up leadership at every disconnect.
 */
export class ClientEviction {
  /** Why this replica does not serve clients, or null if it does. */
  cause: string | null = null;
  /** Why calls and new sessions are rejected unless they allow stale reads, or null if they are accepted. */
  refusal: string | null = null;
  private lastChunkMs = -Infinity;

  constructor(private readonly context: Context) {}

  /** True while no stream can start, not even one that allows stale reads. */
  get isRestoring(): boolean {
    return this.cause === RESTORING;
  }

  /** Ends all client streams so that the clients reconnect to another replica. */
  endAll(message: string): void {
    this.context.sessions.endAll(message);
    this.context.watchStreams.end(ErrorCode.CONNECTIONLOSS, message);
  }

  onSnapshotChunk(): void {
    this.lastChunkMs = this.context.nowMs();
  }

  onSnapshotInstalled(): void {
    this.lastChunkMs = -Infinity;
  }

  /** Sends clients away if this replica has stopped keeping up, and accepts them again once it has. Called periodically and after each confirmation. */
  check(nowMs: number): void {
    const { health, host, leader, sessions } = this.context;
    const wasImpaired = health.isImpaired;
    const hadFailed = health.state === 'failed';
    health.update(nowMs);
    // A leader with slow links is the last to learn that it has been replaced. Its clients may return, because all links may be as slow.
    if (leader.isReadyLeader && health.isImpaired && !wasImpaired) {
      host.log('warn', `${SLOW_LEADER}, so it disconnects its native clients once; check the network`, { sessions: sessions.hostedCount });
      this.sendAway(`${SLOW_LEADER}: try another replica`);
    }
    if (!hadFailed && health.state === 'failed' && sessions.hostedCount > 0)
      host.log('warn', 'this replica is over 10 s behind, so it disconnects its ZooKeeper clients', { sessions: sessions.hostedCount });
    const cause = this.findCause(nowMs);
    const message = cause === null ? null : `${cause}: connect to another replica`;
    if (cause !== this.cause) this.onChanged(cause);
    this.setRefusal(message);
    if (message === null) {
      if (leader.isServing) sessions.endReadOnly();
      return;
    }
    if (this.isRestoring) this.endAll(message);
    this.sendAway(message);
    sessions.startReadOnly();
  }

  private sendAway(message: string): void {
    this.context.sessions.endHosted(message, this.context.health.state !== 'failed');
    this.context.watchStreams.end(ErrorCode.CONNECTIONLOSS, message, ({ position, call }) => position >= 0 && call.allowReadOnly !== true);
  }

  /** Also fails the waiting sessions, and the waiting calls that are safe to repeat. */
  private setRefusal(refusal: string | null): void {
    if (refusal === this.refusal) return;
    this.refusal = refusal;
    if (refusal === null) return;
    this.context.sessions.endStarting(refusal);
    this.context.unary.failRepeatable(refusal);
  }

  private findCause(nowMs: number): string | null {
    const { health, leader, lease } = this.context;
    if (this.context.snapshotSchedule.isInstalling || nowMs - this.lastChunkMs < CHUNK_GAP_MS) return RESTORING;
    if (!health.isImpaired || leader.isReadyLeader) return null;
    return lease.isCutOff(nowMs) ? CUT_OFF : BEHIND;
  }

  private onChanged(cause: string | null): void {
    this.cause = cause;
    if (cause === null) this.context.host.log('info', 'this replica is serving clients again');
    else if (cause !== RESTORING) {
      const remedy = cause === BEHIND ? 'check its disk, its CPU and its link to the leader' : 'check the other replicas and the network';
      this.context.host.log('warn', `${cause}, so it disconnects its native clients; ${remedy}`, {
        sessions: this.context.sessions.hostedCount,
      });
    }
  }
}
