import type { AccessUser, EntryView, ImportPhase, ImportedSession, ImportedZnode, Origin } from '@grove/wire';

/**
 * The interface of the replicated state machine. It is deterministic and synchronous, and does no I/O: the same entries in the same order
 * produce the same state, responses and state checksum (digest) on every replica.
 */

export type { EntryView, Origin };

/**
 * The result of checking a log entry's number. The number is assigned by the entry's origin, which is the replica that received the entry
 * from a client.
 * - `applied`: the entry was the next one expected.
 * - `duplicate`: the entry was already applied.
 * - `gap`: earlier entries are missing. The origin must resend everything after the last applied entry.
 * - `stale`: the entry is from an earlier epoch (process lifetime) of the origin.
 */
export type Disposition = 'applied' | 'duplicate' | 'gap' | 'stale';

/** The result of `apply`. Instances are reused. */
export interface Outcome {
  disposition: Disposition;
  /** ErrorCode of the response, or 0 for success. */
  code: number;
  /**
   * The response, encoded as grove.v1.Answer without its `id`. Empty if the entry was not applied, or if it is a duplicate whose response
   * the client has already acknowledged. The view is valid until the next `apply` or `read`.
   */
  answer: Uint8Array;
  /**
   * True if the entry's sequence number or request ID shows that it is a duplicate. A duplicate is not executed again, and its stored
   * response is returned.
   */
  repeated: boolean;
}

/** The caller of a read. The read is authorized with both the session's identities and those in `identities`. */
export interface ReadCaller {
  /** The caller's session ID, or 0 if the caller has no session. */
  readonly sessionId: number;
  /** The `scheme:id` identities of the connection and the call. */
  readonly identities: readonly string[];
  /** Maximum size of a list of names or paths, and of a multiRead response. Defaults to LIST_BYTES_MAX. */
  readonly listBytesMax?: number;
}

/** A caller, resolved against the access policy. */
export interface Principal {
  /** All `scheme:id` identities used for authorization, including groups and roles. */
  readonly identities: readonly string[];
  /** The identities that name the caller itself, as opposed to its groups, roles or IP address. */
  readonly names: readonly string[];
  /** The caller's IP address, or empty if unknown. */
  readonly address: string;
  readonly isSuperuser: boolean;
  /**
   * False if the caller's user has been removed, or if the caller is anonymous and the policy rejects anonymous callers. Such a caller has
   * no permissions.
   */
  readonly isAdmitted: boolean;
  /** True if the caller logged in as a user that has since been removed. */
  readonly isRevoked: boolean;
  /**
   * True if the session was opened with a unary call by a user who has since been removed. This flag is checked before an entry is appended
   * to the log, never when the entry is applied.
   */
  readonly isOpenerRemoved: boolean;
  /** Token expiry in milliseconds since the Unix epoch, or Infinity if there is no token. */
  readonly expiresAtMs: number;
}

/** How much of a znode the access policy reveals to a caller: nothing, only its name, everything except some children, or everything. */
export const Visibility = { none: 0, name: 1, someChildren: 2, full: 3 } as const;

export interface PolicyView {
  /** zxid of the last policy change. */
  readonly zxid: number;
  readonly users: ReadonlyMap<string, AccessUser>;
  /** Returns true if the policy lets anonymous callers create znodes under the root. */
  allowsAnonymousWrites(): boolean;
}

/** Evaluates callers against the current access policy. */
export interface CallersApi {
  readonly policy: PolicyView | null;
  principalOf(caller: ReadCaller): Principal;
  /** Returns how much of the znode at `path` the caller may see, as a `Visibility` value. */
  visibilityOf(path: string, caller: ReadCaller): number;
}

/** A write or a denied request, for the audit log. Instances are reused. */
export interface AuditedOperation {
  principal: Principal;
  sessionId: number;
  zxid: number;
  /** The entry's timestamp, or 0 for an operation without a log entry. */
  timeMs: number;
  operation: string;
  code: number;
  /** The path is buffer[pathStart, pathEnd) as the caller sent it, so it may contain arbitrary bytes. */
  buffer: Uint8Array;
  pathStart: number;
  pathEnd: number;
}

export interface Auditor {
  record(operation: Readonly<AuditedOperation>): void;
}

/** An expired container or TTL znode, with its zxids at the time it was listed. */
export interface ReapableZnode {
  readonly path: string;
  readonly czxid: number;
  readonly mzxid: number;
}

/** A quota limit that is exceeded. */
export interface QuotaOverrun {
  readonly path: string;
  /**
   * True for a hard limit, false for a soft limit. A hard limit can be exceeded if it was set below the current usage, or by writes in
   * warn-only mode.
   */
  readonly isHard: boolean;
  readonly of: 'count' | 'bytes';
  readonly used: number;
  readonly limit: number;
}

/** A read-only view of a session. */
export interface SessionView {
  readonly id: number;
  /** The signed 64-bit ID that an imported session had in ZooKeeper, or null for any other session. */
  readonly zookeeperId: bigint | null;
  readonly timeoutMs: number;
  readonly generation: number;
  /** The session's authenticated `scheme:id` identities. */
  readonly identities: readonly string[];
  readonly lastSequence: number;
  /** Number of ephemeral znodes that the session owns. */
  readonly ephemeralCount: number;
  /** Number of responses that are stored until the client acknowledges them. Admission control limits the stored responses. */
  readonly storedAnswerCount: number;
  readonly storedAnswerBytes: number;
}

/** The state of an import from ZooKeeper. */
export interface ImportsApi {
  readonly phase: ImportPhase;
  /** The zxid at which the import finished, or 0. Every imported zxid is lower. */
  readonly finishedZxid: number;
  /** ZooKeeper's last zxid at the finish, or after a handover the zxid of the snapshot that it got. It is 0 below feature level 5. */
  readonly lastSourceZxid: number;
  /** Returns the reason why this cluster accepts no further batch of any run, or null. */
  whyClosed(): string | null;
  sessionOf(zookeeperId: bigint): SessionView | undefined;
  /** Returns the imported sessions that have not ended. */
  sessions(): ImportedSession[];
  /**
   * Returns a znode's stored fields, or null if it does not exist or is Grove's own (/zookeeper/config and the access policy). The data is a
   * view that is valid until the next change to the tree.
   */
  znode(path: string): ImportedZnode | null;
  /** Yields every znode that `znode` returns, parents first. The tree must not change meanwhile. */
  znodes(): Iterable<ImportedZnode>;
}

/** The ephemeral znodes of one session. */
export interface OwnedEphemerals {
  readonly count: number;
  /** Paths of the oldest matching ephemeral znodes, in creation order. The list may have fewer than `count` entries. */
  readonly paths: readonly string[];
}

/** A session change caused by `apply`, reported to the layer that manages connections. */
export type SessionChange =
  | { readonly type: 'opened'; readonly sessionId: number; readonly timeoutMs: number }
  | { readonly type: 'attached'; readonly sessionId: number; readonly generation: number }
  | { readonly type: 'authenticated'; readonly sessionId: number }
  | { readonly type: 'ended'; readonly sessionId: number; readonly expired: boolean };

/**
 * Kinds of change records. There is no kind for a change to a znode's child list, because that change is implied by the child's creation or
 * deletion.
 */
export type ChangeKind = 'created' | 'deleted' | 'dataChanged' | 'aclChanged' | 'sequenceAdvanced';

/** One change to the tree. Changes are totally ordered by (zxid, ordinal). */
export interface ChangeRecord {
  readonly zxid: number;
  readonly ordinal: number;
  readonly kind: ChangeKind;
  readonly path: string;
  /**
   * ACL IDs of the znode and its parent at the time of the change, for `TreeApi.mayRead`. `acl` authorizes the watch event for the znode
   * itself, and `parentAcl` authorizes the event that reports the change to the parent's children. The IDs are valid while the history
   * retains the record.
   */
  readonly acl: number;
  readonly parentAcl: number;
}

/**
 * A znode's Stat and data after a change, and its data before the change. The encoded Stat and the data are null for a deletion, and the
 * previous data is null for a creation.
 */
export interface ChangeValues {
  readonly stat: Uint8Array | null;
  readonly data: Uint8Array | null;
  /** True for null data, in which case `data` is empty. */
  readonly noData: boolean;
  readonly previousData: Uint8Array | null;
  readonly noPreviousData: boolean;
}

/** A copy of a znode's current value. */
export interface ZnodeValue {
  /** zxid of the last data change. */
  readonly mzxid: number;
  /** The encoded Stat. */
  readonly stat: Uint8Array;
  readonly data: Uint8Array;
  /** True for null data, in which case `data` is empty. */
  readonly noData: boolean;
}

export const EventType = { created: 1, deleted: 2, dataChanged: 3, childrenChanged: 4 } as const;
export type EventTypeNumber = (typeof EventType)[keyof typeof EventType];

export type WatchKind = 'data' | 'exists' | 'child' | 'persistent' | 'persistentRecursive';

/**
 * Memory used by the state. The values are computed from counters instead of the resident set size, which does not shrink when the state
 * shrinks.
 */
export interface TreeMemory {
  /** Bytes in use by the current state, excluding fragmented free space. */
  readonly liveBytes: number;
  /**
   * `liveBytes` plus the fragmented space left by deletions. Only values of a length similar to the deleted values can reuse that space.
   */
  readonly heldBytes: number;
  /** Number of additional values above 128 KiB that can be stored, regardless of available memory. */
  readonly largeValuesLeft: number;
  /** Sizes of the change history and the value cache. Both are included in `liveBytes` and `heldBytes`. */
  readonly historyBytes: number;
  readonly valueBytes: number;
}

/** Target sizes for the caches, in bytes. */
export interface CacheLimits {
  /** Target size of the change history. Infinity disables shrinking. */
  readonly historyBytes: number;
  /** Maximum total size, in bytes, of the ACLs that only the change history still references. */
  readonly historyAclBytes: number;
  readonly valueBytes: number;
}

export interface TreeOptions {
  /**
   * Maximum size of a znode's data, in bytes. This limit and `maxMultiParts` must each be the same on all replicas, so operators cannot set
   * them. The limits that operators can set are checked before an entry is appended to the log.
   */
  readonly maxDataBytes: number;
  readonly maxMultiParts: number;
  /** Limit on the stored responses of all sessions. Defaults to ALL_STORED_ANSWER_BYTES_MAX. */
  readonly maxStoredAnswerBytes?: number;
  readonly historyMaxBytes: number;
  /** Size of the cache of changed values, which may differ between replicas. If absent or 0, no values are kept. */
  readonly valueHistoryMaxBytes?: number;
}

/** The API of the replicated state machine, implemented by `Tree`. */
export interface TreeApi {
  /**
   * Applies one log entry. Never throws on malformed input, which yields MARSHALLINGERROR instead. `zxid` is the entry's log index and must
   * be greater than all earlier zxids.
   */
  apply(zxid: number, timeMs: number, origin: Origin, entry: EntryView, outcome: Outcome): void;
  /** Sets the offset that is added to the times of later log entries to get their timestamps. Ignored below feature level 4. */
  setClockOffset(offsetMs: number): void;
  /** Applies a Raft no-op or the last index of a skipped range, which only advances the zxid. */
  applyNoop(zxid: number): void;
  /** Raises the feature level to `level` if the current level is lower. From level 4 on, a cluster without an ID takes `clusterId`. */
  applyLevel(zxid: number, level: number, clusterId?: string): void;
  /** Applies a cluster configuration by storing it as the data of /zookeeper/config. */
  applyConfig(zxid: number, timeMs: number, text: Uint8Array): void;
  /**
   * Turns the state into the initial state of a new cluster, without sessions or history. Unlike the `apply` methods, this method does not
   * correspond to a log entry. The cluster ID is kept, unless `clusterId` is given and the feature level is at least 4. Sequential
   * names skip `skip` numbers, above the counter in `knownCounters` for a parent that is listed there.
   */
  beginNewCluster(zxid: number, clusterId?: string, skip?: number, knownCounters?: ReadonlyMap<string, number>): void;

  /**
   * Serves a read (exists, getData, getChildren, multiRead, …) from the current state. The input is the `operation` oneof of a Request,
   * including its tag. The output is a grove.v1.Answer without its `id`, valid until the next call. Without a caller, the read is
   * authorized as `world:anyone`.
   */
  read(buffer: Uint8Array, operationStart: number, operationEnd: number, out: ReadOutcome, caller?: ReadCaller): void;

  /** Returns true if an ACL from a change record grants READ to the caller. Checking the open ACL (ID 0) takes only one comparison. */
  mayRead(acl: number, caller: ReadCaller): boolean;

  readonly callers: CallersApi;
  readonly imports: ImportsApi;
  /** Audit settings, which are not replicated. The auditor receives denied reads, and the writes applied while auditing is enabled. */
  readonly audit: { auditor: Auditor | null; isEnabled: boolean };

  /** Returns the quota limits that are currently exceeded, for metrics and warnings. Iterates over all quotas. */
  quotaOverruns(): readonly QuotaOverrun[];

  /** Returns a znode's zxids and ACL ID for restoring watches, or null if it does not exist. */
  lookup(path: string): { readonly czxid: number; readonly mzxid: number; readonly pzxid: number; readonly acl: number } | null;
  /** Returns a znode's current value, or null if it does not exist. */
  currentValue(path: string): ZnodeValue | null;
  /** Estimates memory usage. The call takes time proportional to the total size of paths and data, so avoid it on the hot path. */
  memory(): TreeMemory;
  /**
   * Drops the oldest cache entries to meet `limits`. Call it periodically. Changes made since the previous call are never dropped from the
   * history.
   */
  shrinkCaches(limits: CacheLimits): void;
  readonly requestIds: RequestIdView;
  /**
   * Sets `outcome` to the result that applying the entry would have, if the entry's request ID is retained. Returns false otherwise. Does
   * not change the state.
   */
  findRetry(entry: EntryView, outcome: Outcome): boolean;
  /** The zxid of the last purge entry, or 0 if there was none. */
  readonly purgeZxid: number;
  /** The lowest number in a new sequential name. It is 0 unless the cluster was recovered at feature level 5 or above. */
  readonly sequenceFloor: number;
  /** Returns the next sequence number of each parent, by path, unless that is the floor. It scans all znodes. */
  sequenceCounters(): Map<string, number>;
  /** Drops the change history and the cached values up to the last purge. Snapshots omit those changes even before this call. */
  dropPurgedChanges(): void;
  /** Does a bounded amount of memory defragmentation. Returns true if more remains to be done. */
  compact(): boolean;
  /**
   * Verifies the next part of the state in memory, with about as much work as hashing `bytes` bytes. Returns true if that completes a pass
   * over the whole state. Throws if the state is corrupted.
   */
  verify(bytes: number): boolean;
  /** Returns the data size of a znode in bytes, or 0 if it does not exist. */
  dataLength(path: string): number;
  /** Returns true if the path is valid by ZooKeeper's rules. */
  isValidPath(path: string): boolean;

  readonly appliedZxid: number;
  readonly znodeCount: number;
  readonly sessionCount: number;
  /** Timestamp of the last applied entry, in milliseconds since the Unix epoch: the time recorded in the log plus `clockOffsetMs`. */
  readonly lastTimeMs: number;
  /** Offset in milliseconds that is added to the time passed to `apply` to get a timestamp. It is 0 until the clock is first corrected. */
  readonly clockOffsetMs: number;
  /** The cluster's current feature level, which every member supports. The value is 0 until the level is first raised. */
  readonly featureLevel: number;
  /** The cluster ID that clients see, a UUID. Empty below feature level 4. */
  readonly clusterId: string;
  /** Returns the checksum (digest) of the replicated state at `appliedZxid`, as 16 hexadecimal digits. */
  digest(): string;
  /** Returns the last 64 state checksums, oldest first. A checksum is recorded at each applied zxid that is divisible by 1,024. */
  checkpoints(): readonly { readonly zxid: number; readonly digest: string }[];

  session(id: number): SessionView | undefined;
  /** Returns true if the session exists and has this secret hash. */
  sessionSecretMatches(id: number, secretHash: Uint8Array): boolean;
  forEachSession(visit: (session: SessionView) => void): void;
  /**
   * Returns the session's ephemeral znodes at or under the path `below` (empty for all), listing at most `max` paths. Filtering by path
   * scans all of the session's ephemeral znodes; without a filter, only the returned znodes are visited.
   */
  ephemeralsOf(sessionId: number, below: string, max: number): OwnedEphemerals;
  /** Returns and clears the session changes since the last call. If there are none, returns a shared empty array. */
  takeSessionChanges(): readonly SessionChange[];

  /**
   * Returns the number of the last applied entry that `replica` originated in the given epoch (process lifetime), or 0 if there is none.
   */
  lastOriginNumber(replica: number, epoch: number): number;
  /** Returns the epoch (process lifetime) of the last applied entry that `replica` originated, or 0 if there is none. */
  lastOriginEpoch(replica: number): number;

  /**
   * Returns up to `max` container and TTL znodes that have expired at `nowMs`. `nowMs` must not be ahead of the clock that timestamps
   * entries, because expiry is checked again when the entry that deletes the znodes is applied.
   *
   * Each call scans a bounded number of znodes, and the next call resumes from there. `reapPassPending` is false once the scan is complete.
   * Only a znode without children can expire. A TTL znode expires once it has been unmodified for its TTL. An empty container expires
   * immediately if it has ever had a child, and otherwise after a grace period.
   */
  reapable(nowMs: number, max: number): readonly ReapableZnode[];
  readonly reapPassPending: boolean;

  readonly history: HistoryApi;
  /** Starts caching the Stat and data of each change. The cache size is limited to the smaller of `valueHistoryMaxBytes` and `maxBytes`. */
  keepValues(maxBytes?: number): void;
  /** Stops caching the values of changes and discards the cache. */
  dropValues(): void;
  /** Returns the values of the change at a history position, or null if they are not cached. Valid until the next `apply`. */
  valuesAt(position: number): ChangeValues | null;

  /** Starts a point-in-time snapshot of the current state. Only one may be in progress at a time. */
  beginSnapshot(): SnapshotCursor;
}

export interface ReadOutcome {
  code: number;
  answer: Uint8Array;
  /**
   * Approximate number of znodes that the read examined. This measures the part of the read's cost that the response size does not reflect.
   */
  rows: number;
  /** The watch to set, or null. An `exists` watch is set even if the result is NONODE. */
  watch: { kind: 'data' | 'exists' | 'child'; path: string } | null;
}

/** A size-limited list of change records, oldest first. */
export interface HistoryApi {
  /** All changes from this zxid on are retained. */
  readonly firstZxid: number;
  /** Size of the retained records in bytes, as counted against the history's size limit. */
  readonly heldBytes: number;
  /**
   * Position of the oldest retained record. The retained records are at positions [oldestPosition, nextPosition), and `nextPosition` is
   * also the number of changes ever recorded.
   */
  readonly oldestPosition: number;
  readonly nextPosition: number;
  /** Returns the record at a position. This allocates strings, so call it only if there are watchers. */
  at(position: number): ChangeRecord;
  /** Returns the first position whose (zxid, ordinal) is greater than the given pair. */
  positionAfter(zxid: number, ordinal: number): number;
  /** Sets the reader of all later records, or removes it. A record is passed to the reader by `drain`, or else before it is dropped. */
  setReader(reader: ChangeReader | null): void;
  /** Passes the records that the reader has not received yet. */
  drain(): void;
}

/** Change records by column. The path of record `i` is `paths[pathEnds[i - 1], pathEnds[i])`; the first path starts at 0. */
export interface ChangeColumns {
  readonly zxids: Float64Array;
  readonly ordinals: Int32Array;
  readonly kinds: Uint8Array;
  readonly parts: Int32Array;
  readonly aclRefs: Int32Array;
  readonly parentAclRefs: Int32Array;
  readonly pathEnds: Int32Array;
  readonly paths: Uint8Array;
}

/** Receives every change record once, in order. Its methods may be called while an entry is being applied, so they must not use the tree. */
export interface ChangeReader {
  /** Receives the records [start, end). `aclOf` returns a copy of an encoded ACL. The columns and ACL IDs are valid only during the call. */
  read(columns: ChangeColumns, start: number, end: number, aclOf: (id: number) => Uint8Array): void;
  /** Called at once if the record at `position` gives new data to a znode under /zookeeper, where the tree writes data of its own. */
  onSystemData(position: number, path: string): void;
  /** Called if the state changes in a way that no record describes, as in an import. */
  onCleared(): void;
}

/**
 * A snapshot in progress. The state may keep changing, because each item that the snapshot has not yet written is copied before it changes.
 */
export interface SnapshotCursor {
  readonly zxid: number;
  readonly digest: string;
  /**
   * Returns the next chunk as a new buffer of about `maxBytes`, or null at the end. The work per call is bounded. Throws if the state is
   * corrupted.
   */
  next(maxBytes: number): Uint8Array | null;
  /** Current size of the copy-on-write buffers. */
  readonly preservedBytes: number;
  /** Aborts the snapshot. */
  release(): void;
}

/**
 * Options of a persistent watch. `types` selects the event types to report, as a mask of `1 << EventType` bits. A mask of 0 selects all
 * types.
 */
export interface WatchOptions {
  readonly types: number;
  readonly withData: boolean;
  readonly withPreviousData: boolean;
}

/** Bit flags that select which data a watcher's events include. */
export const RequestedValues = { data: 1, previousData: 2 } as const;

/** The watches of the clients connected to this replica. They are not replicated. `W` identifies a watcher. */
export interface WatchTableApi<W> {
  readonly size: number;
  /** Heap memory used by all watches. */
  readonly bytes: number;
  /** Returns how much `bytes` would grow if the watcher added a watch on this path. */
  bytesToAdd(path: string, watcher: W): number;
  /** Adds a watch. Adding a persistent watch again merges the old and new options. */
  add(kind: WatchKind, path: string, watcher: W, options?: WatchOptions): void;
  /** Removes the watcher's watches of the given kinds (all kinds by default) from the path. Returns false if there was no such watch. */
  remove(path: string, watcher: W, kinds?: readonly WatchKind[]): boolean;
  removeWatcher(watcher: W): void;
  has(kind: WatchKind, path: string, watcher: W): boolean;
  /** Returns the number of watches that a watcher has. */
  countOf(watcher: W): number;
  /**
   * Visits each (path, watcher) pair until `visit` returns false. `ofZnode` is false if the watcher watches only the znode's children, not
   * the znode itself.
   */
  forEach(visit: (path: string, watcher: W, ofZnode: boolean) => boolean): void;
  /** The number of watches, counted in the same way as a ZooKeeper server counts them. */
  readonly sizeInZooKeeper: number;
  /** Number of watchers with at least one watch. */
  readonly watchers: number;
  /**
   * Emits the events for one change and removes the one-shot watches that fired. A watcher with both data and child watches gets a single
   * NodeDeleted. `requestedValues` combines the `RequestedValues` bits of all watches that fired.
   *
   * `shouldYield` is called after each watcher. If it returns true, delivery pauses and this method returns false. The caller must then
   * finish with `resumeDelivery` before passing another change.
   */
  onChange(
    change: ChangeRecord,
    emit: (watcher: W, type: EventTypeNumber, path: string, requestedValues: number) => void,
    shouldYield?: () => boolean,
  ): boolean;
  resumeDelivery(
    emit: (watcher: W, type: EventTypeNumber, path: string, requestedValues: number) => void,
    shouldYield?: () => boolean,
  ): boolean;
  /** Discards the undelivered events of the current change. */
  cancelDelivery(): void;
}

/** The retained request IDs. IDs are evicted in the order in which they were recorded. */
export interface RequestIdView {
  /** No ID that was recorded after this zxid has been evicted. */
  readonly forgottenZxid: number;
  /**
   * True from the first eviction at feature level 5. The tree then refuses a write whose ID may have been evicted. Until then,
   * `forgottenZxid` is a local upper bound, and the leader must keep such writes out of the log.
   */
  readonly isForgottenZxidReplicated: boolean;
  /** Returns the zxid at which an ID was recorded, or null if the ID is not retained. */
  zxidOf(id: Uint8Array): number | null;
  /**
   * Returns true if an ID recorded at or after `fromZxid` may be evicted once `addedRecords` more IDs are recorded and log time reaches
   * `timeMs`. Assumes that the added responses take less than half of the size limit.
   */
  mayForget(fromZxid: number, addedRecords: number, timeMs: number): boolean;
}
