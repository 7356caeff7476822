import type { ReplicaId } from '@grove/raft';

/**
 * Decides whether the voters that share a digest are a majority. A replica that installed an unconfirmed snapshot only repeats the digest
 * of that snapshot's source, so the two count as one witness until a majority has confirmed the copy.
 */
export class Witnesses {
  private readonly sources = new Map<ReplicaId, ReplicaId>();

  /** Returns the replica whose unconfirmed state `replica` has copied, or 0. */
  sourceOf(replica: ReplicaId): ReplicaId {
    return this.sources.get(replica) ?? 0;
  }

  setSource(replica: ReplicaId, source: ReplicaId): void {
    this.sources.set(replica, source === replica ? 0 : source);
  }

  /**
   * Returns true if `agreeing` is a majority of the voters, and has more witnesses than the other voters. Copies of one state can be on
   * both sides, because any of them may have diverged since.
   */
  isMajority(agreeing: readonly ReplicaId[], voters: readonly ReplicaId[]): boolean {
    const others = voters.filter((voter) => !agreeing.includes(voter));
    return agreeing.length > others.length && this.count(agreeing) > this.count(others);
  }

  private count(replicas: readonly ReplicaId[]): number {
    return new Set(replicas.map((replica) => this.sourceOf(replica) || replica)).size;
  }
}
