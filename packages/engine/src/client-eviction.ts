import type { ClientServices } from './client-services';
import type { Raft } from '@grove/raft';
import { ErrorCode } from '@grove/wire';

export const REMOVED = 'this replica was removed from the cluster: connect to another replica';
const RESTORING = 'this replica is receiving a snapshot from the leader: connect to another replica';
const DISK_HANGS = 'the disk of this replica does not respond: connect to another replica';

/** A disk that has confirmed no write for this long is considered hung. */
const DISK_HANGS_MS = 10_000;
/** A snapshot transfer without a chunk for this long is considered abandoned. */
const CHUNK_GAP_MS = 2_000;
/**
 * How long the replica may have no leader before it disconnects clients. Longer than an election (P10), so that a failover disconnects no
 * session.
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
 * Disconnects clients that this replica cannot serve although another replica may. A client that stays until its session is suspended
 * loses its locks; a client that is disconnected early attaches elsewhere and keeps them.
 */
export class ClientEviction {
  /** The reason why new streams are rejected, or null if they are accepted. */
  streamRefusal: string | null = null;
  private lastChunkMs = -Infinity;

  constructor(private readonly deps: EvictionDeps) {}

  /** A removed replica applies no more entries, so pending calls would never complete. */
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

  /** Called periodically. */
  check(nowMs: number): void {
    const { clients } = this.deps;
    const refusal = this.findRefusal(nowMs);
    if (refusal !== null && this.streamRefusal === null) clients.endAll(refusal);
    this.streamRefusal = refusal;
    if (this.deps.leaderlessMs(nowMs) < LEADERLESS_MS) return;
    // A session is suspended after two thirds of its timeout without confirmation. Disconnecting after one third leaves the client time to
    // attach to another replica.
    for (const connection of [...clients.sessions.connections.values()]) {
      if (connection.confirmedMsAgo() * 3 > connection.timeoutMs) connection.end(ErrorCode.CONNECTIONLOSS, 'this replica has no leader');
    }
  }

  private findRefusal(nowMs: number): string | null {
    if (this.deps.isInstallingSnapshot() || nowMs - this.lastChunkMs < CHUNK_GAP_MS) return RESTORING;
    const raft = this.deps.raft();
    // Disconnect clients only if a quorum commits without this disk. Otherwise no other replica could attach their sessions.
    const othersCommit = Math.max(raft.commitIndex, raft.leaderCommit) > this.deps.appliedIndex();
    return othersCommit && raft.diskWaitingMs >= DISK_HANGS_MS ? DISK_HANGS : null;
  }
}
