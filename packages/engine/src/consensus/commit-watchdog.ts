import type { Raft, ReplicaId } from '@grove/raft';
import type { ProgressExchange } from './progress-exchange';

/** A leader must make progress within this time, or within this many election timeouts if that is longer. */
const WAIT_MS_MIN = 1_000;
const WAIT_ELECTION_TIMEOUTS = 4;
/** The delivered bytes that count as progress. Less than the smaller amount may be only retransmitted probes. */
const PROGRESS_BYTES = { patient: 8 * 1024, impatient: 1024 * 1024 };

/**
 * Detects a leader that cannot replicate its log, for example over a broken link. Its heartbeats use another connection and still prevent
 * an election, so it would block a healthy majority indefinitely. Progress is a commit, or a part of the log arriving at a quorum.
 */
export class CommitWatchdog {
  /** The state at the last progress. */
  private last = { atMs: 0, term: 0, commitIndex: 0, lastIndex: 0, deliveredBytes: new Map<ReplicaId, number>() };
  private readonly waitMs: number;

  constructor(
    private readonly raft: Pick<Raft, 'role' | 'term' | 'commitIndex' | 'lastIndex' | 'config' | 'isQuorumWith'>,
    private readonly progress: Pick<ProgressExchange, 'bytesDeliveredTo'>,
    private readonly replica: number,
    electionTimeoutMs: number,
  ) {
    this.waitMs = Math.max(WAIT_MS_MIN, WAIT_ELECTION_TIMEOUTS * electionTimeoutMs);
  }

  /**
   * Returns true if another voter should take over. Called periodically. If `isPatient` is false, a slow link is no progress either,
   * because another leader may have a faster one.
   */
  isOverdue(nowMs: number, isPatient: boolean): boolean {
    const { raft, last, progress } = this;
    if (raft.role !== 'leader') return false;
    const others = raft.config.members.filter(({ id, voter }) => voter && id !== this.replica).map(({ id }) => id);
    const bytesMin = isPatient ? PROGRESS_BYTES.patient : PROGRESS_BYTES.impatient;
    const receiving = others.filter((id) => progress.bytesDeliveredTo(id) - (last.deliveredBytes.get(id) ?? 0) >= bytesMin);
    const { term, commitIndex, lastIndex } = raft;
    const isStuck = term === last.term && commitIndex === last.commitIndex && commitIndex < last.lastIndex && !raft.isQuorumWith(receiving);
    if (isStuck && nowMs - last.atMs < this.waitMs) return false;
    this.last = {
      atMs: nowMs,
      term,
      commitIndex,
      lastIndex,
      deliveredBytes: new Map(others.map((id) => [id, progress.bytesDeliveredTo(id)])),
    };
    // With two voters, every quorum needs this replica's link.
    return isStuck && others.length >= 2;
  }
}
