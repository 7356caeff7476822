import type { ReplicaId, ClusterConfig } from '@grove/raft';
import type { JournalFile, KeyValueStore, WitnessFile } from '@grove/storage';
import type { Auditor } from '@grove/tree';
import type { Lineage, Membership, MembershipChange, QuotaUse, SessionsPage, SessionsQuery, Traffic } from '@grove/wire';
import type { Inspection } from './inspection';

/** Handle of a timer of the clock port. */
export type TimerHandle = unknown;

/** Time as one replica sees it. */
export interface Clock {
  /** Monotonic milliseconds, with fractions. All timeouts and expiry are decided on it. */
  nowMs(): number;
  /** Milliseconds since 1970; may jump. Only for time stamps. */
  wallMs(): number;
  setTimer(delayMs: number, fire: () => void): TimerHandle;
  clearTimer(timer: TimerHandle): void;
  /**
   * Runs `fire` at the end of this turn of the event loop, after the sockets that were readable have been read
   * (setImmediate). Batches form between now and then.
   */
  defer(fire: () => void): void;
}

export interface Random {
  /** Uniform in [0, 1). */
  next(): number;
  /** Random bytes fit for secrets. */
  bytes(length: number): Uint8Array;
}

/** Separate connections, so that bulk data never delays a vote. */
export type PeerChannel = 'control' | 'append' | 'snapshot';

/** How far a volume has come; none of it goes back below what it has promised, unless an older copy is put in its place. */
export interface VolumeAge {
  readonly starts: number;
  readonly term: number;
  /** The end of its log. */
  readonly lastIndex: number;
}

/** What a replica's process says of itself. */
export interface PeerIdentity {
  /** The random id of its volume; empty where it does not say. */
  readonly incarnation: string;
  /** The random id of this start; empty where its version says none. */
  readonly process: string;
  /** Null where it is not known, or its log is damaged. */
  readonly volumeAge: VolumeAge | null;
  /** Of the cluster that its volume belongs to; null: to none yet. Left out: one that was formed. */
  readonly lineage?: Lineage | null;
}

/**
 * How a process stands with a peer that it has dialled: it counts; another process with the same volume, or with another one, answers at its address; nobody does;
 * it is at its address, with a volume that is older than what it has promised. Of one that does not count only probes and their replies are heard.
 *
 * Its volume may also belong to the cluster that this one was recovered from, or to another one of the same name: then nothing of it is heard.
 */
export type PeerStanding = 'counts' | 'copy' | 'other' | 'unreached' | 'forgotten' | 'superseded' | 'foreign';

/**
 * Messages between replicas. On one channel to one peer messages arrive in order or not at all; after a reset
 * some of the last ones may be missing.
 */
export interface PeerTransport {
  /** Starts (or re-targets) connections to these peers and drops all others. `address` is host:port, resolved at each dial. */
  setPeers(peers: readonly { readonly id: ReplicaId; readonly address: string }[]): void;
  /** Queues a message; dropped where there is no connection. Nobody changes the bytes from then on, the transport included. */
  send(to: ReplicaId, channel: PeerChannel, bytes: Uint8Array): void;
  /** Tries the connection again now. */
  redial(to: ReplicaId): void;
  /** Asks by a connection of its own who answers at the peer's address now. Null: nobody who has its number, or it is no peer. */
  identify(peer: ReplicaId, done: (there: PeerIdentity | null) => void): void;
  /** This process answers at the peer's address: connections to another one are made anew. */
  leave(peer: ReplicaId, process: string): void;
}

/** Tells the transport's news to the engine; the engine has these methods. */
export interface PeerEvents {
  /** A process has dialled under the number of this peer; the connection stands once it is judged. */
  onPeerHello(from: ReplicaId, dialler: PeerIdentity, judged: (standing: PeerStanding) => void): void;
  /** `incarnation` and `process`: of the sender, where it says so. */
  onPeerMessage(from: ReplicaId, channel: PeerChannel, bytes: Uint8Array, incarnation?: string, process?: string): void;
  /** A connection to the peer was made on this channel. `standing`: of this process there; left out where it counts. */
  onPeerConnected(peer: ReplicaId, channel: PeerChannel, standing?: PeerStanding): void;
  /** A connection to the peer, or one from this process of it, was reset or refused. */
  onPeerReset(peer: ReplicaId, process?: string): void;
}

/** Every line has these three already; a field of the same name would replace them. */
type LogFields = Record<string, string | number | boolean | null> & { level?: never; time?: never; message?: never };

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** What the engine tells its host; all but `fatal` may do nothing. */
export interface Host {
  /** The disk failed or an invariant broke: the process must end at once with a non-zero exit. Nothing may be sent afterwards. */
  fatal(reason: string, error: Error | null): void;
  log(level: LogLevel, message: string, fields?: LogFields): void;
  /** Measurements, one call per batch or event, never per request. */
  readonly observe: EngineObserver;
}

/** Counted or timed things for metrics. All durations in milliseconds. */
export interface EngineObserver {
  /** Reads answered in one turn. */
  reads(count: number): void;
  /** Client writes taken in from own clients, in one turn. */
  writesReceived(count: number): void;
  /** Writes of own clients answered in one block: number, and the time the oldest waited since it came in. */
  writesAnswered(count: number, oldestMs: number): void;
  /** Blocks proposed by the leader. */
  proposed(entries: number, bytes: number): void;
  applied(entries: number, durationMs: number): void;
  fsync(durationMs: number, bytes: number): void;
  leaderChanged(): void;
  snapshot(durationMs: number, bytes: number): void;
  watchEvents(count: number): void;
  sessionsExpired(count: number): void;
  /** A peer has another digest at the same zxid: one of the two is wrong. */
  digestDiffered(): void;
  /** A request of an own client took longer than `slowRequestMs`; of many at once only some are told. */
  slowRequest(request: SlowRequest): void;
}

/** A request that took long, and where its time went. */
export interface SlowRequest {
  /** `session`: the begin or the end of one, a credential, or a write that was refused. */
  readonly operation: string;
  /** Empty: it has none. */
  readonly path: string;
  readonly sessionId: number;
  /** The client's host:port, or its host; empty: not known. */
  readonly address: string;
  /** Since it came in here. */
  readonly ms: number;
  /**
   * One after another. Of a write: `waiting` to be sent to the leader, `leader` until this replica had it in its log, `majority` until it was known to be on the disks of
   * one, `apply` until it was applied here. Of a read what it waited for: the `leader`, a newer `state`, or the `queue` of requests before it.
   */
  readonly parts: readonly { readonly name: string; readonly ms: number }[];
  /** How long this replica's own disk took, meanwhile; null: not known, or no write. */
  readonly diskMs: number | null;
  /** Slow ones since the last one that was told. */
  readonly untold: number;
}

/** Free space of the volume that holds the log. */
export interface DiskSpace {
  /** Bytes that can still be written; null where that cannot be told. Answers once, never from within the call. */
  freeBytes(done: (freeBytes: number | null) => void): void;
}

/** Whether a proof holds. `unavailable`: that cannot be told now; another replica may know. A reason never repeats the proof. */
export type Verdict<Proved = null> =
  { readonly type: 'valid'; readonly proved: Proved } | { readonly type: 'refused' | 'unavailable'; readonly reason: string };

export interface TokenClaims {
  /** `scheme:id`, the bearer's own name first. */
  readonly identities: readonly string[];
  readonly expiresAtMs: number;
}

/** Checks what takes cryptography. It answers once, also from within the call. Callers of different addresses take turns. */
export interface Verifier {
  readonly takesTokens: boolean;
  token(token: Uint8Array, address: string, done: (verdict: Verdict<TokenClaims>) => void): void;
  /** `hash` is null for a user that does not exist, which takes as long to refuse. */
  password(password: Uint8Array, hash: string | null, address: string, done: (verdict: Verdict) => void): void;
}

export interface AuditLog extends Auditor {
  /** Writes of this replica's earlier runs are recorded up to here; those above are recorded when the log is replayed. */
  readonly recordedZxid: number;
}

export interface EnginePorts {
  readonly clock: Clock;
  readonly random: Random;
  readonly transport: PeerTransport;
  readonly log: KeyValueStore;
  readonly snapshots: KeyValueStore;
  readonly witness: WitnessFile;
  /** Makes the log's small writes durable before the store behind it does; absent: the store does. */
  readonly journal?: JournalFile;
  /** Absent: the free space is not watched. */
  readonly diskSpace?: DiskSpace;
  /** Absent: passwords and tokens are refused. */
  readonly verifier?: Verifier;
  readonly audit?: AuditLog;
  readonly host: Host;
}

/** Who is at the other end of a connection, as the connection itself proves it. */
export interface Caller {
  /** `scheme:id`: `ip:…` always, `x509:…` and `spiffe:…` where a client's certificate was verified. */
  readonly identities: readonly string[];
  /** Its other end as people read it, host:port. */
  readonly address?: string;
  /** What it speaks, where that is not Grove's own protocol. */
  readonly protocol?: 'zookeeper';
  /** From the `authorization` header of the call; not checked yet. */
  readonly authorization?: Credential;
  /**
   * The result of `EngineApi.authenticate`, for calls that the replica makes on a client's behalf. Credentials are then not checked again, so
   * a password change has no effect; token expiry and user removal still do.
   */
  readonly authenticated?: readonly string[];
}

/** A proof of identity as a client gave it: `user:password` in the schemes `digest` and `password`, a token in `bearer`. */
export interface Credential {
  readonly scheme: string;
  readonly credential: Uint8Array;
}

/** How the requests of one stream are treated, for a front end whose clients know less than Grove's own; what is absent is as for those. */
export interface StreamManner {
  /** Hard quotas warn its writes and do not refuse them. */
  readonly quotaWarnsOnly?: boolean;
  /** The front end asks `EngineApi.hasRoomFor` before each write and waits itself: none is refused for want of room. */
  readonly waitsForRoom?: boolean;
  /** Bytes of the longest list. Absent: what a gRPC message may hold. */
  readonly listBytesMax?: number;
  /** A credential of the scheme `digest` may be any text, as in ZooKeeper, not `user:password` alone. */
  readonly takesAnyDigest?: boolean;
  /** Checks a credential of the scheme `sasl`, which answers the front end's challenge. The user that it proves, or null. */
  readonly checkSasl?: (response: Uint8Array, secretOf: (user: string) => string | undefined) => string | null;
}

/** Where the engine writes to one client. */
export interface ClientSink {
  /** One whole frame (an encoded SessionResponse). The bytes belong to the sink from then on. */
  send(frame: Uint8Array): void;
  /** Bytes given to `send` that have not left the process: the engine cuts off a client whose backlog passes its bound. */
  backlogBytes(): number;
  /** The same of all clients of this replica together. Absent: not known. */
  backlogOfAllBytes?(): number;
  /** No frame comes after this. */
  end(): void;
}

/** One client's session stream. */
export interface SessionStream {
  /** One whole frame (an encoded SessionRequest). The engine may keep views of it. From within `send` too: its turn then comes behind what is at hand. */
  receive(frame: Uint8Array): void;
  /** Much of what `backlogBytes` told has left the process: who waits for room goes on. Absent: it needs no telling. */
  drained?(): void;
  /** After `receive`, for a sink that can send now: a client that asks one thing at a time need not wait for the end of the turn. */
  answerIfAlone?(): void;
  /** The connection is gone. */
  disconnected(): void;
}

/** Unread bytes of one client below which its sink says `drained`, each time that they fall below it. */
export const clientDrainedBytes = 512 * 1024;

/** A unary call: one operation with its options. */
export interface UnaryCall {
  /** The oneof field of grove.v1.Request, tag included, without CallOptions. */
  readonly operation: Uint8Array;
  readonly sessionId: number;
  readonly sessionSecret: Uint8Array;
  readonly linearizable: boolean;
  readonly minZxid: number;
  /** A read is made also where this replica has no leader, or has not caught up since its start. */
  readonly allowReadOnly?: boolean;
  /** 16 bytes; empty or absent for none. Another length is BADARGUMENTS. */
  readonly requestId?: Uint8Array;
  /** Absent where the call comes from this process. */
  readonly caller?: Caller;
  readonly credentials?: readonly Credential[];
}

/** A call about the membership. */
export interface MembershipCall extends SessionCredentials {
  /** Of a list: how fresh it must be. */
  readonly linearizable: boolean;
  readonly minZxid: number;
  readonly allowReadOnly?: boolean;
  /** Absent where the call comes from this process. */
  readonly caller?: Caller;
  readonly credentials?: readonly Credential[];
  /** The replica asks for itself, by what it was set up to do: nobody has to prove who he is. Never taken from a request. */
  readonly isOwn?: boolean;
}

/** An encoded grove.v1.Answer without its id. */
export type AnswerBytes = Uint8Array;

export interface SessionCredentials {
  readonly sessionId: number;
  readonly sessionSecret: Uint8Array;
}

export type SessionResult<T> =
  | { readonly ok: true; readonly value: T }
  /** `retryAfterMs`: with THROTTLEDOP, and where this replica does not serve yet. */
  | { readonly ok: false; readonly code: number; readonly message: string; readonly retryAfterMs?: number };

export interface WatchCall {
  readonly path: string;
  readonly recursive: boolean;
  /** Empty: from now. */
  readonly startCursor: Uint8Array;
  /** EventType numbers; empty for all. */
  readonly types: readonly number[];
  readonly minZxid: number;
  readonly withData?: boolean;
  readonly withPreviousData?: boolean;
  /** A response without events comes at least so often; 0 or absent for the default. */
  readonly bookmarkIntervalMs?: number;
  /** It is served also where this replica has no leader, or has not caught up since its start. */
  readonly allowReadOnly?: boolean;
  /** The session whose identities count too; 0 or absent for none. */
  readonly sessionId?: number;
  readonly sessionSecret?: Uint8Array;
  readonly caller?: Caller;
  readonly credentials?: readonly Credential[];
}

/** Where a Watch stream's responses go. */
export interface WatchSink {
  /** An encoded WatchResponse. */
  send(response: Uint8Array): void;
  backlogBytes(): number;
  /** code 0: cancelled by the server's shutdown. `retryAfterMs`: this replica may serve it then. */
  end(code: number, message: string, retryAfterMs?: number): void;
}

/** Where the parts of a stream go. */
export interface PartSink {
  /** An encoded message. */
  send(part: Uint8Array): void;
  /** Given to `send`, and not gone from the process. */
  backlogBytes(): number;
  /** code 0: all was sent. */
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
  /** Limits of quotas that are exceeded. */
  readonly quotasExceeded: number;
  /** Of the volume that holds the log; null where it is not known. */
  readonly diskFreeBytes: number | null;
  /** The disk reserve is reached. */
  readonly diskLow: boolean;
  /** What the replicated state takes, by count, and its limit; 0 for none. */
  readonly memoryBytes: number;
  readonly memoryMaxBytes: number;
  /** This replica refused a watch in the last five minutes, because `maxWatchBytes` was reached. */
  readonly watchLimitReached?: boolean;
  /** Writes that grow the data are refused in the whole cluster, for want of it. */
  readonly refusedForMemory: boolean;
  readonly refusedForDisk: boolean;
  /** The replicas that are short of it; none where nothing is refused. */
  readonly shortReplicas: readonly ReplicaId[];
  /** What it does not do although it is ready, in words; null for nothing. */
  readonly limitation: string | null;
  /** For how long the log's disk has confirmed nothing of what waits for it; 0 where nothing waits. */
  readonly diskWaitingMs: number;
  readonly watches: number;
  readonly sessions: number;
  readonly connections: number;
  /** Serves clients: has a leader, has caught up, is not rebuilding. */
  readonly ready: boolean;
  /** Its state was found to be wrong: it serves nobody, and ends to be made anew by a start. */
  readonly diverged: boolean;
  /** It was told that it is no member any more. */
  readonly removed?: boolean;
  /** Leader only: by how much cluster time is ahead of the voters' clocks; negative if it is behind. */
  readonly clusterTimeOffsetMs?: number;
  readonly featureLevel: number;
  /** The members as of `appliedIndex`: what is not committed may never have been. */
  readonly config: ClusterConfig;
}

/** Who asks: by the connection, the credentials, or a session. */
export type DiagnosisCaller = Pick<MembershipCall, 'sessionId' | 'sessionSecret' | 'caller' | 'credentials'>;

/** What a person is told who looks for the cause of something. Nothing here waits, for a leader or for anybody else. */
export interface DiagnosisApi {
  /** Tells why this one may not ask; null: it may. `operation`: its name in the audit log. */
  judge(
    call: DiagnosisCaller,
    operation: string,
    done: (refusal: { readonly code: number; readonly message: string } | null) => void,
  ): void;
  /** A part of the sessions: bounded work. */
  sessions(query: SessionsQuery): SessionsPage;
  /** Who asks for most here, and for what; `limit` as `TrafficShares` has it. */
  traffic(limit: number): Traffic;
  /** Members that this leader hears and that are hardly behind, without itself; empty where it is none. */
  inStep(): readonly ReplicaId[];
  /** All quotas with what is used of them. */
  quotas(): readonly QuotaUse[];
  /** Of the client's stream here that has most. */
  mostWatches(): number;
}

/** What services/replica and the simulator call. Implemented by `Engine`. */
export interface EngineApi extends PeerEvents {
  /** The random id of its volume; empty before that is open. */
  readonly incarnation: string;
  /** Of its volume; null before that is open, and while the log is damaged. */
  readonly volumeAge: VolumeAge | null;
  /** Of the cluster that its volume belongs to; null before it does. */
  readonly lineage: Lineage | null;
  /** It belongs to no cluster yet, and has heard one: it will never form one itself. */
  readonly hasHeardCluster: boolean;
  start(done: (error: Error | null) => void): void;
  openStream(sink: ClientSink, caller?: Caller, manner?: StreamManner): SessionStream;
  /**
   * A write of this kind (a field of `OperationField`) has a place on its way to the leader now. For those who wait themselves; what is refused because the
   * cluster is short of memory or disk gets an error, however long they wait.
   */
  hasRoomFor(operationField: number): boolean;
  /** Whether clients have a leader here, as `EngineStatus.ready` says it. */
  readonly isReady: boolean;
  /** Of the last change of the access policy; 0 where there is none. What was read under another one must be read again. */
  readonly policyZxid: number;
  call(call: UnaryCall, done: (answer: AnswerBytes) => void): void;
  openSession(
    timeoutMs: number,
    done: (result: SessionResult<{ sessionId: number; sessionSecret: Uint8Array; timeoutMs: number; zxid: number }>) => void,
    caller?: Caller,
    /** 16 bytes; a random one where it is left out. */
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
  /** Adds members, removes them, changes their addresses: by the superuser alone. Answers when it is committed; with `dryRun` nothing is done. */
  changeMembers(call: MembershipCall, change: MembershipChange, done: (result: SessionResult<Membership>) => void): void;
  /** Everything at one moment, for the superuser alone: encoded SaveSnapshotResponses. */
  saveSnapshot(call: MembershipCall, sink: PartSink): { cancel(): void };
  status(): EngineStatus;
  /**
   * Sessions and, `withPaths`, ephemeral znodes and watches one by one, for a person: costs as much as there are, within its bound.
   */
  inspect(withPaths: boolean): Inspection;
  /** For a person who looks for the cause of something. */
  readonly diagnosis: DiagnosisApi;
  /** Lets another replica lead, null: the one that is least behind; answers which one leads then. */
  transferLeadership(to: ReplicaId | null, done: (result: SessionResult<ReplicaId>) => void): void;
  /** The first half of an orderly end: hands over leadership, then ends the clients' streams and takes no more of them. Unary calls are answered until `stop`. */
  retire(done: () => void): void;
  /** Retires where it has not, answers what is under way, closes the stores. */
  stop(done: () => void): void;
}

/** Settings; every one has a default in `defaults.ts`. */
export interface EngineOptions {
  readonly replica: ReplicaId;
  /** The members that form the first cluster, this one included. */
  readonly initialMembers: readonly { readonly id: ReplicaId; readonly peerAddress: string; readonly clientAddress: string }[];
  /** There is a cluster already: with an empty volume this replica waits until it is taken in, and never forms one. */
  readonly joinsOnly: boolean;
  /** With an empty volume, and no other among `initialMembers`, it begins a cluster of itself alone at once, and does not listen for one first. */
  readonly mayFormAlone: boolean;
  /** The highest feature level that this replica supports: its version's newest, but where another version is acted. */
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
  /** Longest path of a new znode, in UTF-8 bytes. */
  readonly maxPathBytes: number;
  readonly maxMultiParts: number;
  readonly maxOutstandingRequests: number;
  /** Sessions of the cluster: beyond it none is opened (THROTTLEDOP). Told by each replica from its own state. */
  readonly maxSessions: number;
  /** Watches of one session on this replica. */
  readonly maxWatchesPerSession: number;
  /** Memory of all watches and Watch streams on this replica; 0: derived from `memoryMaxBytes`. */
  readonly maxWatchBytes: number;
  /** Bytes of this replica's clients' writes that wait for the leader: above it they are refused at the door (THROTTLEDOP). */
  readonly maxPendingBytes: number;
  /** Bytes of groups that wait for a block at the leader: above it it takes none, and those who sent them send again. */
  readonly maxWaitingBytes: number;
  /** Below so much free space this replica is short of disk, for which the cluster may refuse writes (THROTTLEDOP); 0: not watched. */
  readonly diskReserveBytes: number;
  /** With so many bytes of replicated state in memory the cluster refuses writes that grow it (THROTTLEDOP); 0: not watched. */
  readonly memoryMaxBytes: number;
  /** How often the leader looks for container and TTL znodes whose time is up. */
  readonly reapIntervalMs: number;
  /** Who passes every check of rights: `user:base64(SHA-1(user:password))`; empty for nobody. */
  readonly superuserDigest: string;
  /** The same, by the subject of a client's certificate; empty for nobody. */
  readonly superuserX509: string;
  /** A client whose unread frames pass this is cut off. */
  readonly maxClientBacklogBytes: number;
  /** Unread frames of all clients together: the fuller, the less is borne of each. */
  readonly maxBacklogBytes: number;
  /** Take a snapshot after so many entries, or so many bytes of log, since the last. */
  readonly snapshotEveryEntries: number;
  /** 0: no request is slow. */
  readonly slowRequestMs: number;
  readonly snapshotEveryBytes: number;
  /** Entries kept in the log behind a snapshot for followers that are a little behind. */
  readonly logKeepEntries: number;
  readonly snapshotsKept: number;
  readonly historyMaxBytes: number;
  /** Bytes of values of changes that are kept for watches that ask for them. */
  readonly valueHistoryMaxBytes: number;
  readonly appendWindowBytes: number;
  readonly appendMessageBytesMax: number;
  readonly logCacheBytes: number;
  readonly blockBytesMax: number;
}
