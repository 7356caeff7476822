import type { AccessPolicy, AccessUser } from '@grove/access-policy';
import type { EntryView, Origin } from '@grove/wire';

/**
 * The types of the replicated state machine, `Tree`. It is deterministic and synchronous, and does no I/O: the same entries in the same
 * order produce the same state, responses and state checksum (digest) on every replica.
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
   * False if the caller's credential is revoked, or if the caller is anonymous and the policy rejects anonymous callers. Such a caller has
   * no permissions.
   */
  readonly isAdmitted: boolean;
  /** The kind of credential that the access policy has revoked, of the caller or of its session's opener. Null if there is none. */
  readonly revoked: 'login' | 'certificate' | null;
  /** Token expiry in milliseconds since the Unix epoch, or Infinity if there is no token. */
  readonly expiresAtMs: number;
}

/** How much of a znode the access policy reveals to a caller: nothing, only its name, everything except some children, or everything. */
export const Visibility = { none: 0, name: 1, someChildren: 2, full: 3 } as const;

export interface PolicyView {
  /** The key markers of the revoked certificates. */
  readonly revokedKeys: ReadonlySet<string>;
  /** zxid of the last policy change. */
  readonly zxid: number;
  readonly users: ReadonlyMap<string, AccessUser>;
  readonly document: AccessPolicy;
  /** Returns the roots of the subtrees in which all callers of an audience have at least one of the `permissions`. */
  openPaths(audience: 'anonymous' | 'authenticated', permissions: number): string[];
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
  readonly storedResponseCount: number;
  readonly storedResponseBytes: number;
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
   * ACL IDs of the znode and its parent at the time of the change, for `Tree.mayRead`. `acl` authorizes the watch event for the znode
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
  /** The other parts of `liveBytes` that are not znodes: sessions, their unacknowledged responses, and request IDs with theirs. */
  readonly sessionBytes: number;
  readonly responseBytes: number;
  readonly requestIdBytes: number;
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
  /** Limit on the stored responses of all sessions. Defaults to ALL_STORED_RESPONSE_BYTES_MAX. */
  readonly maxStoredResponseBytes?: number;
  readonly historyMaxBytes: number;
  /** Size of the cache of changed values, which may differ between replicas. If absent or 0, no values are kept. */
  readonly valueHistoryMaxBytes?: number;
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
