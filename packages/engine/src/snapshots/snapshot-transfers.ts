import type { Message, ReplicaId, SnapshotMeta } from '@grove/raft';
import { UNCONFIRMED, type Provenance } from '@grove/storage';
import type { Context } from '../context';
import type { Clock } from '../ports';

/** The pause after a rejected snapshot doubles between these limits. It starts again after twice the maximum without a rejection. */
const BACKOFF_MS_MIN = 500;
const BACKOFF_MS_MAX = 30_000;

/** The pauses in the transfers to or from each peer. */
export class RejectionBackoff {
  private readonly pauses = new Map<ReplicaId, { readonly delayMs: number; readonly untilMs: number }>();

  constructor(private readonly clock: Clock) {}

  isPaused(peer: ReplicaId): boolean {
    return this.clock.nowMs() < (this.pauses.get(peer)?.untilMs ?? -Infinity);
  }

  /** Starts the next pause, and returns its length. */
  pause(peer: ReplicaId): number {
    const nowMs = this.clock.nowMs();
    const last = this.pauses.get(peer);
    const isRepeated = last !== undefined && nowMs - last.untilMs < 2 * BACKOFF_MS_MAX;
    const delayMs = isRepeated ? Math.min(2 * last.delayMs, BACKOFF_MS_MAX) : BACKOFF_MS_MIN;
    this.pauses.set(peer, { delayMs, untilMs: nowMs + delayMs });
    return delayMs;
  }
}

/**
 * Reads and stores the chunks that Raft sends and receives. After a rejection, both sides pause, because either may run a version that
 * does not. Raft's retransmission resumes the transfer.
 */
export class SnapshotTransfers {
  private readonly sending = new RejectionBackoff(this.context.clock);
  private readonly receiving = new RejectionBackoff(this.context.clock);
  /** The peers whose transfer must start again, with the newest snapshot. */
  private readonly restarting = new Set<ReplicaId>();
  /** The provenance of the snapshot that each peer last sent. */
  private readonly offered = new Map<ReplicaId, Provenance>();

  constructor(private readonly context: Context) {}

  /** Observes a message of the snapshot channel. Returns false if Raft must not receive it. */
  admit(from: ReplicaId, message: Message, provenance: Provenance): boolean {
    if (message.type === 'snapshotChunkReply' && message.refused && !this.sending.isPaused(from)) this.suspect(from, message.lastIndex);
    if (message.type !== 'snapshotChunk') return true;
    this.offered.set(from, provenance.status === 'confirmed' ? provenance : { status: 'unconfirmed', source: provenance.source || from });
    // Another format gets no reply, because a new snapshot would not help.
    return !this.receiving.isPaused(from) && (message.chunk > 0 || this.context.snapshots.canRead(message.meta, message.data));
  }

  loadChunk(peer: ReplicaId, lastIndex: number, chunk: number): void {
    const { host, snapshots } = this.context;
    const loaded = (data: Uint8Array | null): void => {
      this.context.step({ type: 'chunkLoaded', peer, lastIndex, chunk, data });
    };
    if (this.sending.isPaused(peer) || snapshots.isStopped) return;
    if (this.restarting.delete(peer)) {
      loaded(null);
      return;
    }
    snapshots.readChunk(lastIndex, chunk, (error, data) => {
      if (error !== null) {
        host.fatal('failed to read a snapshot', error);
        return;
      }
      if (data === null) this.replace(lastIndex);
      loaded(data);
    });
  }

  storeChunk(from: ReplicaId, meta: SnapshotMeta, chunk: number, chunks: number, data: Uint8Array): void {
    this.context.snapshots.storeChunk(meta, chunk, chunks, data, (error, ok) => {
      if (error !== null) {
        this.context.host.fatal('failed to write a snapshot', error);
        return;
      }
      if (!ok) this.reject(from);
      this.context.step({ type: 'chunkStored', from, lastIndex: meta.index, chunk, ok });
    });
  }

  install(from: ReplicaId, meta: SnapshotMeta): void {
    this.context.snapshotSchedule.install(meta, this.offered.get(from) ?? UNCONFIRMED, () => this.reject(from));
  }

  private reject(from: ReplicaId): void {
    if (!this.receiving.isPaused(from)) this.receiving.pause(from);
  }

  /** Assumes that this replica is at fault for a rejection. */
  private suspect(peer: ReplicaId, index: number): void {
    const retryMs = this.sending.pause(peer);
    this.restarting.add(peer);
    this.context.host.log('warn', 'a replica rejected a snapshot; verifying and replacing it', { peer, index, retryMs });
    this.replace(index);
  }

  /**
   * Takes a snapshot after `index`, which verifies the state in memory. If no entry was applied since, verifies the stored snapshot instead,
   * and writes it again if it is corrupted or missing.
   */
  private replace(index: number): void {
    const { host, snapshots, snapshotSchedule } = this.context;
    if (this.context.apply.appliedIndex > index) {
      snapshotSchedule.replace(index + 1);
      return;
    }
    snapshots.discardIfCorrupted(index, this.context.tree, (error, isKept) => {
      if (snapshots.isStopped) return;
      if (error !== null) host.fatal('failed to verify a snapshot', error);
      else snapshotSchedule.replace(isKept ? index + 1 : index);
    });
  }
}
