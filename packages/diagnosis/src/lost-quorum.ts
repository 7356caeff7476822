import { isBootstrapping, type ClusterOverview } from './cluster-overview';
import { isResponding } from './probed-replica';

/**
 * How long an outage must have lasted before a remedy mentions replacing a member or recovering the cluster. A restart, including the
 * rescheduling of a pod, takes less time.
 */
export const LASTING_OUTAGE_MS = 5 * 60_000;

/**
 * Explains why the cluster has no leader. Recovery can lose acknowledged writes, so the remedy mentions it only if too many voters have
 * lost their data, or if the outage has lasted too long to be a restart.
 */
export function explainNoLeader(cluster: ClusterOverview): { readonly problem: string; readonly remedy: string } {
  const { probed, members } = cluster;
  const responding = probed.filter(isResponding);
  if (isBootstrapping(cluster)) {
    return {
      problem: 'there is no leader yet: the replicas that respond are waiting to bootstrap or join a cluster',
      remedy:
        'for a new cluster outside Kubernetes, start every replica in --members, and run `grove init`. If the cluster already exists, add its other replicas to --endpoints. If it has lost its data, do not initialize it; see docs/operations/disaster-recovery.md',
    };
  }
  const voters = members.filter(({ voter }) => voter);
  const needed = Math.floor(voters.length / 2) + 1;
  const up = responding.filter(({ replica }) => voters.some((voter) => voter.replica === replica));
  const empty = up.filter(({ examination }) => examination?.members.length === 0).map(({ replica }) => replica);
  const count = voters.length === 0 ? '' : `: ${up.length} of ${voters.length} voters are up, and a quorum needs ${needed}`;
  const cannotVote = empty.length === 0 ? '' : `. Replica ${empty.join(', ')} has no usable data and cannot vote`;
  const problem = `there is no leader, so writes and session renewals fail${count}${cannotVote}`;
  if (empty.length > 0 && voters.length - empty.length < needed) {
    return {
      problem,
      remedy:
        'restart these replicas with their original data directories. If the directories are permanently lost, see `grove-replica recover --help` to recover from the surviving replicas',
    };
  }
  if (up.length - empty.length >= needed) {
    const addresses = members.map(({ peerAddress }) => peerAddress).join(', ');
    return {
      problem,
      remedy: `the replicas cannot reach each other, and their logs say why; check the network and firewalls between ${addresses}. If those addresses are outdated, see --previous-members in \`grove-replica --help\``,
    };
  }
  const outageMs = Math.min(...responding.flatMap(({ examination }) => examination?.figures['leaderless-ms'] ?? []));
  const restart = 'start the missing voters, or wait if they are restarting. If they are running, check the network between the replicas';
  return {
    problem,
    remedy:
      Number.isFinite(outageMs) && outageMs >= LASTING_OUTAGE_MS
        ? `${restart}. There has been no leader for ${Math.floor(outageMs / 60_000)} minutes; if you have confirmed that the missing voters are permanently lost, see \`grove-replica recover --help\``
        : restart,
  };
}
