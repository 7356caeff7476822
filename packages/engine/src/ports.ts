import type { ReplicaId, ClusterConfig } from '@grove/raft';
import type { JournalFile, KeyValueStore, TailMarkerFile } from '@grove/storage';
import type { Auditor } from '@grove/tree';
import type { Lineage, Membership, MembershipChange, QuotaUse, SessionsPage, SessionsQuery, Traffic } from '@grove/wire';
import type { Inspection } from './inspection';

/** An opaque handle returned by `Clock.setTimer`. */
export type TimerHandle = unknown;

/** A replica's clocks and timers. */
export interface Clock {
  /** Monotonic time in fractional milliseconds. All timeouts and session expiry use it. */
  nowMs(): number;
  /** Milliseconds since the Unix epoch. It may jump, so it is not used for timeouts. */
  wallMs(): number;
  setTimer(delayMs: number, fire: () => void): TimerHandle;
  clearTimer(timer: TimerHandle): void;
  /**
   * Runs `fire` at the end of this event loop iteration (tick), after readable sockets have been read, like `setImmediate`. Work that
   * arrives until then is batched.
   */
  defer(fire: () => void): void;
}

export interface Random {
  /** Uniform in [0, 1). */
  next(): number;
  /** Returns cryptographically secure random bytes. */
  bytes(length: number): Uint8Array;
}

/** Each channel has its own connection, so that bulk data never delays a vote. */
export type PeerChannel = 'control' | 'append' | 'snapshot';

/** Progress counters of a data directory. They fall below acknowledged values only if it is replaced by an older copy. */
export interface DataDirProgress {
  readonly starts: number;
  readonly term: number;
  /** The last log index. */
  readonly lastIndex: number;
}

/** The identity that a replica process reports to its peers. */
export interface PeerIdentity {
  /** The random ID of its data directory, or empty if not reported. */
  readonly incarnation: string;
  /** The random ID of this process start, or empty for older versions. */
  readonly process: string;
  /** Null if unknown or if the log is damaged. */
  readonly volumeAge: DataDirProgress | null;
  /**
   * The cluster that the data directory belongs to. Null if it has none yet; undefined for a cluster that was never recovered or restored.
   */
  readonly lineage?: Lineage | null;
}

/**
 * A peer's verdict on a process that connected to it.
 *
 * - `counts`: accepted.
 * - `copy`: another process with the same incarnation is at the registered address.
 * - `other`: a process with a different incarnation is at the registered address.
 * - `unreached`: the process was not found at the registered address.
 * - `forgotten`: its data directory was rolled back.
 * - `superseded`: its data predates a recovery of this cluster.
 * - `foreign`: it belongs to another cluster with the same name.
 *
 * All messages from `superseded` and `foreign` processes are dropped. Other unaccepted processes may send only probes and probe replies.
 */
export type PeerStatus = 'counts' | 'copy' | 'other' | 'unreached' | 'forgotten' | 'superseded' | 'foreign';

/**
 * Carries messages between replicas. Messages on one channel to one peer arrive in order. The most recent ones may be lost when a
 * connection resets.
 */
export interface PeerTransport {
  /** Connects to exactly these peers and drops all other connections. `address` is host:port and is resolved on every dial. */
  setPeers(peers: readonly { readonly id: ReplicaId; readonly address: string }[]): void;
  /** Queues a message, or drops it if there is no connection. Neither the caller nor the transport may modify `bytes` afterwards. */
  send(to: ReplicaId, channel: PeerChannel, bytes: Uint8Array): void;
  /** Retries the connection immediately. */
  redial(to: ReplicaId): void;
  /**
   * Opens a separate connection to identify the process at the peer's address. The result is null if no process with that replica ID
   * responds, or if `peer` is unknown.
   */
  identify(peer: ReplicaId, done: (identity: PeerIdentity | null) => void): void;
  /** Declares that `process` is at the peer's address. Connections to any other process are re-established. */
  leave(peer: ReplicaId, process: string): void;
}

/** Callbacks from the transport to the engine. */
export interface PeerEvents {
  /** Called when a process connects with this peer's ID. The connection is established after the callback reports the verdict. */
  onPeerHello(from: ReplicaId, dialer: PeerIdentity, done: (standing: PeerStatus) => void): void;
  /** `incarnation` and `process` identify the sender, if it reports them. */
  onPeerMessage(from: ReplicaId, channel: PeerChannel, bytes: Uint8Array, incarnation?: string, process?: string): void;
  /** Called when a channel to the peer is connected. `standing` is the peer's verdict on this process, and defaults to `counts`. */
  onPeerConnected(peer: ReplicaId, channel: PeerChannel, standing?: PeerStatus): void;
  /** Called when a connection to the peer, or from the given process of the peer, is reset or refused. */
  onPeerReset(peer: ReplicaId, process?: string): void;
}

/** `level`, `time` and `message` are reserved because every log line has them. */
type LogFields = Record<string, string | number | boolean | null> & { level?: never; time?: never; message?: never };

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** Callbacks from the engine to its host process. All except `fatal` may be no-ops. */
export interface Host {
  /**
   * Called after a disk failure or an invariant violation. The process must exit immediately with a nonzero status and send nothing more.
   */
  fatal(reason: string, error: Error | null): void;
  log(level: LogLevel, message: string, fields?: LogFields): void;
  /** Receives metrics once per batch or event, never per request. */
  readonly observe: EngineObserver;
}

/** Metrics callbacks. Durations are in milliseconds. */
export interface EngineObserver {
  /** Reads answered in one tick. */
  reads(count: number): void;
  /** Writes received from local clients in one tick. */
  writesReceived(count: number): void;
  /** Local clients' writes answered in one batch, and the latency of the oldest. */
  writesAnswered(count: number, oldestMs: number): void;
  /** A block proposed by the leader. */
  proposed(entries: number, bytes: number): void;
  applied(entries: number, durationMs: number): void;
  fsync(durationMs: number, bytes: number): void;
  leaderChanged(): void;
  snapshot(durationMs: number, bytes: number): void;
  watchEvents(count: number): void;
  sessionsExpired(count: number): void;
  /** A peer reported a different state digest at the same zxid. */
  digestDiffered(): void;
  /** A local client's request exceeded `slowRequestMs`. Reports are rate-limited. */
  slowRequest(request: SlowRequest): void;
}

/** A slow request and its latency breakdown. */
export interface SlowRequest {
  /** The operation name. `session` stands for a session open or close, a credential, or a rejected write. */
  readonly operation: string;
  /** Empty if the operation has no path. */
  readonly path: string;
  readonly sessionId: number;
  /** The client's host:port or host, or empty if unknown. */
  readonly address: string;
  /** Total time since the request arrived at this replica. */
  readonly ms: number;
  /**
   * Consecutive phases. For a write: `waiting` (until sent to the leader), `leader` (until appended locally), `majority` (until committed)
   * and `apply`. For a read, what it waited for: the `leader`, a newer `state`, or the `queue` of earlier requests.
   */
  readonly parts: readonly { readonly name: string; readonly ms: number }[];
  /** Duration of the local disk write, which overlaps the phases. Null if unknown or for a read. */
  readonly diskMs: number | null;
  /** Number of slow requests suppressed since the previous report. */
  readonly untold: number;
}

/** Measures free space on the disk that holds the log. */
export interface DiskSpace {
  /** Reports the writable bytes, or null if unknown. Calls `done` once, asynchronously. */
  freeBytes(done: (freeBytes: number | null) => void): void;
}

/**
 * The result of verifying a credential. `unavailable` means that this replica cannot verify it now, but another might. `reason` never
 * contains the credential.
 */
export type Verdict<Proved = null> =
  { readonly type: 'valid'; readonly proved: Proved } | { readonly type: 'refused' | 'unavailable'; readonly reason: string };

export interface TokenClaims {
  /** Identities as `scheme:id`, with the token's subject first. */
  readonly identities: readonly string[];
  readonly expiresAtMs: number;
}

/**
 * Verifies tokens and passwords. Each method calls `done` once, possibly synchronously. Work is scheduled fairly across client addresses.
 */
export interface Verifier {
  readonly takesTokens: boolean;
  token(token: Uint8Array, address: string, done: (verdict: Verdict<TokenClaims>) => void): void;
  /** `hash` is null for an unknown user. Rejecting it must take as long as rejecting a wrong password. */
  password(password: Uint8Array, hash: string | null, address: string, done: (verdict: Verdict) => void): void;
}

export interface AuditLog extends Auditor {
  /** The last zxid audited before this process started. Later writes are audited during log replay. */
  readonly recordedZxid: number;
}

export interface EnginePorts {
  readonly clock: Clock;
  readonly random: Random;
  readonly transport: PeerTransport;
  readonly log: KeyValueStore;
  readonly snapshots: KeyValueStore;
  readonly witness: TailMarkerFile;
  /** Makes small log writes durable ahead of the key-value store. If absent, the store syncs them itself. */
  readonly journal?: JournalFile;
  /** If absent, free space is not monitored. */
  readonly diskSpace?: DiskSpace;
  /** If absent, passwords and tokens are rejected. */
  readonly verifier?: Verifier;
  readonly audit?: AuditLog;
  readonly host: Host;
}

/** The client at the other end of a connection, as authenticated by the transport. */
export interface Caller {
  /** Identities as `scheme:id`: always `ip:…`, plus `x509:…` and `spiffe:…` for a verified client certificate. */
  readonly identities: readonly string[];
  /** The client's host:port, for display. */
  readonly address?: string;
  /** The client's protocol, if it is not Grove's own. */
  readonly protocol?: 'zookeeper';
  /** The unverified credential from the call's `authorization` header. */
  readonly authorization?: Credential;
  /**
   * The result of `EngineApi.authenticate`, for calls that the replica makes on a client's behalf. Credentials are then not checked again, so
   * a password change has no effect; token expiry and user removal still do.
   */
  readonly authenticated?: readonly string[];
}

/** A credential as sent by a client: `user:password` for the `digest` and `password` schemes, or a token for `bearer`. */
export interface Credential {
  readonly scheme: string;
  readonly credential: Uint8Array;
}

/** Per-stream options for front ends of other protocols, such as ZooKeeper's. The defaults are those for Grove's own clients. */
export interface StreamOptions {
  /** Writes that exceed a hard quota cause a warning instead of failing. */
  readonly quotaWarnsOnly?: boolean;
  /** The front end applies backpressure with `EngineApi.hasRoomFor`, so its writes are not rejected when the pending queue is full. */
  readonly waitsForRoom?: boolean;
  /** Maximum size of a list in a response. Defaults to what fits in a gRPC message. */
  readonly listBytesMax?: number;
  /** Accepts any text as a `digest` credential, as ZooKeeper does, instead of only `user:password`. */
  readonly takesAnyDigest?: boolean;
  /** Verifies a `sasl` response to the front end's challenge. Returns the authenticated user name, or null. */
  readonly checkSasl?: (response: Uint8Array, secretOf: (user: string) => string | undefined) => string | null;
}

/** The engine's output to one client. */
export interface ClientSink {
  /** Sends one encoded SessionResponse. The sink takes ownership of the bytes. */
  send(frame: Uint8Array): void;
  /** Returns the bytes passed to `send` that have not left the process. The engine disconnects a client whose backlog exceeds the limit. */
  backlogBytes(): number;
  /** Returns the total backlog of all clients of this replica, if known. */
  backlogOfAllBytes?(): number;
  /** Ends the stream. No more frames are sent. */
  end(): void;
}

/** One client's session stream. */
export interface SessionStream {
  /**
   * Processes one encoded SessionRequest. The engine may retain views of the frame. If called from within `send`, the frame is queued
   * behind the current one.
   */
  receive(frame: Uint8Array): void;
  /** Signals that the backlog has drained, so paused reads can resume. */
  drained?(): void;
  /**
   * May be called after `receive` if the sink can send now. A client that sends one request at a time then gets its response before the end
   * of the tick.
   */
  answerIfAlone?(): void;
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
  /** 16 bytes, or empty or absent for none. Any other length fails with BADARGUMENTS. */
  readonly requestId?: Uint8Array;
  /** Absent for calls from within this process. */
  readonly caller?: Caller;
  readonly credentials?: readonly Credential[];
}

/** Options of a membership call. */
export interface MembershipCall extends SessionCredentials {
  /** The consistency required when listing members. */
  readonly linearizable: boolean;
  readonly minZxid: number;
  readonly allowReadOnly?: boolean;
  /** Absent for calls from within this process. */
  readonly caller?: Caller;
  readonly credentials?: readonly Credential[];
  /** Marks a call that the replica makes itself, which skips authorization. It must never be set from a request. */
  readonly isOwn?: boolean;
}

/** An encoded grove.v1.Answer without its ID. */
export type AnswerBytes = Uint8Array;

export interface SessionCredentials {
  readonly sessionId: number;
  readonly sessionSecret: Uint8Array;
}

export type SessionResult<T> =
  | { readonly ok: true; readonly value: T }
  /** `retryAfterMs` is set for THROTTLEDOP, and if this replica is not serving yet. */
  | { readonly ok: false; readonly code: number; readonly message: string; readonly retryAfterMs?: number };

export interface WatchCall {
  readonly path: string;
  readonly recursive: boolean;
  /** If empty, the stream starts at the current state. */
  readonly startCursor: Uint8Array;
  /** EventType numbers, or empty for all types. */
  readonly types: readonly number[];
  readonly minZxid: number;
  readonly withData?: boolean;
  readonly withPreviousData?: boolean;
  /** Maximum interval between responses, even without events. 0 or absent selects the default. */
  readonly bookmarkIntervalMs?: number;
  /** Allows the stream on a replica that has no leader or has not caught up since it started. */
  readonly allowReadOnly?: boolean;
  /** A session whose identities also apply, or 0 or absent for none. */
  readonly sessionId?: number;
  readonly sessionSecret?: Uint8Array;
  readonly caller?: Caller;
  readonly credentials?: readonly Credential[];
}

/** The output of a Watch stream. */
export interface WatchSink {
  /** Sends an encoded WatchResponse. */
  send(response: Uint8Array): void;
  backlogBytes(): number;
  /** Code 0 means that the server's shutdown cancelled the stream. `retryAfterMs` suggests when to retry on this replica. */
  end(code: number, message: string, retryAfterMs?: number): void;
}

/** The output of a server-streaming call. */
export interface PartSink {
  /** Sends an encoded message. */
  send(part: Uint8Array): void;
  /** Returns the bytes passed to `send` that have not left the process. */
  backlogBytes(): number;
  /** Code 0 means that everything was sent. */
  end(code: number, message: string, retryAfterMs?: number): void;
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
  /** Accounted memory use, and its limit (0 for none). */
  readonly memoryBytes: number;
  readonly memoryMaxBytes: number;
  /** True if this replica rejected a watch in the last five minutes because `maxWatchBytes` was reached. */
  readonly watchLimitReached?: boolean;
  /** True if the cluster rejects writes that add data because of memory or disk pressure, respectively. */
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
  /** True if the state has diverged. The replica serves no clients and exits so that a restart rebuilds the state. */
  readonly diverged: boolean;
  /** True if the replica was notified of its removal from the cluster. */
  readonly removed?: boolean;
  /** Leader only: how far cluster time is ahead of the voters' clocks; negative if it is behind. */
  readonly clusterTimeOffsetMs?: number;
  readonly featureLevel: number;
  /** The membership as of `appliedIndex`. Uncommitted changes are excluded because they may be rolled back. */
  readonly config: ClusterConfig;
}

/** The caller of a diagnostic call, identified by its connection, credentials or session. */
export type DiagnosisCaller = Pick<MembershipCall, 'sessionId' | 'sessionSecret' | 'caller' | 'credentials'>;

/** Diagnostics for operators. These methods use only local state, so they work without a leader. */
export interface DiagnosisApi {
  /** Authorizes a diagnostic call. Passes the error to `done`, or null if the call is allowed. `operation` is its name in the audit log. */
  authorize(
    call: DiagnosisCaller,
    operation: string,
    done: (refusal: { readonly code: number; readonly message: string } | null) => void,
  ): void;
  /** Returns one page of sessions. */
  sessions(query: SessionsQuery): SessionsPage;
  /** Returns the top `limit` clients and paths on this replica. A limit of 0 selects the default. */
  traffic(limit: number): Traffic;
  /** Returns the other members that are reachable and caught up, or an empty list if this replica is not the leader. */
  caughtUpMembers(): readonly ReplicaId[];
  /** Returns all quotas and their usage. */
  quotas(): readonly QuotaUse[];
  /** Returns the highest watch count of any session on this replica. */
  mostWatches(): number;
}

/** The API that services/replica and the simulator use. Implemented by `Engine`. */
export interface EngineApi extends PeerEvents {
  /** The random ID of the data directory, or empty until it is opened. */
  readonly incarnation: string;
  /** Null until the data directory is opened, and while the log is damaged. */
  readonly volumeAge: DataDirProgress | null;
  /** The cluster that the data directory belongs to, or null until it has joined one. */
  readonly lineage: Lineage | null;
  /** True if the replica is waiting to join an existing cluster that it has found, so it will not bootstrap one. */
  readonly hasFoundCluster: boolean;
  start(done: (error: Error | null) => void): void;
  openStream(sink: ClientSink, caller?: Caller, options?: StreamOptions): SessionStream;
  /**
   * Returns true if a write of this `OperationField` can be queued for the leader now. Used by front ends that apply backpressure. Memory
   * and disk pressure are not covered; they cause errors instead.
   */
  hasRoomFor(operationField: number): boolean;
  /** Same as `EngineStatus.ready`. */
  readonly isReady: boolean;
  /** The zxid of the last access policy change, or 0 if there is no policy. Data read under a different value must be read again. */
  readonly policyZxid: number;
  call(call: UnaryCall, done: (answer: AnswerBytes) => void): void;
  openSession(
    timeoutMs: number,
    done: (result: SessionResult<{ sessionId: number; sessionSecret: Uint8Array; timeoutMs: number; zxid: number }>) => void,
    caller?: Caller,
    /** 16 bytes. Defaults to a random secret. */
    secret?: Uint8Array,
    credentials?: readonly Credential[],
  ): void;
  /** Verifies the credentials of a call, and returns the identities for `Caller.authenticated`. */
  authenticate(
    caller: Caller | undefined,
    credentials: readonly Credential[],
    done: (result: SessionResult<readonly string[]>) => void,
  ): void;
  keepAlive(
    credentials: SessionCredentials,
    done: (result: SessionResult<{ confirmedMsAgo: number; timeoutMs: number; zxid: number }>) => void,
  ): void;
  closeSession(credentials: SessionCredentials, done: (result: SessionResult<{ zxid: number }>) => void): void;
  /** Closes a session without its secret. The caller of this method checks permission. */
  terminateSession(sessionId: number, done: (result: SessionResult<{ zxid: number }>) => void): void;
  openWatch(call: WatchCall, sink: WatchSink): { cancel(): void };
  listMembers(call: MembershipCall, done: (result: SessionResult<Membership>) => void): void;
  /**
   * Adds, removes or moves members, and calls `done` after the change is committed. Requires a superuser. With `dryRun`, nothing is
   * changed.
   */
  changeMembers(call: MembershipCall, change: MembershipChange, done: (result: SessionResult<Membership>) => void): void;
  /** Streams a consistent snapshot as encoded SaveSnapshotResponse messages. Requires a superuser. */
  saveSnapshot(call: MembershipCall, sink: PartSink): { cancel(): void };
  status(): EngineStatus;
  /** Lists sessions and, with `withPaths`, ephemeral znodes and watches. The cost is linear in their number, up to a limit. */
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

/** Engine settings. The defaults are in `defaults.ts`. */
export interface EngineOptions {
  readonly replica: ReplicaId;
  /** The members that bootstrap the cluster, including this replica. */
  readonly initialMembers: readonly { readonly id: ReplicaId; readonly peerAddress: string; readonly clientAddress: string }[];
  /** With an empty data directory, wait to join an existing cluster and never bootstrap a new one. */
  readonly joinsOnly: boolean;
  /** With an empty data directory and no other initial member, bootstrap immediately instead of first listening for an existing cluster. */
  readonly mayFormAlone: boolean;
  /** The highest feature level that this replica supports. It is lower than the newest only to emulate an older version. */
  readonly featureLevel: number;
  readonly clusterName: string;
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMsMin: number;
  readonly electionTimeoutMsMax: number;
  readonly quickElectionDelayMsMax: number;
  readonly persistStallMs: number;
  readonly sessionTimeoutMsMin: number;
  readonly sessionTimeoutMsMax: number;
  readonly sessionTimeoutMsDefault: number;
  readonly maxDataBytes: number;
  readonly maxFrameBytes: number;
  /** Maximum path length of a new znode, in UTF-8 bytes. */
  readonly maxPathBytes: number;
  readonly maxMultiParts: number;
  readonly maxOutstandingRequests: number;
  /** Maximum sessions in the cluster; further opens fail with THROTTLEDOP. Each replica checks its own state. */
  readonly maxSessions: number;
  /** Maximum watches per session on this replica. */
  readonly maxWatchesPerSession: number;
  /** Memory limit for all watches and Watch streams on this replica. 0 derives it from `memoryMaxBytes`. */
  readonly maxWatchBytes: number;
  /** Maximum bytes of local clients' unapplied writes. Further writes fail with THROTTLEDOP. */
  readonly maxPendingBytes: number;
  /** Maximum bytes of groups waiting for a block on the leader. Further groups are rejected and resent by their origins. */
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
  /** A client is disconnected if its unread frames exceed this size. */
  readonly maxClientBacklogBytes: number;
  /** Limit on the unread frames of all clients. The per-client limit shrinks as it is approached. */
  readonly maxBacklogBytes: number;
  /** A snapshot is taken after this many entries, or after `snapshotEveryBytes` of log. */
  readonly snapshotEveryEntries: number;
  /** Threshold for reporting slow requests. 0 disables reporting. */
  readonly slowRequestMs: number;
  readonly snapshotEveryBytes: number;
  /** Log entries retained before a snapshot, for followers that lag slightly. */
  readonly logKeepEntries: number;
  readonly snapshotsKept: number;
  readonly historyMaxBytes: number;
  /** Maximum size of the values retained for watches that request them. */
  readonly valueHistoryMaxBytes: number;
  readonly appendWindowBytes: number;
  readonly appendMessageBytesMax: number;
  readonly logCacheBytes: number;
  readonly blockBytesMax: number;
}
