import type { Report } from '../violation';

/**
 * Checks Election Safety (Raft §3.4): each term has at most one leader. Also checks the rule behind it: a replica votes at most once per
 * term.
 */
export class ElectionSafety {
  private readonly leaders = new Map<number, number>();
  private readonly votes = new Map<string, number>();

  constructor(private readonly report: Report) {}

  get elections(): number {
    return this.leaders.size;
  }

  leaderOf(term: number): number {
    return this.leaders.get(term) ?? 0;
  }

  /** Records that `replica` leads `term`. Returns true if this is the first report for the term. */
  onLeader(replica: number, term: number): boolean {
    const known = this.leaders.get(term);
    if (known === undefined) {
      this.leaders.set(term, replica);
      return true;
    }
    if (known !== replica) this.report('election safety', `replicas ${known} and ${replica} both led term ${term}`);
    return false;
  }

  /**
   * Records a vote. `voter` identifies both a replica and its data directory, so a replica whose data was wiped counts as a different
   * voter.
   */
  onVoteGranted(voter: string, term: number, candidate: number): void {
    const key = `${voter}/${term}`;
    const known = this.votes.get(key);
    if (known === undefined) this.votes.set(key, candidate);
    else if (known !== candidate) this.report('election safety', `${voter} voted for ${known} and for ${candidate} in term ${term}`);
  }
}
