import { byOperationField, operationTable } from '@grove/wire';

/**
 * Maps each feature that changes how log entries are applied or stored to the feature level that enables it. Below that level, the tree
 * behaves exactly like earlier versions, even if an entry requests the feature, so that their logs replay to the same state. The tree
 * checks `state.featureLevel >= Feature.X` where an entry is applied or a snapshot is written.
 */
export const Feature = {
  /** A znode may have null data, which is distinct from empty data. */
  absentData: 2,
  /** An ACL entry may grant no permissions. */
  emptyPermissions: 2,
  /** A write may request a warning instead of an error when it exceeds a hard quota. */
  quotaWarnsOnly: 2,
  /**
   * A request to attach a session to a connection takes effect only if no other attach of that session has been applied since the request
   * was made.
   */
  attachInOrder: 2,
  /** Enables the access policy, logins, and the ACL schemes that they use. */
  accessPolicy: 3,
  /** The log is split into log segments, each in its own store. */
  logSegments: 3,
  /**
   * A log block may set an offset between the log's internal clock and znode timestamps. The offset lets znode timestamps follow a
   * correction of the system clock without affecting TTLs.
   */
  clockOffset: 4,
  /** Failed writes return the current wording of their error messages instead of the wording in released-messages.ts. */
  revisedMessages: 4,
  /** The cluster has a random ID, which the log block that raises the level carries. */
  clusterId: 4,
  /** The put operation creates or updates a znode. */
  put: operationTable.put.featureLevel,
  /** A delete may require that the znode has a given mzxid. */
  expectedMzxid: 4,
  /** ZooKeeper's znodes and sessions can be imported, and the log can skip indexes so that zxids continue above ZooKeeper's. */
  zookeeperImport: 4,
  /** Enables Kerberos logins, and the `kerberos` scheme in ACLs and in the access policy. */
  kerberos: 4,
  /** The advanceSequence operation raises a znode's sequence counter. */
  advanceSequence: operationTable.advanceSequence.featureLevel,
  /** A purge entry makes every replica erase deleted data. The state records the zxid of the last purge. */
  purge: 4,
  /** Replicas keep a history on disk. */
  history: 4,
  /** The state records the newest evicted request ID, and a write whose ID may have been evicted is refused. */
  forgottenRequestIds: 5,
  /** A create may set the sequence counter, a check or a delete may require an aversion, and a check or a setAcl may require a czxid. */
  restoreFields: 5,
  /** The state records a lower bound for the numbers in sequential names, which a recovery raises. */
  sequenceFloor: 5,
  /** A cluster that has replaced ZooKeeper records ZooKeeper's last zxid, and can hand its state back. */
  zookeeperExport: 5,
  /** Data that is written from this level on is hashed in four parallel stripes. */
  stripedHash: 5,
  /** Responses that are stored from this level on omit the error message, so its wording is not part of the state. */
  unstoredMessages: 6,
  /** A session may delete its own ephemeral znode without any permission. */
  deleteAsOwner: 7,
  /** A write may require that the session which owns its caller's locks still exists. */
  lockSession: 8,
  /** A request ID is retained for a minimum time under any load, and large responses are stored apart from their IDs. */
  minimumRetention: 8,
  /** A put with an ACL fails if the existing znode has another ACL. */
  putChecksAcl: 8,
  /** A write to the access policy fails if it adds a rule or a role member that cannot work. */
  effectiveRules: 8,
  /** Every session of the ZooKeeper port is marked as such, and an imported session stays marked as closing if it is attached. */
  sessionMarkers: 8,
  /** A multi may carry a limit on the stored responses, which its replica has derived from its memory limit. */
  responseLimit: 8,
  /** The access policy may list revoked certificates. */
  revokedCertificates: 8,
  /** A setQuota may keep some of the quota's limits. */
  keptQuotaLimits: 9,
  /** A recipe's znodes inherit their ACL, and its containers become persistent if they are written to. */
  recipeZnodes: 9,
  /** A subtree deletion fails if it would delete a lock node of another session, unless it breaks locks. */
  protectedLocks: 9,
} as const;

/** The feature level that each operation requires, or 0, indexed by field number. */
export const OPERATION_LEVELS = byOperationField(({ featureLevel }) => featureLevel, 0);

/** The lowest feature level at which this version serves. It applies the entries of lower levels only to replay stored data. */
export const FEATURE_LEVEL_MIN = 8;

/** The highest feature level that this version supports. Levels 0 and 1 both mean the first release. */
export const FEATURE_LEVEL_NEWEST = 9;
