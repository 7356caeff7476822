import type { Raft, ReplicaId } from '@grove/raft';
import type { ProgressExchange } from './progress-exchange';

/**
 * A leader must commit a block within this time, or within an election timeout if that is longer. A write can wait for two blocks before
 * its own, and its client may then have to move, all within 3 s (P13).
 */
const WAIT_MS_MIN = 500;
/** A leader that exchanges this much with a follower is busy, not impaired. */
const BUSY_BYTES_PER_MS = 1024;

/**
 * Detects a leader that does not get its log committed, for example over a slow link. Its heartbeats use another connection and still
 * prevent an election, so it would hold up a healthy majority indefinitely.
 */
export class CommitWatchdog {
  /** The index that must be committed next, and the traffic with each voter when the wait began. */
  private target = { sinceMs: 0, term: 0, index: 0, traffic: new Map<ReplicaId, number>() };
  private readonly waitMs: number;

  constructor(
    private readonly raft: Pick<Raft, 'role' | 'term' | 'commitIndex' | 'lastIndex' | 'config'>,
    private readonly progress: Pick<ProgressExchange, 'trafficWith'>,
    private readonly replica: number,
    electionTimeoutMs: number,
  ) {
    this.waitMs = Math.max(WAIT_MS_MIN, electionTimeoutMs);
  }

  /** Called periodically. If a commit is overdue, returns the rate in bytes per second that a successor has to beat, and otherwise null. */
  poll(nowMs: number): number | null {
    const { raft, target, progress } = this;
    if (raft.role !== 'leader') return null;
    const isWaiting = raft.term === target.term && raft.commitIndex < target.index;
    if (isWaiting && nowMs - target.sinceMs < this.waitMs) return null;
    const others = raft.config.members.filter(({ id, voter }) => voter && id !== this.replica);
    const traffic = new Map(others.map(({ id }) => [id, progress.trafficWith(id)]));
    this.target = { sinceMs: nowMs, term: raft.term, index: raft.lastIndex, traffic };
    // With two voters, every quorum needs this replica's link.
    if (!isWaiting || others.length < 2) return null;
    const bytes = Math.max(0, ...[...traffic].map(([id, total]) => total - (target.traffic.get(id) ?? total)));
    const bytesPerMs = bytes / (nowMs - target.sinceMs);
    return bytesPerMs < BUSY_BYTES_PER_MS ? Math.ceil(1_000 * bytesPerMs) : null;
  }
}
