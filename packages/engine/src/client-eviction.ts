import { ErrorCode } from '@grove/wire';
import type { ClientServices } from './client-services';
import type { Host } from './ports';

export const REMOVED = 'this replica was removed from the cluster: connect to another replica';
const RESTORING = 'this replica is receiving a snapshot from the leader';
const BEHIND = 'this replica is not keeping up with the leader';
const CUT_OFF = 'this replica has no leader, or cannot reach it';

/** A snapshot transfer is considered abandoned if no chunk has arrived for this long. */
const CHUNK_GAP_MS = 2_000;

/**
 * Sends clients away if this replica cannot serve them but another replica might (P13). They then attach elsewhere before their sessions
 * are suspended, and keep their locks (P14). Clients that allow stale reads may stay.
 */
export class ClientEviction {
  /** Why this replica does not serve clients, or null if it does. */
  cause: string | null = null;
  private lastChunkMs = -Infinity;
  private quorumDownMs = -Infinity;

  constructor(
    private readonly clients: ClientServices,
    private readonly host: Pick<Host, 'log'>,
    private readonly snapshots: { readonly isInstalling: boolean },
  ) {}

  /** True while no stream can start, not even one that allows stale reads. */
  get isRestoring(): boolean {
    return this.cause === RESTORING;
  }

  /**
   * Called when this replica is removed from the cluster. A removed replica applies no more entries, so its pending calls would never
   * complete.
   */
  onRemoved(): void {
    this.clients.endAll(REMOVED);
    this.clients.unary.failAll();
  }

  onSnapshotChunk(nowMs: number): void {
    this.lastChunkMs = nowMs;
  }

  onSnapshotInstalled(): void {
    this.lastChunkMs = -Infinity;
  }

  /** Called periodically and after each heartbeat. */
  check(nowMs: number, hasLeader: boolean): void {
    const { clients } = this;
    const cause = this.findCause(nowMs);
    const message = cause === null ? null : `${cause}: connect to another replica`;
    if (cause !== this.cause) this.onChanged(cause);
    // If no quorum is running, no other replica can do better, so calls and new sessions wait here until the voters have returned and
    // have had time to elect a leader.
    if (cause === CUT_OFF && clients.isQuorumDown()) this.quorumDownMs = nowMs;
    clients.setRefusal(cause === CUT_OFF && nowMs - this.quorumDownMs < clients.lag.cutOffMs ? null : message);
    if (message === null) {
      if (hasLeader) clients.sessions.endReadOnly();
      return;
    }
    if (this.isRestoring) clients.endAll(message);
    clients.sessions.endHosted(message);
    clients.sessions.startReadOnly();
    clients.watchStreams.endUnlessStaleAllowed(ErrorCode.CONNECTIONLOSS, message);
  }

  private findCause(nowMs: number): string | null {
    const { freshness, lag } = this.clients;
    if (this.snapshots.isInstalling || nowMs - this.lastChunkMs < CHUNK_GAP_MS) return RESTORING;
    // A replica that has just started lets its clients wait for the first election.
    if (lag.isCutOff) return freshness.wasFresh ? CUT_OFF : null;
    return lag.isBehind ? BEHIND : null;
  }

  private onChanged(cause: string | null): void {
    this.cause = cause;
    if (cause === null) this.host.log('info', 'this replica is serving clients again');
    else if (cause !== RESTORING) {
      const remedy = cause === BEHIND ? 'check its disk, its CPU and its link to the leader' : 'check the other replicas and the network';
      this.host.log('warn', `${cause}, so it disconnects its clients; ${remedy}`, { sessions: this.clients.sessions.hostedCount });
    }
  }
}
