import type { Raft, ReplicaId } from '@grove/raft';
import type { PeerProgress } from '@grove/wire';
import type { PeerTransport } from '../ports';
import { IndexLag } from './index-lag';
import type { RunningClock } from './running-clock';

/** A follower's writes count as waiting for its link from this delay. */
export const FORWARD_DELAY_MS_MIN = 100;

/**
 * Builds the progress that this replica sends with heartbeats and their replies, and keeps what its peers sent. Heartbeats have their own
 * connection, so they show a follower how far behind it is even if its disk or its other connections are stuck.
 */
export class ProgressExchange {
  /** The highest commit index that a peer has reported. With three voters, a follower can know of a commit before the leader. */
  peerCommitIndex = 0;
  /** On the leader, how long its oldest unapplied block has waited, as of the last heartbeat. */
  pendingMs = 0;
  /** On a follower, how long its oldest forwarded write has waited for its link to the leader. */
  forwardDelayMs = 0;
  private readonly reported = new Map<ReplicaId, PeerProgress>();
  /** On the leader, how long its blocks take from the append until they are applied. */
  private writeDelay = new IndexLag();
  /** The end of the log at the last heartbeat. */
  private lastIndex = 0;

  constructor(
    private readonly transport: Pick<PeerTransport, 'receivedBytes'>,
    private readonly clock: RunningClock,
  ) {}

  onReported(from: ReplicaId, progress: PeerProgress): void {
    this.reported.set(from, progress);
    this.peerCommitIndex = Math.max(this.peerCommitIndex, progress.commitIndex);
  }

  endLeading(): void {
    this.pendingMs = 0;
    this.writeDelay = new IndexLag();
  }

  /** Returns how many bytes have crossed the append and snapshot channels between this replica and the peer, in both directions. */
  trafficWith(peer: ReplicaId): number {
    return (this.reported.get(peer)?.receivedBytes ?? 0) + (this.transport.receivedBytes?.(peer) ?? 0);
  }

  /** Returns how long the follower's forwarded writes take to arrive, as it last reported, and how many bytes have arrived from it. */
  forwardsOf(peer: ReplicaId): { readonly delayMs: number; readonly bytes: number } {
    return { delayMs: this.reported.get(peer)?.delayMs ?? 0, bytes: this.transport.receivedBytes?.(peer) ?? 0 };
  }

  forHeartbeat(to: ReplicaId, { commitIndex, lastIndex }: Pick<Raft, 'commitIndex' | 'lastIndex'>, appliedIndex: number): PeerProgress {
    // A block that was appended and applied between two heartbeats is never sampled.
    if (lastIndex !== this.lastIndex && lastIndex === appliedIndex) this.writeDelay = new IndexLag();
    this.lastIndex = lastIndex;
    this.pendingMs = this.writeDelay.observe(lastIndex, appliedIndex, this.clock.nowMs());
    return {
      commitIndex: Math.max(commitIndex, this.peerCommitIndex),
      delayMs: Math.ceil(Math.max(this.pendingMs, this.writeDelay.lastLagMs, this.clock.recentPausesMs)),
      receivedBytes: this.transport.receivedBytes?.(to) ?? 0,
      durableIndex: 0,
    };
  }

  forReply(to: ReplicaId, { commitIndex, durableIndex }: Pick<Raft, 'commitIndex' | 'durableIndex'>): PeerProgress {
    const delayMs = Math.floor(this.forwardDelayMs);
    return { commitIndex, delayMs, receivedBytes: this.transport.receivedBytes?.(to) ?? 0, durableIndex };
  }
}
