import type { Raft, ReplicaId } from '@grove/raft';
import { PREFERRED_VOTER_STABLE_MS } from '../defaults';

/**
 * The wait for a voter doubles after each transfer to it, up to this limit, because the voter may fail to take over or may soon lose
 * leadership again. The wait is reset after twice this time without a transfer.
 */
export const STABLE_MS_MAX = 320_000;
/** Preferred voters report ten times per second. A gap that would cost a leader its term restarts the wait, within these bounds. */
const SILENT_MS_MIN = 300;
const SILENT_MS_MAX = 1_000;
/** A voter is caught up if its log reaches the commit index of this long ago. */
const CATCH_UP_MS = 500;
/** A stable voter waits for a more preferred voter that will be stable within this time, which saves a second transfer. */
const LEAD_MS = 2_000;
/** A leader that shuts down hands over to a preferred voter only if that has reported within this time. */
const RECENT_MS = 250;
const REPLICAS_MAX = 9;

/** Returns a replica's priority for leadership: highest for the first of the preferred replicas, and 0 if it is not among them. */
export function leaderPriorityOf(replica: ReplicaId, preferred: readonly ReplicaId[]): number {
  return preferred.includes(replica) ? REPLICAS_MAX - preferred.indexOf(replica) : 0;
}

interface Candidate {
  readonly priority: number;
  healthySinceMs: number;
  reportedMs: number;
  /** The commit index that the voter must reach by `targetDueMs`. */
  target: number;
  targetDueMs: number;
}

/**
 * Runs on the leader and chooses a preferred voter to take over. Each replica reports its own priority, and leadership only moves to a
 * higher one, so replicas with different settings cannot pass it back and forth.
 */
export class LeaderPreference {
  private readonly candidates = new Map<ReplicaId, Candidate>();
  /** The last transfer to each voter, and the wait before the next one. It is kept across terms. */
  private readonly backoffs = new Map<ReplicaId, { readonly atMs: number; readonly stableMs: number }>();
  private readonly silentMs: number;

  constructor(
    private readonly ownPriority: number,
    electionTimeoutMs: number,
    private readonly raft: Pick<Raft, 'config' | 'configIndex' | 'commitIndex' | 'matchIndexOf'>,
  ) {
    this.silentMs = Math.min(SILENT_MS_MAX, Math.max(SILENT_MS_MIN, electionTimeoutMs));
  }

  onReport(from: ReplicaId, priority: number, nowMs: number): void {
    const known = this.candidates.get(from);
    const { commitIndex } = this.raft;
    if (priority === 0) this.candidates.delete(from);
    else if (known?.priority !== priority || nowMs - known.reportedMs > this.silentMs) {
      this.candidates.set(from, { priority, healthySinceMs: nowMs, reportedMs: nowMs, target: commitIndex, targetDueMs: nowMs });
    } else {
      known.reportedMs = nowMs;
      if (nowMs < known.targetDueMs) return;
      if (this.raft.matchIndexOf(from) < known.target) known.healthySinceMs = nowMs;
      known.target = commitIndex;
      known.targetDueMs = nowMs + CATCH_UP_MS;
    }
  }

  /** Returns the voter to which leadership should be transferred now, or null. */
  takeSuccessor(nowMs: number): ReplicaId | null {
    const best = this.rankedVoters().find(
      ([id, { priority, healthySinceMs, reportedMs }]) =>
        priority > this.ownPriority &&
        nowMs - reportedMs <= this.silentMs &&
        nowMs - healthySinceMs >= this.stableMsOf(id, nowMs) - LEAD_MS,
    );
    if (best === undefined) return null;
    const [id, { healthySinceMs }] = best;
    const stableMs = this.stableMsOf(id, nowMs);
    if (nowMs - healthySinceMs < stableMs) return null;
    this.candidates.clear();
    this.backoffs.set(id, { atMs: nowMs, stableMs: Math.min(2 * stableMs, STABLE_MS_MAX) });
    return id;
  }

  private stableMsOf(id: ReplicaId, nowMs: number): number {
    const backoff = this.backoffs.get(id);
    return backoff === undefined || nowMs - backoff.atMs > 2 * STABLE_MS_MAX ? PREFERRED_VOTER_STABLE_MS : backoff.stableMs;
  }

  endLeading(): void {
    this.candidates.clear();
  }

  /** Returns the most preferred voter that can take over from a leader that shuts down, or null. */
  successorAtShutdown(nowMs: number): ReplicaId | null {
    const isFit = ({ reportedMs, healthySinceMs }: Candidate): boolean =>
      nowMs - reportedMs <= RECENT_MS && nowMs - healthySinceMs >= 2 * CATCH_UP_MS;
    return this.rankedVoters().find(([, candidate]) => isFit(candidate))?.[0] ?? null;
  }

  /** Returns the preferred voters, best first, or none during a membership change. */
  private rankedVoters(): [ReplicaId, Candidate][] {
    const { config, configIndex, commitIndex } = this.raft;
    if (this.candidates.size === 0 || configIndex > commitIndex || config.joint !== undefined) return [];
    return [...this.candidates]
      .filter(([id]) => config.members.some((member) => member.id === id && member.voter && member.replaced !== true))
      .sort(([, one], [, other]) => other.priority - one.priority);
  }
}
