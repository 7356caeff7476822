import {
  ACL_ENTRIES_MAX,
  ACL_EVALUATED_BYTES_MAX,
  FEATURE_LEVEL_MIN,
  FEATURE_LEVEL_NEWEST,
  IDENTITIES_MAX,
  MULTI_READ_BYTES_MAX,
  PAGE_BYTES_MAX,
  SUBTREE_DELETIONS_MAX,
} from '@grove/tree';
import type { EngineOptions } from './options';

/** Production defaults for all options except those that identify the replica and its peers. */
export const defaultEngineOptions: Omit<EngineOptions, 'replica' | 'initialMembers'> = {
  joinsOnly: false,
  form: false,
  startsClosed: false,
  featureLevel: FEATURE_LEVEL_NEWEST,
  featureLevelMin: FEATURE_LEVEL_MIN,
  isLocalCluster: false,
  clusterName: 'grove',
  heartbeatIntervalMs: 100,
  electionTimeoutMsMin: 300,
  electionTimeoutMsMax: 450,
  quickElectionDelayMsMax: 20,
  persistStallMs: 400,
  lagMsMax: 1_000,
  preferredLeaders: [],
  sessionTimeoutMsMin: 4_000,
  sessionTimeoutMsMax: 40_000,
  sessionTimeoutMsDefault: 10_000,
  maxDataBytes: 1024 * 1024 - 1,
  maxFrameBytes: 4 * 1024 * 1024,
  maxPathBytes: 16 * 1024,
  // The limit is higher than the number of operations that fit in a multi request of ZooKeeper's default maximum size.
  maxMultiParts: 100_000,
  maxOutstandingRequests: 10_000,
  maxSessions: 100_000,
  identitySessionsMax: 0,
  identityRateMax: 0,
  identityWindow: 1_024,
  // Effectively unlimited: by default, watches are limited by memory instead.
  maxWatchesPerSession: 10_000_000,
  maxWatchBytes: 0,
  maxPendingBytes: 128 * 1024 * 1024,
  maxWaitingBytes: 64 * 1024 * 1024,
  diskReserveBytes: 512 * 1024 * 1024,
  memoryMaxBytes: 0,
  reapIntervalMs: 60_000,
  superuserDigest: '',
  superuserX509: '',
  maxClientBacklogBytes: 16 * 1024 * 1024,
  maxBacklogBytes: 256 * 1024 * 1024,
  snapshotEveryEntries: 200_000,
  slowRequestMs: 1_000,
  snapshotEveryBytes: 128 * 1024 * 1024,
  logKeepEntries: 20_000,
  snapshotsKept: 3,
  historyMaxBytes: 16 * 1024 * 1024,
  valueHistoryMaxBytes: 64 * 1024 * 1024,
  appendWindowBytes: 16 * 1024 * 1024,
  appendMessageBytesMax: 2 * 1024 * 1024,
  logCacheBytes: 16 * 1024 * 1024,
  blockBytesMax: 1024 * 1024,
};

/** Limits on replicated state. They must be equal on all replicas, so they are not configurable. GetServerInfo reports them. */
export const fixedLimits = {
  /** Maximum znodes removed by one recursive delete. */
  maxSubtreeDeletions: SUBTREE_DELETIONS_MAX,
  /** Maximum entries in an ACL. */
  maxAclEntries: ACL_ENTRIES_MAX,
  /** Maximum identities per session. */
  maxIdentities: IDENTITIES_MAX,
  /** How many request IDs of unary writes are retained, and for how long (measured by the timestamps in the log). */
  requestIdsKept: 100_000,
  requestIdKeptMs: 5 * 60_000,
  /** Maximum size of one page of children. */
  maxPageBytes: PAGE_BYTES_MAX,
  /** Maximum total response size of a multiRead. */
  maxMultiReadBytes: MULTI_READ_BYTES_MAX,
  /** Maximum bytes of ACLs evaluated for one log entry or one read. */
  maxAclBytesAsked: ACL_EVALUATED_BYTES_MAX,
} as const;

/** A preferred voter must have been healthy for this long, so that a replica that keeps restarting causes no elections. */
export const PREFERRED_VOTER_STABLE_MS = 10_000;
