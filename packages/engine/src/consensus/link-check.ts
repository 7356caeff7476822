import type { Raft, ReplicaId } from '@grove/raft';
import { encodeAppend } from '@grove/wire';
import type { Clock, PeerTransport } from '../ports';

/** A successor's links must be this many times as fast as the leader's. */
const SPEEDUP_MIN = 3;
const PADDING_BYTES_MAX = 1024 * 1024;
/** A failed check is not repeated for this long, because its messages compete with the log. */
const RETRY_MS = 10_000;

/**
 * Tests whether this follower would replicate faster than a leader that has asked for a successor. If every link is slow, an election would
 * only add to the delay. The test forwards padding to the other followers, which reject it at once because they do not lead.
 */
export class LinkCheck {
  private running: { readonly term: number; readonly sinceMs: number; readonly replied: ReplicaId[]; onPassed(): void } | null = null;

  constructor(
    private readonly replica: ReplicaId,
    private readonly raft: Pick<Raft, 'term' | 'leader' | 'config' | 'isQuorumWith'>,
    private readonly clock: Pick<Clock, 'nowMs'>,
    private readonly transport: Pick<PeerTransport, 'send'>,
    private readonly limitMs: number,
  ) {}

  /** Calls `onPassed` if a quorum without the leader is reachable at several times the leader's rate. */
  start(leaderBytesPerSecond: number, onPassed: () => void): void {
    const { raft, running } = this;
    const nowMs = this.clock.nowMs();
    if (running?.term === raft.term && nowMs - running.sinceMs < RETRY_MS) return;
    this.running = { term: raft.term, sinceMs: nowMs, replied: [], onPassed };
    const padding = new Uint8Array(Math.min(PADDING_BYTES_MAX, Math.ceil((SPEEDUP_MIN * leaderBytesPerSecond * this.limitMs) / 1_000)));
    const message = encodeAppend({ type: 'forward', term: raft.term, group: padding });
    for (const { id, voter } of raft.config.members)
      if (voter && id !== this.replica && id !== raft.leader) this.transport.send(id, 'append', message);
  }

  onRejected(from: ReplicaId): void {
    const { running } = this;
    if (running?.term !== this.raft.term || this.clock.nowMs() - running.sinceMs > this.limitMs) return;
    running.replied.push(from);
    if (!this.raft.isQuorumWith(running.replied)) return;
    this.running = null;
    running.onPassed();
  }
}
