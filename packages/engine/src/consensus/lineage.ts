import { BOOTSTRAP_LINEAGE, type ClusterIdentity, type Lineage } from '@grove/wire';
import type { PeerIdentity, PeerStatus } from '../ports';

/**
 * Compares the lineage IDs of this replica and a peer, and returns the peer's status if the IDs differ. Returns null if the IDs match or
 * either side has no cluster yet.
 *
 * A cluster gets a new lineage ID when it is recovered or restored. Without a new ID, lost members could return with old data, form a quorum and
 * overwrite the recovered state. The cluster ID that clients see is a different value, which a recovery keeps.
 */
export function statusByLineage(own: Lineage | null, clusterUuid: string, peer: PeerIdentity): PeerStatus | null {
  const { lineage = BOOTSTRAP_LINEAGE } = peer;
  if (own === null || lineage === null || own.id === lineage.id) return null;
  if (own.earlierIds.includes(lineage.id)) return 'superseded';
  const peerUuid = peer.clusterIdentity?.clusterUuid ?? '';
  const isOtherCluster = clusterUuid !== '' && peerUuid !== '' && clusterUuid !== peerUuid;
  return !isOtherCluster && isLaterRecovery(own, lineage) ? 'superseded' : 'foreign';
}

/**
 * Two recoveries from one source do not list each other as predecessors, so the time at the start of their IDs decides. Both sides reach
 * the same result, even if a clock was wrong.
 */
function isLaterRecovery(own: Lineage, other: Lineage): boolean {
  if (other.earlierIds.includes(own.id)) return false;
  return (parseInt(own.id, 36) - parseInt(other.id, 36) || (own.id > other.id ? 1 : -1)) > 0;
}

/**
 * Returns 'foreign' if a peer belongs to a cluster that was bootstrapped separately, and otherwise null. Cluster IDs decide if both
 * replicas have one. If not, two replicas of the same cluster know at least one common data directory: of any two members, the one that
 * joined later started with a configuration that contains the other.
 */
export function statusByClusterIdentity(own: ClusterIdentity | undefined, { clusterIdentity: other }: PeerIdentity): PeerStatus | null {
  if (own === undefined || other === undefined) return null;
  if (own.clusterUuid !== '' && other.clusterUuid !== '') return own.clusterUuid === other.clusterUuid ? null : 'foreign';
  return own.incarnations.some((incarnation) => other.incarnations.includes(incarnation)) ? null : 'foreign';
}
