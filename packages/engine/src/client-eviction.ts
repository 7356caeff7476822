import type { ClientServices } from './client-services';
import type { Raft } from '@grove/raft';
import { ErrorCode } from '@grove/wire';

export const REMOVED = 'this replica was removed from the cluster: connect to another replica';
const RESTORING = 'this replica is receiving a snapshot from the leader: connect to another replica';
const DISK_HANGS = "this replica's disk is not responding: connect to another replica";

/** A disk that has confirmed no write for this long is considered hung. */
const DISK_HANGS_MS = 10_000;
/** A snapshot transfer is considered abandoned if no chunk has arrived for this long. */
const CHUNK_GAP_MS = 2_000;
/**
 * How long the replica may have no leader before it disconnects clients. This is longer than an election takes (P10), so that a normal
 * failover does not disconnect any client.
 */
const LEADERLESS_MS = 1_000;

export interface EvictionDeps {
  readonly clients: ClientServices;
  raft(): Pick<Raft, 'diskWaitingMs' | 'commitIndex' | 'leaderCommit'>;
  appliedIndex(): number;
  isInstallingSnapshot(): boolean;
  leaderlessMs(nowMs: number): number;
}

/**
 * Disconnects clients if this replica cannot serve them but another replica might. A client that stays connected until its session is
 * suspended loses its locks, whereas a client that is disconnected early attaches to another replica and keeps its locks.
 */
export class ClientEviction {
  /** The reason why new streams are rejected, or null if they are accepted. */
  streamRefusal: string | null = null;
  private lastChunkMs = -Infinity;

  constructor(private readonly deps: EvictionDeps) {}

  /**
   * Called when this replica is removed from the cluster. A removed replica applies no more entries, so its pending calls would never
   * complete.
   */
  onRemoved(): void {
    const { clients } = this.deps;
    clients.endAll(REMOVED);
    clients.unary.failAll();
  }

  onSnapshotChunk(nowMs: number): void {
    this.lastChunkMs = nowMs;
  }

  onSnapshotInstalled(): void {
    this.lastChunkMs = -Infinity;
    this.streamRefusal = null;
  }

  /** Disconnects clients if this replica can no longer serve them. Called periodically. */
  check(nowMs: number): void {
    const { clients } = this.deps;
    const refusal = this.findRefusal(nowMs);
    if (refusal !== null && this.streamRefusal === null) clients.endAll(refusal);
    this.streamRefusal = refusal;
    if (this.deps.leaderlessMs(nowMs) < LEADERLESS_MS) return;
    // A session is suspended if the leader has not confirmed it for two thirds of the session timeout. Disconnect the client after one
    // third of the timeout, so that it has time to attach to another replica.
    for (const connection of [...clients.sessions.connections.values()]) {
      if (connection.confirmedMsAgo() * 3 > connection.timeoutMs) connection.end(ErrorCode.CONNECTIONLOSS, 'this replica has no leader');
    }
  }

  private findRefusal(nowMs: number): string | null {
    if (this.deps.isInstallingSnapshot() || nowMs - this.lastChunkMs < CHUNK_GAP_MS) return RESTORING;
    const raft = this.deps.raft();
    // A hung disk is a reason to disconnect clients only if the other replicas are still committing entries. Without a working quorum, the
    // clients could not attach their sessions anywhere else.
    const othersCommit = Math.max(raft.commitIndex, raft.leaderCommit) > this.deps.appliedIndex();
    return othersCommit && raft.diskWaitingMs >= DISK_HANGS_MS ? DISK_HANGS : null;
  }
}
