import type { Messages } from '../generated/messages';

export type ControlMessage = Messages['peer.ControlRequest'];
export type AppendMessage = Messages['peer.AppendRequest'];
export type SnapshotMessage = Messages['peer.SnapshotRequest'];

/** What tells a replica's cluster from another cluster with the same name and addresses. */
export interface ClusterIdentity {
  /** The cluster ID that clients see; empty if the replica has not applied one. */
  readonly clusterUuid: string;
  /** The IDs of the data directories in the replica's first and latest configurations. Never empty. */
  readonly incarnations: readonly string[];
}

/**
 * The current and earlier lineage IDs of a cluster. Each recovery or restore assigns a new lineage ID, so that the new cluster can be
 * distinguished from the old cluster of the same name. The cluster ID that clients see is a different value, which a recovery keeps.
 */
export interface Lineage {
  /** The random ID assigned when the cluster was recovered or restored. Empty if the cluster has never been recovered or restored. */
  readonly id: string;
  /** The IDs of the earlier clusters from which this cluster was recovered or restored. The original cluster has an empty ID. */
  readonly earlierIds: readonly string[];
}

/** The lineage of a cluster that has never been recovered or restored. */
export const BOOTSTRAP_LINEAGE: Lineage = { id: '', earlierIds: [] };

/** A `Lineage` under the names that the headers of snapshots and backups use. There, the cluster ID is called `clusterUuid`. */
export interface StoredLineage {
  readonly clusterId: string;
  readonly earlierClusterIds: readonly string[];
}

export function lineageOf(stored: StoredLineage): Lineage {
  return { id: stored.clusterId, earlierIds: stored.earlierClusterIds };
}

export function toStoredLineage({ id, earlierIds }: Lineage): StoredLineage {
  return { clusterId: id, earlierClusterIds: earlierIds };
}

/** Bit flags for the kinds of resource pressure. */
export const PressureFlag = { memory: 1, disk: 2 } as const;

/** Selects one message type from a union of peer messages. */
export type MessageOf<Union extends { readonly type: string }, Type extends Union['type']> = Extract<Union, { readonly type: Type }>;
