import type { ReplicaId } from '@grove/raft';

/**
 * Decides whether the voters that share a digest are a majority. A replica that installed an unconfirmed snapshot only repeats the digest
 * of that snapshot's source, so the two count as one source until a majority has confirmed the copy.
 */
export class DigestSources {
  private readonly sources = new Map<ReplicaId, ReplicaId>();

  /** Returns the replica whose unconfirmed state `replica` has copied, or 0. */
  sourceOf(replica: ReplicaId): ReplicaId {
    return this.sources.get(replica) ?? 0;
  }

  setSource(replica: ReplicaId, source: ReplicaId): void {
    this.sources.set(replica, source === replica ? 0 : source);
  }

  /**
   * Returns true if a majority of the voters is among `agreeing`, and has more sources than the other voters. Copies of one state can be
   * on both sides, because any of them may have diverged since.
   *
   * If all voters have copies of one state, they must also have more sources than the other `members`. Otherwise, demoting the only
   * correct voter would confirm a wrong state.
   */
  isMajority(agreeing: readonly ReplicaId[], voters: readonly ReplicaId[], members: readonly ReplicaId[]): boolean {
    const votes = voters.filter((voter) => agreeing.includes(voter));
    if (2 * votes.length <= voters.length) return false;
    const areCopies = this.count(voters) === 1 && voters.some((voter) => this.sourceOf(voter) !== 0);
    return this.hasMoreSources(agreeing, voters) && (!areCopies || this.hasMoreSources(agreeing, members));
  }

  private hasMoreSources(agreeing: readonly ReplicaId[], replicas: readonly ReplicaId[]): boolean {
    const countIf = (agrees: boolean): number => this.count(replicas.filter((replica) => agreeing.includes(replica) === agrees));
    return countIf(true) > countIf(false);
  }

  private count(replicas: readonly ReplicaId[]): number {
    return new Set(replicas.map((replica) => this.sourceOf(replica) || replica)).size;
  }
}
