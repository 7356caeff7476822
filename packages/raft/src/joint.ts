import type { ClusterConfig, Member } from './types';

/**
 * Returns the next configuration to propose in order to reach `target`. If at most one voter changes, the result is `target` itself,
 * because any old majority overlaps any new majority (§4.1). Otherwise the result is a joint configuration (§4.3), which the leader
 * completes automatically.
 *
 * Replacing a voter with a new incarnation (the same ID, but a new data directory) takes two separate changes. In that case this function
 * returns `target`, and the leader rejects the proposal.
 */
export function stepTowards(before: ClusterConfig, target: ClusterConfig): ClusterConfig {
  const { added, removed } = votesChanged(before, target);
  if (added.length + removed.length <= 1) return target;
  const voters = before.members.filter(({ voter }) => voter);
  const leaving = voters.filter(({ id }) => target.members.every((member) => member.id !== id));
  const joint = {
    members: [...target.members, ...leaving.map((member) => ({ ...member, voter: false }))].sort((a, b) => a.id - b.id),
    joint: { votersBefore: voters.map(({ id }) => id), leaving: leaving.map(({ id }) => id) },
  };
  return isJointWith(before, joint) ? joint : target;
}

/** Returns the configuration that a joint configuration leads to. Any other configuration is returned unchanged. */
export function completed(config: ClusterConfig): ClusterConfig {
  const { joint, members } = config;
  return joint === undefined ? config : { members: members.filter(({ id }) => !joint.leaving.includes(id)) };
}

/**
 * Returns true if the old voters of a joint configuration are exactly the voters of `before`, with the same IDs and incarnations (data
 * directory IDs).
 */
export function isJointWith(before: ClusterConfig, { joint, members }: ClusterConfig): boolean {
  const voters = before.members.filter(({ voter }) => voter);
  return (
    joint?.votersBefore.length === voters.length &&
    voters.every((voter) => joint.votersBefore.includes(voter.id) && members.some((member) => keyOf(member) === keyOf(voter)))
  );
}

/** Returns the voters added and removed between two configurations. */
export function votesChanged(before: ClusterConfig, after: ClusterConfig): { readonly added: Member[]; readonly removed: Member[] } {
  const voted = new Set(before.members.filter(({ voter }) => voter).map(keyOf));
  const votes = new Set(after.members.filter(({ voter }) => voter).map(keyOf));
  return {
    added: after.members.filter((member) => member.voter && !voted.has(keyOf(member))),
    removed: before.members.filter((member) => member.voter && !votes.has(keyOf(member))),
  };
}

/**
 * Returns the key that identifies a member: its ID and its incarnation (the ID of its data directory). A replica whose data directory was
 * wiped is therefore a different member.
 */
function keyOf(member: Member): string {
  return `${member.id} ${member.incarnation}`;
}
