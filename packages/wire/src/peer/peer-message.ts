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
export interface VolumeAge {
  readonly starts: number;
  readonly term: number;
  readonly lastIndex: number;
}

export interface PeerHello {
  readonly type: 'hello';
  readonly replica: number;
  readonly cluster: string;
  readonly incarnation: string;
  readonly featureLevel: number;
  /** A random ID that the sender generates each time its process starts. Absent or empty if the sender runs an older version. */
  readonly process?: string;
  /** The counters that show how far the sender's data directory has advanced. Absent or null if they are unknown. */
  readonly volumeAge?: VolumeAge | null;
  /** The current and earlier IDs of the sender's cluster. If absent, the cluster is assumed never to have been recovered or restored. */
  readonly lineage?: Lineage;
  /** True if the sender's data directory does not belong to a cluster yet. */
  readonly joins?: boolean;
  /** Absent if the sender has no cluster yet or runs an older version. */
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
 * The current and earlier IDs of a cluster. Each recovery or restore assigns a new ID, so that the new cluster can be distinguished from
 * the old cluster of the same name.
 */
export interface Lineage {
  /** The random ID assigned when the cluster was recovered or restored. Empty if the cluster has never been recovered or restored. */
  readonly clusterId: string;
  /** The IDs of the earlier clusters from which this cluster was recovered or restored. The original cluster has an empty ID. */
  readonly earlierClusterIds: readonly string[];
}

/** The cluster IDs of a cluster that has never been recovered or restored. */
export const BOOTSTRAP_LINEAGE: Lineage = { clusterId: '', earlierClusterIds: [] };

/** Bit flags for the kinds of resource pressure. */
export const PressureFlag = { memory: 1, disk: 2 } as const;

export type ControlMessage =
  | PeerHello
  | {
      readonly type: 'vote';
      readonly term: number;
      readonly preVote: boolean;
      readonly lastIndex: number;
      readonly lastTerm: number;
      readonly transfer: boolean;
      readonly voterIncarnation?: string;
    }
  | { readonly type: 'voteReply'; readonly term: number; readonly preVote: boolean; readonly granted: boolean; readonly wallMs?: number }
  | {
      readonly type: 'heartbeat';
      readonly term: number;
      readonly commitIndex: number;
      readonly round: number;
      readonly digestZxid: number;
      readonly digest: string;
      readonly agreedZxid: number;
      readonly agreedDigest: string;
      readonly samples?: DigestSamples | undefined;
      readonly progress?: PeerProgress | undefined;
    }
  | {
      readonly type: 'heartbeatReply';
      readonly term: number;
      readonly round: number;
      readonly digestZxid: number;
      readonly digest: string;
      readonly wallMs?: number;
      readonly samples?: DigestSamples | undefined;
      readonly progress?: PeerProgress | undefined;
    }
  | { readonly type: 'readIndex'; readonly term: number; readonly token: number }
  | { readonly type: 'readIndexReply'; readonly term: number; readonly token: number; readonly index: number }
  | { readonly type: 'timeoutNow'; readonly term: number; readonly checksDisk?: boolean; readonly leaderBytesPerSecond?: number }
  | { readonly type: 'durable'; readonly term: number; readonly index: number }
  | {
      readonly type: 'sessionReport';
      readonly term: number;
      readonly round: number;
      readonly sessionIds: readonly number[];
      /** True if some watch in the cluster needs znode data in its events. */
      readonly valuesWanted: boolean;
      /**
       * True if the sending replica has no watches. The leader may then briefly delay the commit notifications that it sends to this
       * replica.
       */
      readonly commitsUnhurried: boolean;
      /** The highest feature level that the sending replica supports; 0 if its version predates feature levels. */
      readonly featureLevel: number;
      /** The resources (memory, disk) that the sending replica is short of, as `PressureFlag` bits. */
      readonly shortage: number;
      /** The sending replica's priority for leadership. Absent if it is not preferred. */
      readonly leaderPriority?: number;
      /** The sending replica and the members that it is connected to, as the bits `1 << ID`. Absent if unknown. */
      readonly connectedMembers?: number;
    }
  | {
      readonly type: 'sessionReportReply';
      readonly term: number;
      readonly round: number;
      readonly refusedSessionIds: readonly number[];
      readonly valuesWanted: boolean;
      /**
       * Cluster-wide resource pressure (memory, disk), as `PressureFlag` bits. While any flag is set, all replicas reject writes that grow
       * the tree.
       */
      readonly shortage: number;
      /** The IDs of the members that are low on memory or disk space. */
      readonly shortReplicas: readonly number[];
    }
  | {
      readonly type: 'probe';
      readonly replica: number;
      readonly incarnation: string;
      readonly peerAddress: string;
      readonly clientAddress: string;
      /**
       * The last challenge that the recipient sent to this sender, or 0 if there was none. By echoing the challenge, the sender proves that
       * it listens on its configured address.
       */
      readonly proof: number;
      /** The highest feature level that the sender supports; 0 if its version predates feature levels. */
      readonly featureLevel: number;
    }
  | {
      readonly type: 'probeReply';
      readonly replica: number;
      readonly incarnation: string;
      readonly formed: boolean;
      readonly initialConfig: Uint8Array;
      readonly version: number;
      /** A challenge from the leader; 0 for none. The recipient echoes it to prove that it listens on its configured address. */
      readonly challenge: number;
      /** The highest feature level that all initial members support; 0 if unknown. */
      readonly featureLevel: number;
      /** The cluster's current and earlier IDs, which a joining replica adopts. */
      readonly lineage: Lineage;
    }
  | {
      readonly type: 'membershipChange';
      readonly term: number;
      readonly token: number;
      /** The requested membership change, encoded by `encodeMembershipChange`. */
      readonly change: Uint8Array;
    }
  | {
      readonly type: 'membershipChangeReply';
      readonly term: number;
      readonly token: number;
      readonly code: number;
      readonly message: string;
      readonly index: number;
      readonly entryTerm: number;
      /** The result of a dry run, as an encoded Membership. Absent if the request was not a dry run. */
      readonly dryRun?: Uint8Array;
    };

export type AppendMessage =
  | PeerHello
  | {
      readonly type: 'append';
      readonly term: number;
      readonly prevIndex: number;
      readonly prevTerm: number;
      readonly prevChain: number;
      readonly commitIndex: number;
      readonly announcedIndex?: number | undefined;
      readonly blocks: readonly Uint8Array[];
    }
  | {
      readonly type: 'appendReply';
      readonly term: number;
      readonly accepted: boolean;
      readonly index: number;
      readonly hintTerm: number;
      readonly hintChain: number;
      readonly refusedIndex: number;
    }
  | { readonly type: 'forward'; readonly term: number; readonly group: Uint8Array }
  | {
      readonly type: 'forwardReply';
      readonly term: number;
      readonly expectedNumber: number;
      readonly refused: boolean;
      readonly diskSlow: boolean;
    };

export type SnapshotMessage =
  | PeerHello
  | {
      readonly type: 'chunk';
      readonly term: number;
      readonly lastIndex: number;
      readonly lastTerm: number;
      readonly lastChain: number;
      readonly config: Uint8Array;
      readonly chunk: number;
      readonly chunks: number;
      readonly data: Uint8Array;
      readonly confirmed?: boolean;
      readonly source?: number;
    }
  | {
      readonly type: 'chunkReply';
      readonly term: number;
      readonly lastIndex: number;
      readonly nextChunk: number;
      readonly refused: boolean;
    };

/** Selects one message type from a union of peer messages. */
export type MessageOf<Union extends { readonly type: string }, Type extends Union['type']> = Extract<Union, { readonly type: Type }>;
