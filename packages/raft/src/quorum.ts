import type { ClusterConfig, ReplicaId } from './types';

/** The voters of whom a majority is needed; while the configuration is joint (§4.3) those before the change, and those after it. */
export type Electorate = readonly (readonly ReplicaId[])[];

export function electorateOf(config: ClusterConfig): Electorate {
  const voters = config.members.filter(({ voter }) => voter).map(({ id }) => id);
  return config.joint === undefined ? [voters] : [config.joint.votersBefore, voters];
}

/** Whoever has a vote, by number, in the order of the members. */
export function votersOf(config: ClusterConfig): readonly ReplicaId[] {
  return config.members.filter(({ id, voter }) => voter || config.joint?.votersBefore.includes(id) === true).map(({ id }) => id);
}

/**
 * The highest value that a quorum has reached. What a quorum is, is said here alone: commits, votes, confirmed reads, leases and the leader's
 * own standing all ask this.
 */
export function reachedByQuorum(electorate: Electorate, valueOf: (voter: ReplicaId) => number): number {
  let reached = Infinity;
  for (const voters of electorate) {
    const values: number[] = [];
    // Sorted by insertion, highest first: `sort` takes longer to begin than this takes for nine values.
    for (const voter of voters) {
      const value = valueOf(voter);
      let at = values.length;
      for (; at > 0 && (values[at - 1] ?? 0) < value; at -= 1) values[at] = values[at - 1] ?? 0;
      values[at] = value;
    }
    reached = Math.min(reached, values[Math.floor(voters.length / 2)] ?? 0);
  }
  return reached;
}

export function isQuorum(electorate: Electorate, has: (voter: ReplicaId) => boolean): boolean {
  return reachedByQuorum(electorate, (voter) => (has(voter) ? 1 : 0)) === 1;
}
