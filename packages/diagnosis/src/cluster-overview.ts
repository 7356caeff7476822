import type { ClusterMember, Finding } from '@grove/wire';
import { isResponding, type ProbedReplica } from './probed-replica';

/** The cluster's state, combined from the responses of all replicas. */
export interface ClusterOverview {
  readonly probed: readonly ProbedReplica[];
  /**
   * The cluster's members according to the most up-to-date replica. Empty if no replica has reported them.
   */
  readonly members: readonly ClusterMember[];
  /** ID of the leader in the highest reported term, or 0 if there is no leader. */
  readonly leader: number;
  /** IDs of the leader and of the members that are caught up with the leader. */
  readonly caughtUp: readonly number[];
  /**
   * Replicas that are lagging. A replica is lagging if, at the latest poll, it had not yet applied all entries that were already committed
   * at an earlier poll.
   */
  readonly behind: readonly Lag[];
}

export interface Lag {
  readonly replica: number;
  readonly entries: number;
}

/** A health finding and the replicas that it affects. If the list of replicas is empty, the finding applies to the whole cluster. */
export interface ClusterFinding extends Omit<Finding, 'ofCluster'> {
  readonly replicas: readonly number[];
}

/** Combines the replicas' responses into an overview. The caller finds the lagging replicas (`behind`) by polling a second time. */
export function overviewOf(probed: readonly ProbedReplica[], behind: readonly Lag[] = []): ClusterOverview {
  const responding = probed.filter(isResponding);
  const furthest = [...responding].sort((one, other) => other.status.appliedIndex - one.status.appliedIndex);
  const members = furthest.find(({ examination }) => (examination?.members.length ?? 0) > 0)?.examination?.members ?? [];
  const newest = responding.filter(({ status }) => status.leader !== 0).sort((one, other) => other.status.term - one.status.term)[0];
  const leader = newest?.status.leader ?? 0;
  const leading = responding.find(({ status }) => status.role === 'leader' && status.replica === leader);
  const caughtUp = leading === undefined ? [] : [leader, ...(leading.examination?.inStep ?? [])];
  return { probed, members, leader, caughtUp, behind };
}

/** Returns true if replicas respond, and all of them are waiting to bootstrap or join a cluster. */
export function isBootstrapping({ probed }: ClusterOverview): boolean {
  const responding = probed.filter(isResponding);
  return responding.length > 0 && responding.every(({ status }) => status.term === 0 && status.appliedIndex === 0);
}

/** Returns true if the replica responds, reports that it is up, and does not lag. */
export function isUp({ behind }: ClusterOverview, { replica, status }: ProbedReplica): boolean {
  return status !== null && status.leader !== 0 && status.notUpReason === undefined && behind.every((lag) => lag.replica !== replica);
}

/** Returns the replica count for a summary line, such as "2 of 3 replicas are up". Without a leader, it counts those that respond. */
export function replicaCountText(cluster: ClusterOverview): string {
  const { probed, members, leader } = cluster;
  for (const { examination } of members.length === 0 ? probed : []) {
    const { 'initial-members-count': count, 'initial-members-missing-count': missing } = examination?.figures ?? {};
    if (count !== undefined && missing !== undefined) return `${count - missing} of ${count} initial members have started`;
  }
  const isCounted = (replica: number): boolean => members.length === 0 || members.some((member) => member.replica === replica);
  const up = probed.filter((each) => isResponding(each) && isCounted(each.replica) && (leader === 0 || isUp(cluster, each)));
  return `${up.length} of ${members.length || probed.length} replicas ${leader === 0 ? 'respond' : 'are up'}`;
}

/** Returns the highest commit index that any replica reports. */
export function highestCommitIndex(probed: readonly ProbedReplica[]): number {
  return Math.max(0, ...probed.map(({ status }) => status?.commitIndex ?? 0));
}

/**
 * Returns the replicas that have not applied the log up to `committed`, a commit index from an earlier poll. Replicas without a leader are
 * excluded, because a separate finding reports them.
 */
export function laggingReplicas(probed: readonly ProbedReplica[], committed: number): readonly Lag[] {
  return probed.filter(isResponding).flatMap(({ replica, status }) => {
    const entries = committed - status.appliedIndex;
    return status.leader !== 0 && entries > 0 ? [{ replica, entries }] : [];
  });
}

/** Returns true if every report has only the part that a caller who is no superuser may see. */
export function isPartial({ probed }: ClusterOverview): boolean {
  const examinations = probed.flatMap(({ examination }) => examination ?? []);
  return examinations.length > 0 && examinations.every(({ partial }) => partial === true);
}
