import type { ReplicaId } from '@grove/raft';

/** Engine settings. The defaults are in `defaults.ts`. */
export interface EngineOptions {
  readonly replica: ReplicaId;
  /** The members that bootstrap the cluster, including this replica. */
  readonly initialMembers: readonly { readonly id: ReplicaId; readonly peerAddress: string; readonly clientAddress: string }[];
  /** If true, a replica with an empty data directory waits to join an existing cluster and never bootstraps a new one. */
  readonly joinsOnly: boolean;
  /** If true, a replica with an empty data directory bootstraps a new cluster without waiting for `initialize`. */
  readonly form: boolean;
  /** If true, a new cluster has a closed access policy from its first entry. */
  readonly startsClosed: boolean;
  /** If true, the members are the pods of a StatefulSet, so log messages do not advise changing the membership manually. */
  readonly isPod?: boolean;
  /** The stored peer addresses that `--previous-members` lists, so that log messages do not advise that option again. */
  readonly moves?: readonly { readonly id: number; readonly from: string }[];
  /** The highest feature level that this replica supports, and the lowest at which it serves. Tests change them to emulate other versions. */
  readonly featureLevel: number;
  readonly featureLevelMin: number;
  /** If true, one supervisor runs all replicas with the same version, so the cluster raises itself to `featureLevel` before it serves. */
  readonly isLocalCluster: boolean;
  readonly clusterName: string;
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMsMin: number;
  readonly electionTimeoutMsMax: number;
  readonly quickElectionDelayMsMax: number;
  readonly persistStallMs: number;
  /** How long this replica may stay behind the leader's commit index and still serve clients. At least two election timeouts apply. */
  readonly lagMsMax: number;
  /** The replicas that should lead, most preferred first. */
  readonly preferredLeaders: readonly ReplicaId[];
  readonly sessionTimeoutMsMin: number;
  readonly sessionTimeoutMsMax: number;
  readonly sessionTimeoutMsDefault: number;
  readonly maxDataBytes: number;
  readonly maxFrameBytes: number;
  /** Maximum path length of a new znode, in UTF-8 bytes. */
  readonly maxPathBytes: number;
  readonly maxMultiParts: number;
  readonly maxOutstandingRequests: number;
  /**
   * Maximum number of sessions in the cluster. Requests to open more fail with THROTTLEDOP. Each replica checks the limit against its own
   * copy of the state.
   */
  readonly maxSessions: number;
  /** Maximum number of sessions of one identity in the cluster. 0 disables the limit. */
  readonly identitySessionsMax: number;
  /** Maximum requests per second of one identity on this replica. 0 disables the limit. */
  readonly identityRateMax: number;
  /** Number of writes that one identity may have in flight on this replica, and of requests that it may start per tick. 0 for no limit. */
  readonly identityWindow: number;
  /** Maximum watches per session on this replica. */
  readonly maxWatchesPerSession: number;
  /** Memory limit for all watches, streams and waiting calls on this replica. If 0, the limit is derived from `memoryMaxBytes`. */
  readonly maxWatchBytes: number;
  /** Maximum total size of the writes from this replica's clients that are not yet applied. Further writes fail with THROTTLEDOP. */
  readonly maxPendingBytes: number;
  /**
   * On the leader, maximum bytes of forwarded writes that wait to be proposed. The leader rejects further writes, and the replicas that
   * forwarded those writes resend them.
   */
  readonly maxWaitingBytes: number;
  /**
   * Free disk space below which this replica reports disk pressure, which may make the cluster reject writes with THROTTLEDOP. 0 disables
   * monitoring.
   */
  readonly diskReserveBytes: number;
  /** Memory limit for the replicated state. At the limit, writes that add data fail with THROTTLEDOP. 0 disables the limit. */
  readonly memoryMaxBytes: number;
  /** How often the leader scans for expired TTL znodes and empty containers. */
  readonly reapIntervalMs: number;
  /** The superuser's digest, `user:base64(SHA-1(user:password))`, or empty for none. */
  readonly superuserDigest: string;
  /** The subject of the superuser's client certificate, or empty for none. */
  readonly superuserX509: string;
  /** A client is disconnected if the responses that it has not read yet exceed this size. */
  readonly maxClientBacklogBytes: number;
  /** Limit on the total bytes of unread frames across all clients. The per-client limit shrinks as the total approaches this limit. */
  readonly maxBacklogBytes: number;
  /** A snapshot is taken after this many entries, or after `snapshotEveryBytes` of log. */
  readonly snapshotEveryEntries: number;
  /** Threshold for reporting slow requests. 0 disables reporting. */
  readonly slowRequestMs: number;
  readonly snapshotEveryBytes: number;
  /** Number of log entries from before the latest snapshot to retain, so that followers that lag slightly can catch up from the log. */
  readonly logKeepEntries: number;
  readonly snapshotsKept: number;
  readonly historyMaxBytes: number;
  /** Maximum total size of the history of znode values, which is kept for watches whose events must include those values. */
  readonly valueHistoryMaxBytes: number;
  readonly appendWindowBytes: number;
  readonly appendMessageBytesMax: number;
  readonly logCacheBytes: number;
  readonly blockBytesMax: number;
}
