import type { ReplicaId } from '@grove/raft';
import type { Context } from '../context';

/**
 * For the purpose of serving clients, the leader counts as lost after it has been silent for this multiple of the maximum election timeout.
 */
export const SILENT_ELECTION_TIMEOUTS = 2;

/**
 * Tracks the current leader and whether clients can rely on it. Raft's view is not enough: a learner has no election timeout, so it keeps
 * following a leader that has gone silent.
 */
export class KnownLeader {
  id: ReplicaId | null = null;
  /** True if this replica is the leader and knows which entries were committed in earlier terms. */
  isReadyLeader = false;
  /** True once a leader has been known since startup. The first leader does not count as a leader change. */
  hasSeenLeader = false;
  /**
   * Monotonic time of the last Raft message from the leader. Other messages do not count, because the leader would keep replying to this
   * replica's session reports even after this replica had been removed from the cluster.
   */
  lastContactMs = 0;
  /** The term of the latest election that a leader started in order to transfer leadership. */
  transferTerm = 0;
  /** When this replica lost its leader, or null while it has one. */
  private leaderlessSinceMs: number | null = this.context.nowMs();

  constructor(private readonly context: Context) {}

  /** True if a leader is available to clients, as of the last `evaluate` call. */
  get isServing(): boolean {
    return this.id !== null && this.leaderlessSinceMs === null && (this.id !== this.context.replica || this.isReadyLeader);
  }

  /** The current term if this replica is the leader, otherwise 0. */
  get ledTerm(): number {
    const { raft } = this.context;
    return raft.role === 'leader' ? raft.term : 0;
  }

  /** How long clients have had no leader as of the last `evaluate` call, or 0 if they have one. */
  get leaderlessMs(): number {
    return this.leaderlessSinceMs === null ? 0 : this.context.nowMs() - this.leaderlessSinceMs;
  }

  /** Re-evaluates whether there is a leader, and starts read-only service if there is none. */
  evaluate(nowMs: number): void {
    const { id, lastContactMs } = this;
    const { options, sessions } = this.context;
    const { electionTimeoutMsMax } = options;
    if (
      id === this.context.replica
        ? this.isReadyLeader
        : id !== null && nowMs - lastContactMs <= SILENT_ELECTION_TIMEOUTS * electionTimeoutMsMax
    ) {
      this.leaderlessSinceMs = null;
      return;
    }
    this.leaderlessSinceMs ??= nowMs;
    if (nowMs - this.leaderlessSinceMs >= electionTimeoutMsMax) sessions.startReadOnly();
  }
}
