import type { ClusterConfig, ReplicaId } from '@grove/raft';
import type { ItemOrder, PolicyView } from '@grove/tree';
import type {
  ErrorCause,
  ClusterIdentity,
  ImportBatch,
  ImportPhase,
  Lineage,
  Membership,
  MembershipChange,
  Operation,
  QuotaUse,
  ResultOf,
  SessionsPage,
  ListSessionsRequest,
  Stat,
  Traffic,
  UnaryKind,
} from '@grove/wire';
import type { Inspection } from './administration/inspection';
import type { AccessRule } from '@grove/access-policy';
import type { Tenant } from './administration/tenant';
import type { BackupFeedApi } from './backup-feed-api';
import type { DataDirProgress, PeerEvents, QueryView, Refusal } from './ports';

/** A verified client certificate. */
export interface ClientCertificate {
  readonly fingerprint: string;
  /** Its SPIFFE ID, or else its subject, as `scheme:id`. */
  readonly identity: string;
  /** When it expires, in milliseconds since the Unix epoch. */
  readonly endMs: number;
  readonly lifetimeMs: number;
}

/** The client at the other end of a connection, as authenticated by the transport. */
export interface Caller {
  /** Identities as `scheme:id`: always `ip:…`, plus `x509:…`, `spiffe:…` and `key:…` for a verified client certificate. */
  readonly identities: readonly string[];
  readonly certificate?: ClientCertificate;
  /** Set if the client has presented a certificate that is not valid: the message with the reason and the remedy. */
  readonly certificateRejection?: string;
  /** The client's host:port, for display. */
  readonly address?: string;
  /** The name that the client chose for itself. It is for display only: never base a decision on it. */
  readonly name?: string;
  /** The client's protocol, if it is not Grove's own. */
  readonly protocol?: 'zookeeper';
  /** The unverified credential from the call's `authorization` header. */
  readonly authorization?: Credential;
  /**
   * The identities returned by `EngineApi.authenticate`, for calls that the replica makes on a client's behalf. If set, the credentials are
   * not checked again. The call still fails if one of them has expired or was revoked.
   */
  readonly authenticated?: readonly string[];
  /** The unvalidated value of the call's `grove-cluster-id` header. The front end checks it before the call reaches the engine. */
  readonly expectedClusterId?: string;
  /** Set for a call with a single request, so that a replica that has stalled can drop its writes. */
  readonly presence?: Presence;
}

/** Shows whether the client of one call may have given it up. The front end updates it. */
export interface Presence {
  /** When the front end began to read the call, on the engine's clock. */
  readonly sinceMs: number;
  /**
   * True once the call was cancelled, has passed its deadline, or its client has closed its side of the connection. In the last case, the
   * client may still wait for the response.
   */
  hasLeft: boolean;
}

/** A credential as sent by a client: `user:password` for the `digest` and `password` schemes, or a token for `bearer`. */
export interface Credential {
  readonly scheme: string;
  readonly credential: Uint8Array;
}

/** Per-stream options for front ends of other protocols, such as ZooKeeper's. The defaults are those for Grove's own clients. */
export interface StreamOptions {
  /** If true, writes that exceed a hard quota cause a warning instead of failing. */
  readonly quotaWarnsOnly?: boolean;
  /**
   * If true, the front end applies backpressure with `EngineApi.hasCapacityFor`, so its writes are not rejected when the pending queue is
   * full.
   */
  readonly waitsForCapacity?: boolean;
  /** Maximum size of a list in a response, in bytes. Defaults to the size that fits in a gRPC message. */
  readonly listBytesMax?: number;
  /** If true, any text is accepted as a `digest` credential, as in ZooKeeper. Otherwise the credential must be `user:password`. */
  readonly takesAnyDigest?: boolean;
  /**
   * If set, `attach` resumes the imported session that has this ZooKeeper ID, and ignores the ID and secret in the frame. The front end must
   * have checked ZooKeeper's password.
   */
  readonly zookeeperId?: bigint;
  /** Verifies a `sasl` response to the front end's challenge. Returns the authenticated user name, or null. */
  readonly checkSasl?: (response: Uint8Array, secretOf: (user: string) => string | undefined) => string | null;
  /** Verifies the stream's `kerberos` credentials. Without it, the scheme is refused. */
  readonly kerberos?: KerberosExchange;
}

/** A front end's Kerberos handshake with one client. Each of the client's tokens reaches the engine as a `kerberos` credential. */
export interface KerberosExchange {
  /** Verifies one token. May call `done` synchronously. The engine waits for `done` before it passes the next token. */
  step(token: Uint8Array, done: (step: KerberosStep) => void): void;
}

export type KerberosStep =
  | { readonly type: 'continue' }
  /** `name` is the principal after mapping. */
  | { readonly type: 'authenticated'; readonly name: string; readonly isSuperuser: boolean }
  /** After `unavailable`, the client may succeed by trying again. */
  | { readonly type: 'refused' | 'unavailable'; readonly reason: string };

/** The engine's output to one client. */
export interface ClientSink {
  /** Sends one encoded SessionResponse. The sink takes ownership of the bytes. */
  send(frame: Uint8Array): void;
  /**
   * Returns the client's backlog: the number of bytes passed to `send` that are still buffered in this process. The engine disconnects a
   * client whose backlog exceeds the limit.
   */
  backlogBytes(): number;
  /** Returns the total backlog of all clients of this replica, if known. */
  backlogOfAllBytes?(): number;
  /** Ends the stream. No more frames are sent. */
  end(): void;
}

/** One client's session stream. */
export interface SessionStream {
  /**
   * Processes one encoded SessionRequest. The engine may retain views of the frame. If this method is called from within `ClientSink.send`,
   * the frame is queued behind the frame that is being processed.
   */
  receive(frame: Uint8Array): void;
  /** Signals that the backlog has drained, so paused reads can resume. */
  drained?(): void;
  /**
   * If the client has only one request outstanding, sends its response or forwards its write now instead of at the end of the event loop
   * iteration. May be called after `receive` if the sink can send immediately.
   */
  respondIfAlone?(): void;
  /**
   * Returns true if the leader has not confirmed the session within `ageMs`. In that case, `onConfirmed` is called once, after the next
   * confirmation or when the session ends. It is not called if the stream is already ending. The leader is asked at once, unless
   * `isUrgent` is false.
   */
  awaitsConfirmation?(ageMs: number, onConfirmed: () => void, isUrgent?: boolean): boolean;
  /** Signals that the connection has closed. */
  disconnected(): void;
}

/** A sink must call `drained` whenever a client's backlog falls below this many bytes. */
export const clientDrainedBytes = 512 * 1024;

/** A unary call: one operation with its options. */
export interface UnaryCall {
  /** The encoded oneof field of grove.v1.Request, including its tag but without CallOptions. */
  readonly operation: Uint8Array;
  readonly sessionId: number;
  readonly sessionSecret: Uint8Array;
  readonly linearizable: boolean;
  readonly minZxid: number;
  /** Allows a stale read from a replica that has no leader or has not caught up since it started. */
  readonly allowReadOnly?: boolean;
  /** A 16-byte ID that makes a write idempotent. May be empty or absent. Any other length fails with BADARGUMENTS. */
  readonly requestId?: Uint8Array;
  /** A zxid that the caller knew before the first attempt with this request ID. Absent or 0 if the caller sent none. */
  readonly zxidBeforeFirstAttempt?: number;
  /** A write takes effect only while this session exists. Absent or 0 for no condition. */
  readonly lockSessionId?: number;
  /** True if the call neither waits for nor uses its identity's share of the replica. It must never be set from a request. */
  readonly isExempt?: boolean;
  /** True if the call is accepted even from an anonymous caller. Permissions still apply. It must never be set from a request. */
  readonly isOwn?: boolean;
  /** True for a write that draining a queue needs, which no quota or resource pressure refuses. It must never be set from a request. */
  readonly isForTake?: boolean;
  /** True for a write that is admitted like that of a lock node when data is refused. It must never be set from a request. */
  readonly isCoordination?: boolean;
  /** The client that made the call. Absent for calls from within this process. */
  readonly caller?: Caller;
  readonly credentials?: readonly Credential[];
}

/** Options of a membership call. */
export interface MembershipCall extends SessionCredentials {
  /** True if listing the members must be a linearizable read. */
  readonly linearizable: boolean;
  readonly minZxid: number;
  readonly allowReadOnly?: boolean;
  /** The condition of the writes that a restore makes; see `UnaryCall`. */
  readonly lockSessionId?: number;
  /** The client that made the call. Absent for calls from within this process. */
  readonly caller?: Caller;
  readonly credentials?: readonly Credential[];
  /** True if the replica itself makes the call. Such a call skips authorization, so this flag must never be set from a request. */
  readonly isOwn?: boolean;
  /** True if the caller has a live stream for the session. The secret is then not checked, so this flag must never be set from a request. */
  readonly isAttached?: boolean;
}

/** An encoded grove.v1.Answer message without its request ID field. */
export type ResponseBytes = Uint8Array;

export interface SessionCredentials {
  readonly sessionId: number;
  readonly sessionSecret: Uint8Array;
}

export type SessionResult<T> =
  | { readonly ok: true; readonly value: T }
  /** `retryAfterMs` is set if the code is THROTTLEDOP or if this replica is not serving yet. */
  | { readonly ok: false; readonly code: number; readonly message: string; readonly retryAfterMs?: number };

export interface WatchCall {
  readonly path: string;
  readonly recursive: boolean;
  /** Cursor from which the stream resumes. If empty, the stream starts at the current state. */
  readonly startCursor: Uint8Array;
  /** The EventType numbers of the events to deliver, or empty for all types. */
  readonly types: readonly number[];
  readonly minZxid: number;
  readonly withData?: boolean;
  readonly withPreviousData?: boolean;
  /** Maximum interval between responses, even without events. 0 or absent selects the default. */
  readonly bookmarkIntervalMs?: number;
  /** Sends the current znodes before their changes, down to `maxDepth` levels below the path (0 or absent for all). */
  readonly initialState?: boolean;
  readonly maxDepth?: number;
  /** Starts the stream only after a linearizable read barrier. */
  readonly linearizable?: boolean;
  /** Allows the stream on a replica that has no leader or has not caught up since it started. */
  readonly allowReadOnly?: boolean;
  /** A session whose identities are also used for authorization. 0 or absent means no session. */
  readonly sessionId?: number;
  readonly sessionSecret?: Uint8Array;
  readonly caller?: Caller;
  readonly credentials?: readonly Credential[];
  /** The client to which the stream's memory is charged if `caller` is anonymous or the superuser, because several clients share it. */
  readonly opener?: Caller | undefined;
  /** True if the stream reports every znode, whatever its permissions. It must never be set from a request. */
  readonly isOwn?: boolean;
}

/** The output of a Watch stream. */
export interface WatchSink {
  /** Sends an encoded WatchResponse. */
  send(response: Uint8Array): void;
  backlogBytes(): number;
  /**
   * Ends the stream. Code 0 means that the stream was cancelled because the server is shutting down. `retryAfterMs` suggests when to retry
   * on this replica.
   */
  end(code: number, message: string, retryAfterMs?: number): void;
}

/** The output of a server-streaming call. */
export interface PartSink {
  /** Sends an encoded message. */
  send(part: Uint8Array): void;
  /** Returns the number of bytes passed to `send` that are still buffered in this process. */
  backlogBytes(): number;
  /** Ends the stream. Code 0 means that all messages were sent. `cause` is needed only if it has no fixed message. */
  end(code: number, message: string, retryAfterMs?: number, cause?: ErrorCause): void;
}

/** An authenticated call of HistoryService. */
export interface HistoryAccess {
  readonly view: QueryView;
  /** The value of `Caller.authenticated` for operations on behalf of this call. */
  readonly authenticated: readonly string[];
  /** Returns why the call must end instead of sending another response that was computed for `view`, or null if it may continue. */
  revocation(): Refusal | null;
  /** Writes an audit record for a query that failed with NOAUTH. */
  auditDenial(operation: string, path: string): void;
  /** Counts a rejected request for the caller's identity. */
  countRejection(): void;
}

export interface EngineStatus {
  readonly replica: ReplicaId;
  readonly role: 'leader' | 'follower' | 'learner' | 'candidate';
  readonly term: number;
  readonly leader: ReplicaId;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly digest: string;
  readonly digestZxid: number;
  readonly historyFirstZxid: number;
  readonly historyBytes: number;
  readonly znodes: number;
  /** Number of exceeded quota limits. */
  readonly quotasExceeded: number;
  /** Free space on the disk that holds the log, or null if unknown. */
  readonly diskFreeBytes: number | null;
  /** True if free space is below the disk reserve. */
  readonly diskLow: boolean;
  /** Accounted memory use and the memory limit, in bytes. A limit of 0 means unlimited. */
  readonly memoryBytes: number;
  readonly memoryMaxBytes: number;
  /** What counts towards the memory limit, as text. Absent until the replica has joined its cluster. */
  readonly memoryUsage?: string;
  /** True if this replica rejected a watch in the last five minutes because `maxWatchBytes` was reached. */
  readonly watchLimitReached?: boolean;
  /**
   * True if the cluster rejects writes that add data because of memory pressure (`refusedForMemory`) or disk pressure (`refusedForDisk`).
   */
  readonly refusedForMemory: boolean;
  readonly refusedForDisk: boolean;
  /** The replicas under resource pressure. Empty if no writes are rejected. */
  readonly shortReplicas: readonly ReplicaId[];
  /** Describes any restriction on service, such as rejected writes, or null if there is none. */
  readonly limitation: string | null;
  /** How long pending log writes have waited for the disk, or 0 if none is pending. */
  readonly diskWaitingMs: number;
  readonly watches: number;
  readonly sessions: number;
  readonly connections: number;
  /** True if the replica has a leader, is caught up and is not being rebuilt. */
  readonly ready: boolean;
  /** Why the replica sends its clients to other replicas. Absent if it does not. */
  readonly evictionCause?: string;
  /**
   * True if this replica's state has diverged from the cluster's. The replica then serves no clients, and exits so that a restart rebuilds
   * its state.
   */
  readonly diverged: boolean;
  /** True if the replica was notified of its removal from the cluster. */
  readonly removed?: boolean;
  /**
   * How far cluster time (the time recorded in the log) is ahead of the voters' clocks. Negative if cluster time is behind. Set only on the
   * leader.
   */
  readonly clusterTimeOffsetMs?: number;
  readonly featureLevel: number;
  /** The cause and the remedies, if this replica waits for its cluster to reach the minimum feature level. */
  readonly levelProblem?: string;
  /** The remedies, while this replica has an empty data directory and waits to bootstrap or join a cluster. */
  readonly bootstrapAdvice?: string;
  /** The cluster ID. Absent if this replica has none yet. */
  readonly clusterId?: string;
  /** The progress of an import from ZooKeeper. Absent if no import has begun. */
  readonly importPhase?: Exclude<ImportPhase, 'none'>;
  /** After a return to ZooKeeper, the zxid of the snapshot that it was given. */
  readonly returnedZxid?: number;
  /** The membership as of `appliedIndex`. Uncommitted changes are excluded because they may be rolled back. */
  readonly config: ClusterConfig;
}

/** The caller of a diagnostic call, identified by its connection, credentials or session. */
export type DiagnosisCaller = Pick<MembershipCall, 'sessionId' | 'sessionSecret' | 'caller' | 'credentials'>;

/** Diagnostics for operators. These methods use only local state, so they work without a leader. */
export interface DiagnosisApi {
  /**
   * Authorizes a diagnostic call. Passes the error to `done`, or null if the call is allowed. `operation` is the call's name in the audit
   * log. A caller that is no superuser may see its own part as a `tenant`, and may terminate `targetSessionId` if it owns that.
   */
  authorize(
    call: DiagnosisCaller,
    operation: string,
    done: (refusal: { readonly code: number; readonly message: string } | null, tenant?: Tenant) => void,
    targetSessionId?: number,
  ): void;
  /** Returns one page of sessions. */
  sessions(query: ListSessionsRequest, tenant?: Tenant): SessionsPage;
  /** Returns the `limit` clients and paths with the most traffic on this replica. A limit of 0 selects the default. */
  traffic(limit: number, tenant?: Tenant): Traffic;
  /** Returns the other members that are reachable and caught up, or an empty list if this replica is not the leader. */
  caughtUpMembers(): readonly ReplicaId[];
  /** Returns all quotas and their usage. */
  quotas(tenant?: Tenant): readonly QuotaUse[];
  /** Returns the rules of the access policy, without password hashes. */
  rules(tenant?: Tenant): readonly AccessRule[];
  /** Returns the long-lived certificates of the clients that are connected, or have made a call recently. */
  clientCertificates(tenant?: Tenant): readonly ClientCertificate[];
  /** Returns a znode's Stat, or null if it does not exist. No permission is checked. Must not be called from a `ClientSink`. */
  stat(path: string): Stat | null;
  /** Like `stat`, for any read. Returns null if the read fails. */
  read<Read extends Operation & { readonly type: UnaryKind }>(operation: Read): ResultOf<Read['type']> | null;
  /** Like `stat`, for the first bytes of a znode's data. They are empty if it does not exist. */
  dataPrefix(path: string, bytes: number): Uint8Array;
  /** Returns the order of a work queue's items, or undefined if it has none. The result is valid until the next entry is applied. */
  itemOrder(path: string): ItemOrder | undefined;
  /** Returns true if resource pressure makes this replica reject writes that add data. */
  isRefusingData(): boolean;
  /** Returns the used share of the memory in which clients can still coordinate under resource pressure. */
  reserveUsedShare(): number;
  /** Returns an estimate of the time that a write would get now. It is not ahead of the leader's clock. */
  clusterTimeMs(): number;
  /** Like `stat`, for the names of the children that were created up to `zxid`. */
  childrenUpTo(path: string, zxid: number): readonly string[];
  /** Returns the paths of a session's ephemeral znodes. */
  ephemeralsOf(sessionId: number): readonly string[];
  /** Returns true if the session exists, and does not use the ZooKeeper port. */
  isNativeSession(sessionId: number): boolean;
  /** Returns the highest watch count of any session on this replica. */
  largestWatchCount(): number;
  /** Returns the access policy, null if there is none, or undefined until the state is loaded. */
  policy(): PolicyView | null | undefined;
  /** Returns the length of the superuser's password, or null until it has logged in at this replica. */
  superuserPasswordBytes(): number | null;
}

/** The API that services/replica and the simulator use. Implemented by `Engine`. */
export interface EngineApi extends PeerEvents {
  readonly backupFeed?: BackupFeedApi;
  /** The random ID of the data directory, or empty until it is opened. */
  readonly incarnation: string;
  /**
   * The data directory's progress counters. Peers use them to detect that the directory was rolled back to an older state. Null until the
   * data directory is opened, and while the log is damaged.
   */
  readonly dataDirProgress: DataDirProgress | null;
  /** The cluster that the data directory belongs to, or null until the replica has joined a cluster. */
  readonly lineage: Lineage | null;
  /** Undefined until the replica belongs to a cluster. */
  readonly clusterIdentity: ClusterIdentity | undefined;
  /** True if the replica has found an existing cluster and is waiting to join it. The replica then does not bootstrap a new cluster. */
  readonly hasFoundCluster: boolean;
  /** The initial members that must still start before this replica bootstraps a new cluster. Empty in every other state. */
  readonly missingInitialMembers: readonly { readonly id: ReplicaId; readonly peerAddress: string }[];
  start(done: (error: Error | null) => void): void;
  /**
   * Permits this replica to bootstrap a new cluster, as soon as all initial members have reported empty data directories. The permission
   * ends with the process. `members` replaces the configured ones, and overrides `joinsOnly`. `expected` are replicas that must be among
   * them. Returns the reason for a refusal, such as a difference between the replicas' settings, or null.
   */
  initialize(
    members?: readonly { readonly id: ReplicaId; readonly peerAddress: string; readonly clientAddress: string }[],
    expected?: readonly ReplicaId[],
  ): string | null;
  openStream(sink: ClientSink, caller?: Caller, options?: StreamOptions): SessionStream;
  /**
   * Returns true if a write of this `OperationField` can be queued for the leader now. Used by front ends that apply backpressure. The
   * result ignores memory and disk pressure, because under such pressure the write should fail with an error rather than wait.
   */
  hasCapacityFor(operationField: number): boolean;
  /** Same as `EngineStatus.ready`. */
  readonly isReady: boolean;
  /**
   * The zxid of the last access policy change, or 0 if there is no policy. If this value changes, data that was read under the old policy
   * must be read again.
   */
  readonly policyZxid: number;
  /** The zxid of the state that this replica's reads see. */
  readonly appliedZxid: number;
  /** The cluster ID, a UUID. Empty until this replica has applied the entry that sets it. */
  readonly clusterId: string;
  /** See `Tree.recipeZnodesZxid`. */
  readonly recipeZnodesZxid: number;
  call(call: UnaryCall, done: (response: ResponseBytes) => void): void;
  /** Reports that another process, which reads the clients' connections, has just resumed after a stall. */
  onFrontEndStalled(): void;
  openSession(
    timeoutMs: number,
    done: (result: SessionResult<{ sessionId: number; sessionSecret: Uint8Array; timeoutMs: number; zxid: number }>) => void,
    caller?: Caller,
    /** The 16-byte session secret. Defaults to a random value. */
    secret?: Uint8Array,
    credentials?: readonly Credential[],
  ): void;
  /** Verifies the credentials of a call, and returns the identities for `Caller.authenticated`. */
  authenticate(
    caller: Caller | undefined,
    credentials: readonly Credential[],
    done: (result: SessionResult<readonly string[]>) => void,
  ): void;
  /**
   * Like `authenticate`, but adds the password login with which the session was opened, and ignores that user's password. Does not refuse
   * an anonymous caller, and does not renew the session. Fails with SESSIONEXPIRED only if the session can never be renewed again.
   */
  authenticateInSession(
    session: SessionCredentials,
    caller: Caller | undefined,
    credentials: readonly Credential[],
    done: (result: SessionResult<readonly string[]>) => void,
  ): void;
  /** Returns the paths of a session's ephemeral znodes under `below`. The caller of this method is responsible for checking permissions. */
  ephemeralsOf(sessionId: number, below: string): readonly string[];
  /** Waits for a new confirmation if the last one is older than `recentShare` of the session's timeout. */
  keepAlive(
    credentials: SessionCredentials,
    done: (result: SessionResult<{ confirmedMsAgo: number; timeoutMs: number; zxid: number }>) => void,
    caller?: Caller,
    recentShare?: number,
  ): void;
  closeSession(credentials: SessionCredentials, done: (result: SessionResult<{ zxid: number }>) => void): void;
  /** Returns the ID of the session that has this secret and was opened shortly before `beforeZxid`, or 0 if this replica finds none. */
  findSession(secret: Uint8Array, beforeZxid: number): number;
  /**
   * Closes a session without requiring its secret. The caller of this method is responsible for checking permissions. `waitMs` is 0 if the
   * session has ended. Otherwise it is the timeout within which the session will expire, and the call can be repeated to poll for that.
   */
  terminateSession(sessionId: number, force: boolean, done: (result: SessionResult<{ waitMs: number }>) => void): void;
  openWatch(call: WatchCall, sink: WatchSink): { cancel(): void };
  /** Charges a call that starts to wait to the watch budget: `bytes`, and its caller's identities and header. The value releases the charge. */
  chargeWait(bytes: number, identities: readonly string[], authorization?: Credential): SessionResult<() => void>;
  /** Authenticates a call of HistoryService and catches up with the leader. The caller of this method runs the query. */
  admitHistoryCall(call: MembershipCall, done: (result: SessionResult<HistoryAccess>) => void): void;
  listMembers(call: MembershipCall, done: (result: SessionResult<Membership>) => void): void;
  /**
   * Adds or removes members or changes their addresses, and calls `done` after the change is committed. Requires a superuser. With
   * `dryRun`, nothing is changed.
   */
  changeMembers(call: MembershipCall, change: MembershipChange, done: (result: SessionResult<Membership>) => void): void;
  /** Streams a consistent snapshot as encoded SaveSnapshotResponse messages. Requires a superuser. */
  saveSnapshot(call: MembershipCall, sink: PartSink): { cancel(): void };
  /** Logs one batch of an import from ZooKeeper, and calls `done` after this replica has applied it. Requires a superuser. */
  importState(call: MembershipCall, batch: ImportBatch, done: (result: SessionResult<{ zxid: number }>) => void): void;
  /** Logs a purge of the history, and calls `done` after this replica has completed it. May require a superuser. */
  purgeHistory(call: MembershipCall, done: (result: SessionResult<{ zxid: number }>) => void): void;
  /** The progress of an import from ZooKeeper, according to this replica's state. */
  readonly importPhase: ImportPhase;
  /** Calls `listener` asynchronously after `importPhase` may have changed. May be called before `start`. */
  onImportPhaseChanged(listener: () => void): void;
  /**
   * Returns the ZooKeeper IDs of the imported sessions, by session ID. The map is built once for each finished import, so it keeps the
   * sessions that have ended since.
   */
  zookeeperIds(): ReadonlyMap<number, bigint>;
  status(): EngineStatus;
  /**
   * Lists sessions and, with `withPaths`, ephemeral znodes and watches. The number of items listed is capped, and the cost is linear in
   * that number.
   */
  inspect(withPaths: boolean): Inspection;
  readonly diagnosis: DiagnosisApi;
  /** Transfers leadership and passes the new leader to `done`. If `to` is null, the most up-to-date voter is chosen. */
  transferLeadership(to: ReplicaId | null, done: (result: SessionResult<ReplicaId>) => void): void;
  /**
   * First step of a graceful shutdown: transfers leadership, ends client streams and rejects new ones. Unary calls are served until `stop`.
   */
  retire(done: () => void): void;
  /** Completes a graceful shutdown: retires the replica if necessary, answers pending calls and closes the stores. */
  stop(done: () => void): void;
}
