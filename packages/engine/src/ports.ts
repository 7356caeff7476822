import type { ClusterIdentity, Lineage, PastZnode, ReadAtRequest } from '@grove/wire';
import type { LogPosition, ReplicaId } from '@grove/raft';
import type { JournalFile, KeyValueStore, TailMarkerFile } from '@grove/storage';
import type { Auditor, ChangeColumns } from '@grove/tree';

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
  /** Returns a uniformly distributed number in [0, 1). */
  next(): number;
  /** Returns cryptographically secure random bytes. */
  bytes(length: number): Uint8Array;
}

/** The kinds of traffic between replicas. Each channel has its own connection, so that bulk data never delays a vote. */
export type PeerChannel = 'control' | 'append' | 'snapshot';

/**
 * Progress counters of a data directory. Peers use these counters to detect a rollback: the counters fall below previously reported values
 * only if the directory is replaced by an older copy.
 */
export interface DataDirProgress {
  readonly starts: number;
  readonly term: number;
  /** The last log index. */
  readonly lastIndex: number;
}

/** The identity that a replica process reports to its peers. */
export interface PeerIdentity {
  /** The random ID of the process's data directory, or empty if the process did not report it. */
  readonly incarnation: string;
  /** A random ID chosen when the process starts. */
  readonly process: string;
  /** Progress counters of the data directory, or null if they are unknown or the log is damaged. */
  readonly dataDirProgress: DataDirProgress | null;
  /**
   * The cluster that the data directory belongs to. Null if the directory has not joined a cluster yet. Undefined if its cluster was never
   * recovered or restored.
   */
  readonly lineage?: Lineage | null;
  /** Undefined if the directory has not joined a cluster yet. */
  readonly clusterIdentity?: ClusterIdentity | undefined;
  /** The lowest feature level at which the process serves. Undefined for 0.5.0 and earlier. */
  readonly featureLevelMin?: number | undefined;
}

/**
 * The status that a peer assigns to a process that has connected to it.
 *
 * - `counts`: the process is accepted.
 * - `copy`: another process with the same incarnation (data directory ID) is at the registered address.
 * - `other`: a process with a different incarnation is at the registered address.
 * - `unreached`: the process was not found at the registered address.
 * - `forgotten`: the process's data directory was rolled back.
 * - `superseded`: the process's data predates a recovery of this cluster.
 * - `foreign`: the process belongs to another cluster with the same name.
 *
 * All messages from `superseded` and `foreign` processes are dropped. Other unaccepted processes may send only probes and probe replies.
 */
export type PeerStatus = 'counts' | 'copy' | 'other' | 'unreached' | 'forgotten' | 'superseded' | 'foreign';

/**
 * Carries messages between replicas. Messages on one channel to one peer arrive in order. The most recently sent messages may be lost when
 * a connection resets.
 */
export interface PeerTransport {
  /** Connects to exactly these peers and drops all other connections. `address` is host:port and is resolved on every dial. */
  setPeers(peers: readonly { readonly id: ReplicaId; readonly address: string }[]): void;
  /**
   * Queues a message, or drops it if there is no connection. Neither the caller nor the transport may modify `bytes` afterwards. If
   * `isFollowed`, the message may wait until the end of the current callback, to share a packet with the next one.
   */
  send(to: ReplicaId, channel: PeerChannel, bytes: Uint8Array, isFollowed?: boolean): void;
  /** Retries the connection immediately. */
  redial(to: ReplicaId): void;
  /**
   * Opens a separate connection to identify the process at the peer's address. The result is null if no process with that replica ID
   * responds, or if `peer` is unknown.
   */
  identify(peer: ReplicaId, done: (identity: PeerIdentity | null) => void): void;
  /**
   * Declares that `process` is the process at the peer's address. Connections to any other process with that peer's ID are closed and
   * redialed.
   */
  leave(peer: ReplicaId, process: string): void;
  /**
   * Returns the number of bytes received so far on the peer's append and snapshot channels, including the bytes of incomplete messages. The
   * counter never decreases, and keepalive pings do not increase it.
   */
  receivedBytes?(peer: ReplicaId): number;
  /** Returns true if the control connection to the peer is established. */
  isUp?(peer: ReplicaId): boolean;
}

/** Callbacks from the transport to the engine. */
export interface PeerEvents {
  /**
   * Called when a process connects with this peer's ID. The connection is established after `done` reports the status assigned to that
   * process.
   */
  onPeerHello(from: ReplicaId, dialer: PeerIdentity, done: (status: PeerStatus) => void): void;
  /**
   * Called for each message from a peer. `incarnation` and `process` identify the sender's data directory and process, if the sender
   * reports them.
   */
  onPeerMessage(from: ReplicaId, channel: PeerChannel, bytes: Uint8Array, incarnation?: string, process?: string): void;
  /**
   * Called when a channel to the peer is connected. `status` is the status that the peer has assigned to this process, and defaults to
   * `counts` (accepted).
   */
  onPeerConnected(peer: ReplicaId, channel: PeerChannel, status?: PeerStatus): void;
  /** Called when a connection to or from the peer is reset or refused. For an incoming connection, `process` identifies the sender. */
  onPeerReset(peer: ReplicaId, process?: string): void;
}

/** Structured fields of a log line. The names `level`, `time` and `message` are reserved because every log line has them. */
type LogFields = Record<string, string | number | boolean | null> & { level?: never; time?: never; message?: never };

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** Callbacks from the engine to its host process. All except `fatal` may be no-ops. */
export interface Host {
  /**
   * Called after a disk failure or an invariant violation. The process must exit immediately with a nonzero status and send nothing more.
   */
  fatal(reason: string, error: Error | null): void;
  /** Called before `fatal` if the data predates a recovery. The host must durably refuse to start with that data again. */
  markSuperseded?(): void;
  /** Called every 100 ms while the replica is not idle, so that the host can follow its status without polling. */
  onActive?(): void;
  log(level: LogLevel, message: string, fields?: LogFields): void;
  /** Receives metrics once per batch or event, never per request. */
  readonly observe: EngineObserver;
}

/** Metrics callbacks. Durations are in milliseconds. */
export interface EngineObserver {
  /** Reports the number of reads that were answered in one tick. */
  reads(count: number): void;
  /** Reports the number of writes that were received from local clients in one tick. */
  writesReceived(count: number): void;
  /** Reports the number of local clients' writes that were answered in one batch, and the latency of the oldest one. */
  writesAnswered(count: number, oldestMs: number): void;
  /** Reports whether a stream's session was opened or attached. `code` is an ErrorCode value. */
  sessionStarted?(protocol: 'zookeeper' | undefined, code: number): void;
  /** Reports the result of one request on a session stream. `field` is an OperationField value. This runs for every request. */
  sessionRequestEnded?(protocol: 'zookeeper' | undefined, field: number, code: number): void;
  /** Reports a number of answered reads on a session stream, and the latency of one of them. */
  sessionReadsAnswered?(count: number, sampleMs: number): void;
  /** Reports the size of a block of log entries that this replica proposed as leader. */
  proposed(entries: number, bytes: number): void;
  applied(entries: number, durationMs: number): void;
  fsync(durationMs: number, bytes: number): void;
  /** `isTransfer` is true if the previous leader handed over. Only voters can tell. */
  leaderChanged(isTransfer: boolean): void;
  snapshot(durationMs: number, bytes: number): void;
  watchEvents(count: number): void;
  sessionsExpired(count: number): void;
  /** Reports the requests that had to wait for their identity's share in one tick, and the requests and sessions that were rejected. */
  identitiesLimited?(delayed: number, rejected: number): void;
  /** Called when a peer reports a different state checksum at the same zxid. */
  digestDiffered(): void;
  /** Called when a local client's request took longer than `slowRequestMs`. These calls are rate-limited. */
  slowRequest(request: SlowRequest): void;
}

/** A slow request and its latency breakdown. */
export interface SlowRequest {
  /** The operation name. The name `session` is used for opening or closing a session, for adding a credential, and for a rejected write. */
  readonly operation: string;
  /** The path that the operation refers to, or empty if it has none. */
  readonly path: string;
  readonly sessionId: number;
  /** The client's host:port or host, or empty if unknown. */
  readonly address: string;
  /** Total time since the request arrived at this replica. */
  readonly ms: number;
  /**
   * The consecutive phases of the request. For a write, these are `waiting` (until sent to the leader), `leader` (until appended locally),
   * `majority` (until committed) and `apply`. For a read, the phase is named after what the read waited for: the `leader`, a newer `state`,
   * or the `queue` of earlier requests.
   */
  readonly parts: readonly { readonly name: string; readonly ms: number }[];
  /** Duration of the local disk write, which overlaps the phases in `parts`. Null if the duration is unknown or the request is a read. */
  readonly diskMs: number | null;
  /** Number of slow requests suppressed since the previous report. */
  readonly suppressedCount: number;
}

/** Measures free space on the disk that holds the log. */
export interface DiskSpace {
  /** Reports the writable bytes, or null if unknown. Calls `done` once, asynchronously. */
  freeBytes(done: (freeBytes: number | null) => void): void;
}

/**
 * The result of verifying a credential. `unavailable` means that this replica cannot verify the credential now, but another replica might
 * be able to. `reason` never contains the credential.
 */
export type Verdict<Verified = null> =
  | { readonly type: 'valid'; readonly verified: Verified }
  | { readonly type: 'refused' | 'unavailable'; readonly reason: string };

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
  /**
   * Verifies a password. `hash` is null for an unknown user; that case must take as long to reject as a wrong password. After `isWaiting`
   * has returned false, other checks may go first.
   */
  password(password: Uint8Array, hash: string | null, address: string, done: (verdict: Verdict) => void, isWaiting?: () => boolean): void;
}

export interface AuditLog extends Auditor {
  /** The last zxid that was written to the audit log before this process started. Writes after this zxid are audited during log replay. */
  readonly recordedZxid: number;
}

/** The identities that a session had from `fromZxid` on. */
export interface SessionIdentities {
  readonly sessionId: number;
  readonly fromZxid: number;
  readonly identities: readonly string[];
}

/** The changes that consecutive applied blocks made. */
export interface RecordedChanges {
  /** The zxid before the first block. */
  readonly after: number;
  /** The number of changes. The columns may be longer. */
  readonly count: number;
  /** ACL ID `n` stands for `acls[n - 1]`, and 0 for the open ACL. */
  readonly columns: ChangeColumns;
  readonly acls: readonly Uint8Array[];
  /** The data that a change wrote, by the change's index, if the log entry may not contain the data. */
  readonly literals: ReadonlyMap<number, Uint8Array>;
  readonly sessions: readonly SessionIdentities[];
  /** For each block, its last index, its chain value and the tree's time after it. There is at least one block. */
  readonly blocks: { readonly lastIndexes: readonly number[]; readonly chains: readonly number[]; readonly timesMs: readonly number[] };
  /** The total size of the blocks. */
  readonly logBytes: number;
}

/** A snapshot that is offered to the history as a base. */
export interface BaseOffer {
  readonly zxid: number;
  readonly chain: number;
  readonly timeMs: number;
  readonly chunks: number;
  readonly bytes: number;
}

/** Receives the sealed chunks of a base snapshot, in order. It closes after the last chunk, or if the base is no longer needed. */
export interface BaseSink {
  /** `busy` asks the caller to wait for the disk. */
  readonly state: 'ready' | 'busy' | 'closed';
  add(sealedChunk: Uint8Array): void;
  /** Discards an incomplete base. */
  abort(): void;
}

/** What a `HistoryStore` can ask of the engine. */
export interface HistorySupplier {
  /** The reason why the cluster's state rules out recording, or null. */
  readonly obstacle: string | null;
  /** The size of the newest stored snapshot, or 0. */
  readonly stateBytes: number;
  /** The zxid of the last purge that this replica has completed, or 0. */
  readonly purgedZxid: number;
  /** Calls `done` after all changes that are applied now have been passed to the store. The call may be synchronous. */
  passOn(done: () => void): void;
  /** Calls `done` after the blocks that are applied now are durable in the log. The call may be synchronous. */
  afterLogSync(done: () => void): void;
  /** Calls `done` after another process can read all applied blocks in the log. */
  flushLog(done: () => void): void;
  /** Offers the current position to the store, if the store is not recording. */
  resume(): void;
}

/** The history on disk. No method throws or waits for the disk; after a failure, the store stops recording for a while. */
export interface HistoryStore {
  /** Called first. A history that was recorded in a data directory with another incarnation is deleted. */
  connect(incarnation: string, supplier: HistorySupplier): void;
  /**
   * Returns true if the store now expects the changes after `position`. It continues its last range if that range ends at `position`, and
   * otherwise begins a new range. Returns false if it already has later changes or cannot record.
   */
  recordFrom(position: LogPosition): boolean;
  /** True from a successful `recordFrom` until either side stops the recording. Batches are ignored while it is false. */
  readonly isRecording: boolean;
  stopRecording(): void;
  /** Copies a batch. */
  append(changes: RecordedChanges): void;
  /** Calls `done` asynchronously, after all earlier calls have taken effect durably or have failed. */
  sync(done: () => void): void;
  readonly isBaseDue: boolean;
  /** Announces that a base will be offered, and returns the lowest zxid that it may have. */
  expectBase(): number;
  /** Returns null if the store refuses the base. */
  beginBase(offer: BaseOffer): BaseSink | null;
  /** The disk space in use, and the part of it that the store can release at short notice. */
  readonly bytes: number;
  readonly reclaimableBytes: number;
  /** Sets the size up to which the history leaves enough free disk space. */
  setDiskBudget(bytes: number): void;
  /** Applies the retention limits. Called several times per second. */
  poll(nowMs: number, wallMs: number): void;
  /** Deletes the whole history because it may be wrong. */
  discard(reason: string): void;
  /** Deletes the whole history durably, and then begins a new range, but not before `zxid`. */
  purge(zxid: number, done: (error: Error | null) => void): void;
}

/** Why a call was refused or ended. */
export interface Refusal {
  readonly code: number;
  readonly message: string;
  readonly retryAfterMs?: number;
}

/** The state and the caller for which a query on the disk history runs, as plain data that can be sent to another process. */
export interface QueryView {
  /** The zxid of the current state. */
  readonly nowZxid: number;
  /** The caller's credentials, including those of its session, before the policy resolves them. */
  readonly identities: readonly string[];
  /** The document of the access policy, or null if there is none. */
  readonly policy: Uint8Array | null;
  /** See `Tree.recipeZnodesZxid`. */
  readonly recipeZnodesZxid?: number;
  /** True if the cluster began with a recovery. */
  readonly isRecovered?: boolean;
  /** True for a session's read that was sent at the moment that it reads, so that later ACLs do not apply. */
  readonly isOvertakenRead?: boolean;
}

/** A watch's position: it has seen every change up to this one. */
export interface ChangePosition {
  readonly zxid: number;
  readonly ordinal: number;
}

/** A Watch stream, or one of a session's persistent watches. */
export interface MissedWatch {
  readonly path: string;
  readonly recursive: boolean;
  /** A mask of `1 << EventType` bits, or 0 for all types. */
  readonly types: number;
  readonly withData: boolean;
  readonly withPreviousData: boolean;
}

/** How a read of missed events has ended. It is `interrupted` if it had to make room for other queries, and may then be repeated. */
export type MissedEventsEnd = { readonly type: 'complete' | 'interrupted' } | ({ readonly type: 'failed' } & Refusal);

/** Receives one read of missed events. Its methods are never called synchronously by the port, and never after `cancel`. */
export interface MissedEventsListener {
  /** The identity to which the read is charged. */
  readonly identity: string;
  /** Called when the read leaves the queue. Returns the query for the events after `after`, up to `view.nowZxid`. */
  begin(): { readonly watches: readonly MissedWatch[]; readonly after: ChangePosition; readonly view: QueryView };
  /** Passes the encoded WatchEvent messages up to `position`. No further page follows until `next` is called. */
  onPage(page: { readonly events: readonly Uint8Array[]; readonly position: ChangePosition }): void;
  /** A failure with CONNECTIONLOSS is temporary. */
  onEnd(end: MissedEventsEnd): void;
}

export interface MissedEventsRead {
  next(): void;
  cancel(): void;
}

/** Reads watch events from the disk history. */
export interface MissedEventsPort {
  /** Returns true if the disk history is continuous from the state at this zxid to the present. */
  retains(zxid: number): boolean;
  /** Returns true if a read can ask another replica, whose history may be continuous from the state at this zxid. */
  peerMayRetain?(zxid: number): boolean;
  /** Queues a read. The queue has no limit, because each read belongs to a watch, and watches are limited. */
  read(listener: MissedEventsListener): MissedEventsRead;
}

/** The znodes of a past state, parents first. There are none if the root did not exist. */
export type PastZnodes = readonly PastZnode[] | 'denied' | 'unavailable';

/** Reads past states from the disk history. */
export interface PastStatesPort {
  /** Queues a read that is charged to `identity`. Returns a function that cancels it. `done` is called later, unless it is cancelled. */
  read(request: ReadAtRequest, view: QueryView, identity: string, done: (znodes: PastZnodes) => void): () => void;
}

export interface EnginePorts {
  readonly clock: Clock;
  readonly random: Random;
  readonly transport: PeerTransport;
  readonly log: KeyValueStore;
  readonly snapshots: KeyValueStore;
  readonly tailMarker: TailMarkerFile;
  /**
   * A journal file that makes small log writes durable before they reach the key-value store. If absent, the store syncs these writes
   * itself.
   */
  readonly journal?: JournalFile;
  /** Measures free disk space. If absent, free space is not monitored. */
  readonly diskSpace?: DiskSpace;
  /** Verifies passwords and tokens. If absent, all passwords and tokens are rejected. */
  readonly verifier?: Verifier;
  readonly audit?: AuditLog;
  /** Lets watches resume from the disk history. If absent, a watch that has left the in-memory history fails with COMPACTED. */
  readonly missedEvents?: MissedEventsPort;
  /** If absent, an overtaken read fails if its znodes have changed. */
  readonly pastStates?: PastStatesPort;
  /** If absent, no history is kept on disk. */
  readonly history?: HistoryStore;
  /**
   * Asks the host to keep a copy of the stores and to move the history away before the next start, because the state has diverged. If
   * absent, the history is deleted instead.
   */
  readonly setAside?: (reason: string) => void;
  readonly host: Host;
}
