import type { ClusterConfig, ReplicaId } from './types';

/**
 * The sets of voters that determine a quorum. A quorum needs a majority in each set. There is normally one set; a joint configuration
 * (§4.3) has two, the old voters and the new voters.
 */
export type Electorate = readonly (readonly ReplicaId[])[];

export function electorateOf(config: ClusterConfig): Electorate {
  const voters = config.members.filter(({ voter }) => voter).map(({ id }) => id);
  return config.joint === undefined ? [voters] : [config.joint.votersBefore, voters];
}

/** Returns the IDs of all voters, old and new, in member order. */
export function votersOf(config: ClusterConfig): readonly ReplicaId[] {
  return config.members.filter(({ id, voter }) => voter || config.joint?.votersBefore.includes(id) === true).map(({ id }) => id);
}

/**
 * Returns the highest number n such that `valueOf` is at least n for a quorum of voters. This is the only definition of a quorum: commits,
 * elections, reads, leases and check-quorum all use it.
 */
export function reachedByQuorum(electorate: Electorate, valueOf: (voter: ReplicaId) => number): number {
  let reached = Infinity;
  for (const voters of electorate) {
    const values: number[] = [];
    // Sort the values in descending order with an insertion sort. For at most nine values, this is faster than `Array.prototype.sort`.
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
