import type { Tagged } from '../client/message-codec';
import type { Messages } from '../generated/messages';
import type { DigestSamples } from './digest-samples';
import type { PeerProgress } from './peer-progress';

/**
 * The types of peer messages. See proto/grove/peer/v1/peer.proto for the meaning and unit of each field. Byte fields of decoded messages
 * are views of the received bytes.
 */

/**
 * Counters that record how far a data directory has advanced. Peers use the counters to detect that the directory was replaced with an
 * older copy.
 */
export type VolumeAge = Messages['peer.VolumeAge'];

export interface PeerHello {
  readonly type: 'hello';
  readonly replica: number;
  readonly cluster: string;
  readonly incarnation: string;
  readonly featureLevel: number;
  readonly featureLevelMin?: number;
  /** A random ID that the sender generates each time its process starts. */
  readonly process?: string;
  /** The counters that show how far the sender's data directory has advanced. Absent or null if they are unknown. */
  readonly volumeAge?: VolumeAge | null;
  /** The current and earlier IDs of the sender's cluster. If absent, the cluster is assumed never to have been recovered or restored. */
  readonly lineage?: Lineage;
  /** True if the sender's data directory does not belong to a cluster yet. */
  readonly joins?: boolean;
  /** Absent if the sender has no cluster yet. */
  readonly affiliation?: Affiliation;
}

/** What tells a replica's cluster from another cluster with the same name and addresses. */
export interface Affiliation {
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

/** A `Lineage` under the names that protocol messages and backup headers use. There, the cluster ID is called `clusterUuid`. */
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

/** The reports that heartbeats and their replies may carry. */
interface HeartbeatReports {
  readonly samples?: DigestSamples | undefined;
  readonly progress?: PeerProgress | undefined;
}

export type ControlMessage =
  | PeerHello
  | Tagged<'vote', 'peer.Vote'>
  | Tagged<'voteReply', 'peer.VoteReply'>
  | (Omit<Tagged<'heartbeat', 'peer.Heartbeat'>, keyof HeartbeatReports> & HeartbeatReports)
  | (Omit<Tagged<'heartbeatReply', 'peer.HeartbeatReply'>, keyof HeartbeatReports> & HeartbeatReports)
  | Tagged<'readIndex', 'peer.ReadIndex'>
  | Tagged<'readIndexReply', 'peer.ReadIndexReply'>
  | Tagged<'timeoutNow', 'peer.TimeoutNow'>
  | Tagged<'durable', 'peer.Durable'>
  | Tagged<'sessionReport', 'peer.SessionReport'>
  | Tagged<'sessionReportReply', 'peer.SessionReportReply'>
  | Tagged<'probe', 'peer.Probe'>
  | (Omit<Tagged<'probeReply', 'peer.ProbeReply'>, keyof StoredLineage> & { readonly lineage: Lineage })
  | Tagged<'membershipChange', 'peer.MembershipChange'>
  | Tagged<'membershipChangeReply', 'peer.MembershipChangeReply'>;

export type AppendMessage =
  | PeerHello
  | (Omit<Tagged<'append', 'peer.Append'>, 'announcedIndex'> & { readonly announcedIndex?: number | undefined })
  | Tagged<'appendReply', 'peer.AppendReply'>
  | Tagged<'forward', 'peer.Forward'>
  | Tagged<'forwardReply', 'peer.ForwardReply'>;

export type SnapshotMessage = PeerHello | Tagged<'chunk', 'peer.SnapshotChunk'> | Tagged<'chunkReply', 'peer.SnapshotChunkReply'>;

/** Selects one message type from a union of peer messages. */
export type MessageOf<Union extends { readonly type: string }, Type extends Union['type']> = Extract<Union, { readonly type: Type }>;
