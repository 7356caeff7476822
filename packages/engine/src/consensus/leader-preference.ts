import type { Raft, ReplicaId } from '@grove/raft';

/** A preferred voter must have been healthy for this long, so that a replica that keeps restarting causes no elections. */
const STABLE_MS = 10_000;
/** The wait doubles after each transfer that fails, up to this limit, because each attempt briefly stalls writes. */
const STABLE_MS_MAX = 320_000;
/** Members report ten times per second. A longer gap than this restarts the wait. */
const SILENT_MS = 1_000;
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
  private stableMs = STABLE_MS;

  constructor(
    private readonly ownPriority: number,
    private readonly raft: Pick<Raft, 'config' | 'configIndex' | 'commitIndex' | 'matchIndexOf'>,
  ) {}

  onReport(from: ReplicaId, priority: number, nowMs: number): void {
    const known = this.candidates.get(from);
    const { commitIndex } = this.raft;
    if (priority === 0) this.candidates.delete(from);
    else if (known?.priority !== priority || nowMs - known.reportedMs > SILENT_MS) {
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
      ([, { priority, healthySinceMs, reportedMs }]) =>
        priority > this.ownPriority && nowMs - reportedMs <= SILENT_MS && nowMs - healthySinceMs >= this.stableMs - LEAD_MS,
    );
    if (best === undefined || nowMs - best[1].healthySinceMs < this.stableMs) return null;
    this.candidates.clear();
    this.stableMs = Math.min(2 * this.stableMs, STABLE_MS_MAX);
    return best[0];
  }

  endLeading(): void {
    this.candidates.clear();
    this.stableMs = STABLE_MS;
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
