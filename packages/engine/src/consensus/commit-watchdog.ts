import type { Raft } from '@grove/raft';

/** A leader must commit its log within this time, or within this many election timeouts if that is longer. */
const WAIT_MS_MIN = 1_000;
const WAIT_ELECTION_TIMEOUTS = 4;
/** The wait is extended by the time that a link of 1 MiB/s needs for the log. */
const SLOW_LINK_BYTES_PER_MS = 1024;
/** Each alarm doubles the wait and quadruples its extension, because every link may be slow. Both are reset after this long without one. */
const BACKOFF_KEPT_MS = 600_000;

/**
 * Detects a leader that cannot replicate its log, for example over a slow link. Its heartbeats use another connection and still prevent an
 * election, so it would block a healthy majority indefinitely.
 */
export class CommitWatchdog {
  /** The index that must be committed next, and its deadline. */
  private target: { readonly term: number; readonly index: number; readonly dueMs: number } | null = null;
  private backoff = { factor: 1, untilMs: 0 };
  private readonly waitMs: number;

  constructor(
    private readonly raft: Pick<Raft, 'role' | 'term' | 'commitIndex' | 'lastIndex' | 'config'>,
    private readonly replica: number,
    electionTimeoutMs: number,
  ) {
    this.waitMs = Math.max(WAIT_MS_MIN, WAIT_ELECTION_TIMEOUTS * electionTimeoutMs);
  }

  /** Returns true if another voter should take over. Called periodically. `logBytes` is the size of the unapplied log. */
  isOverdue(nowMs: number, logBytes: number): boolean {
    const { raft, target } = this;
    if (raft.role !== 'leader') return false;
    const factor = nowMs < this.backoff.untilMs ? this.backoff.factor : 1;
    const waitMs = factor * (this.waitMs + (factor * logBytes) / SLOW_LINK_BYTES_PER_MS);
    if (target?.term !== raft.term || target.index <= raft.commitIndex) {
      this.target = { term: raft.term, index: raft.lastIndex, dueMs: nowMs + waitMs };
      return false;
    }
    if (nowMs < target.dueMs) return false;
    this.target = null;
    this.backoff = { factor: 2 * factor, untilMs: nowMs + 2 * waitMs + BACKOFF_KEPT_MS };
    // With two voters, every quorum needs this replica's link.
    return raft.config.members.filter(({ id, voter }) => voter && id !== this.replica).length >= 2;
  }
}
