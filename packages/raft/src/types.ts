/**
 * Inputs and outputs of the consensus core. The core is synchronous and pure: the caller supplies the time and executes the returned
 * effects in order.
 *
 * Indexes and terms are safe integers, and index 0 and term 0 precede the first entry. Times are in milliseconds on the caller's monotonic
 * clock.
 */

/** A replica's ID, from 1 to 9. */
export type ReplicaId = number;

/**
 * A cluster member. The incarnation is the random ID of its data directory. The same replica ID with a new data directory is a different
 * member.
 */
export interface Member {
  readonly id: ReplicaId;
  readonly incarnation: string;
  readonly voter: boolean;
  /** An observer replicates the log and serves clients. Unlike a learner, it is never promoted automatically. */
  readonly observer?: boolean;
  /** True if this member is being replaced. The caller removes the member once the current learners have become voters. */
  readonly replaced?: boolean;
  readonly peerAddress: string;
  readonly clientAddress: string;
}

export interface ClusterConfig {
  /**
   * All members of the cluster. In a joint configuration, `voter` is true for the members that will be voters once the change is complete.
   */
  readonly members: readonly Member[];
  /**
   * The joint consensus state (§4.3), which is present only while several voters are being changed. A quorum then needs a majority of both
   * the old and the new voters.
   */
  readonly joint?: JointPart;
}

export interface JointPart {
  /** The old voters. All of them remain members until the change is complete. */
  readonly votersBefore: readonly ReplicaId[];
  /** The old voters that are removed from the cluster when the change completes. */
  readonly leaving: readonly ReplicaId[];
}

/**
 * The type of a log block. A `level` block raises the cluster's feature level. An older Grove version that does not support the new feature
 * level cannot read the block, and stops when it reaches that block. A `skip` block takes up a range of indexes of any length, and has no
 * entries.
 */
export type BlockType = 'entries' | 'noop' | 'config' | 'level' | 'skip';

/**
 * A batch of consecutive entries from one term. Blocks are the unit of writing, syncing, replication and truncation, and are never split or
 * regrouped. `bytes` holds the header and body in their on-disk format. It is shared and must not be modified.
 */
export interface Block {
  readonly type: BlockType;
  readonly term: number;
  readonly firstIndex: number;
  /** Index of the last entry in the block, equal to firstIndex + count − 1. */
  readonly lastIndex: number;
  /**
   * The cumulative (chain) checksum: an unsigned CRC32C over the previous block's cumulative checksum, this block's header and its body.
   */
  readonly chain: number;
  readonly bytes: Uint8Array;
  /** The cluster configuration that the block contains. Present only if `type` is 'config'. */
  readonly config?: ClusterConfig;
  /** The feature level that is in effect from this index on. Present only if `type` is 'level'. */
  readonly level?: number;
  /** The 16 bytes of the ID that the cluster takes unless it already has one. Present only in 'level' blocks, from level 4 on. */
  readonly clusterId?: Uint8Array;
  /** Present only in the first 'level' block of a cluster that starts with a closed access policy. */
  readonly isClosed?: true;
}

/** A position in the log, always at the end of a block. */
export interface LogPosition {
  readonly index: number;
  readonly term: number;
  readonly chain: number;
}

/**
 * Encodes a body as a checksummed log block that follows the position `prev`. The caller supplies the implementation; packages/storage
 * defines the format. For a `skip` block, `count` is the number of skipped indexes and the body is empty.
 */
export interface BlockSealer {
  seal(prev: LogPosition, term: number, type: BlockType, count: number, body: Uint8Array): Block;
  encodeConfig(config: ClusterConfig): Uint8Array;
}

export interface HardState {
  readonly term: number;
  /** The replica that received this term's vote, or null. */
  readonly votedFor: ReplicaId | null;
}

export interface SnapshotMeta extends LogPosition {
  readonly config: ClusterConfig;
}

export type Role = 'follower' | 'candidate' | 'leader' | 'learner';

export type Message =
  | {
      readonly type: 'vote';
      readonly term: number;
      readonly preVote: boolean;
      readonly lastIndex: number;
      readonly lastTerm: number;
      readonly transfer: boolean;
      /**
       * The recipient's incarnation (data directory ID) according to the candidate's configuration. If it matches the recipient's actual
       * incarnation, the recipient may vote even if its own log does not list it as a voter yet.
       */
      readonly voterIncarnation?: string;
    }
  | { readonly type: 'voteReply'; readonly term: number; readonly preVote: boolean; readonly granted: boolean }
  /**
   * A heartbeat from the leader. `commitIndex` is the lower of the leader's commit index and the follower's acknowledged index. A heartbeat
   * with round 0 only announces a commit and needs no reply.
   */
  | { readonly type: 'heartbeat'; readonly term: number; readonly commitIndex: number; readonly round: number }
  /**
   * A reply to a heartbeat. A reply with round 0 shows that the sender is alive but confirms no heartbeat round. A replica replies with
   * round 0 if it does not consider itself a voter or is in a newer term. The caller may add the sender's `durableIndex`, which affects only
   * retransmission.
   */
  | { readonly type: 'heartbeatReply'; readonly term: number; readonly round: number; readonly durableIndex?: number }
  | {
      readonly type: 'append';
      readonly term: number;
      readonly prev: LogPosition;
      readonly commitIndex: number;
      /**
       * An index that a recipient with a damaged log must reach before it votes: the leader's last index if `blocks` do not end there, and
       * otherwise the durable index announced to the recipient. Present only if it is higher than `commitIndex`.
       */
      readonly announcedIndex?: number;
      /** The log blocks to append after `prev`. The caller has already verified their headers and cumulative checksums. */
      readonly blocks: readonly Block[];
    }
  | {
      readonly type: 'appendReply';
      readonly term: number;
      readonly accepted: boolean;
      /**
       * If the append was accepted, this is the follower's durable index. If it was rejected, this is a conflict hint: a block boundary at
       * or before which the leader should retry.
       */
      readonly index: number;
      readonly hintTerm: number;
      readonly hintChain: number;
      readonly refusedIndex: number;
    }
  /** The leader's log is durable up to `index`. */
  | { readonly type: 'durable'; readonly term: number; readonly index: number }
  | { readonly type: 'readIndex'; readonly term: number; readonly token: number }
  | { readonly type: 'readIndexReply'; readonly term: number; readonly token: number; readonly index: number }
  /**
   * Asks the recipient to campaign. With `checksDisk`, it does so only if a test write to its disk completes promptly. The
   * caller first checks the other followers, and that their links beat `leaderBytesPerSecond`.
   */
  | { readonly type: 'timeoutNow'; readonly term: number; readonly checksDisk?: boolean; readonly leaderBytesPerSecond?: number }
  /** A snapshot chunk. The core schedules the chunks, and the caller reads and stores their bytes. */
  | {
      readonly type: 'snapshotChunk';
      readonly term: number;
      readonly meta: SnapshotMeta;
      readonly chunk: number;
      readonly chunks: number;
      readonly data: Uint8Array;
    }
  | {
      readonly type: 'snapshotChunkReply';
      readonly term: number;
      readonly lastIndex: number;
      readonly nextChunk: number;
      readonly refused: boolean;
    };

export type Input =
  /** Timer input. The caller sends it at or after `nextDeadlineMs`. */
  | { readonly type: 'tick' }
  | { readonly type: 'message'; readonly from: ReplicaId; readonly message: Message }
  /**
   * The connection to or from a peer was reset, so the peer has probably crashed. If the peer is the leader, this replica stops honoring
   * the leader's lease.
   */
  | { readonly type: 'peerReset'; readonly peer: ReplicaId }
  /** Proposes a body of `count` entries. Ignored if this replica is not the leader. */
  | {
      readonly type: 'propose';
      readonly count: number;
      readonly body: Uint8Array;
      readonly blockType?: 'entries' | 'level';
      /** The followers whose clients wait for these entries. They must support the `durable` message, which lets them commit early. */
      readonly waiting?: readonly ReplicaId[];
    }
  /** Appends a `skip` block that ends at index `to`. Ignored if this replica is not the leader, or if its log already reaches that index. */
  | { readonly type: 'skip'; readonly to: number }
  /** Confirms that the write of the `persist` effect with this token is durable, along with all earlier writes. */
  | { readonly type: 'persisted'; readonly token: number }
  /**
   * Requests an index that covers all acknowledged writes. The result is a `readReady` effect with the same token. With `needsNoIndex`, a
   * leader only has a quorum confirm its leadership and returns index 0, which does not depend on any disk. With `canWait`, it starts no
   * heartbeat round for the request.
   */
  | { readonly type: 'readIndex'; readonly token: number; readonly needsNoIndex?: boolean; readonly canWait?: boolean }
  | { readonly type: 'transferLeadership'; readonly to: ReplicaId | null }
  /**
   * Asks a follower with a working disk to campaign without catching up first. The leader keeps leading until that election begins. If
   * `only` is set, no other follower is asked.
   */
  | { readonly type: 'requestSuccessor'; readonly leaderBytesPerSecond: number; readonly only?: ReplicaId | undefined }
  /** Proposes a new configuration. Leader only, one change at a time. Use `stepTowards` if more than one voter changes. */
  | { readonly type: 'proposeConfig'; readonly config: ClusterConfig }
  /**
   * Reports that the snapshot described by `meta` is complete on disk and consists of `chunks` chunks. The caller has discarded or will
   * discard the log up to `compactTo`.
   */
  | { readonly type: 'snapshotTaken'; readonly meta: SnapshotMeta; readonly chunks: number; readonly compactTo: LogPosition }
  /**
   * Result of `loadBlocks`: consecutive blocks starting at the requested index. May contain fewer blocks than requested, or none if they
   * have been compacted.
   */
  | { readonly type: 'blocksLoaded'; readonly peer: ReplicaId; readonly blocks: readonly Block[] }
  /** Result of `loadChunk`. `data` is null if the snapshot no longer exists. */
  | {
      readonly type: 'chunkLoaded';
      readonly peer: ReplicaId;
      readonly lastIndex: number;
      readonly chunk: number;
      readonly data: Uint8Array | null;
    }
  /** Result of `storeChunk`. If `ok` is false, the chunk failed verification and the transfer restarts. */
  | { readonly type: 'chunkStored'; readonly from: ReplicaId; readonly lastIndex: number; readonly chunk: number; readonly ok: boolean }
  /**
   * Result of `installSnapshot`. If `ok` is true, the snapshot has durably replaced the state and the log. If it is false, the snapshot
   * failed checksum verification.
   */
  | { readonly type: 'snapshotInstalled'; readonly meta: SnapshotMeta; readonly ok: boolean };

/**
 * An action for the caller to perform. Effects must be executed immediately and in order. The only exception is a `send` with `after` > 0,
 * which must wait until the `persist` write with that token is durable.
 */
export type Effect =
  /**
   * Asks the caller to write and sync a single atomic batch: remove all blocks with firstIndex ≥ `truncateFrom` (if set), then write the
   * new blocks and the hard state (if set). Each `persist` has a token one higher than the previous token. The caller confirms the write
   * with a `persisted` input.
   */
  | {
      readonly type: 'persist';
      readonly token: number;
      readonly hardState: HardState | null;
      readonly truncateFrom: number | null;
      readonly blocks: readonly Block[];
    }
  | { readonly type: 'send'; readonly to: ReplicaId; readonly message: Message; readonly after: number }
  /** Apply all blocks up to this index, in order. The index is always the last index of a committed block, which may not be on the local disk yet. */
  | { readonly type: 'commit'; readonly index: number }
  /** An uncommitted tail of the log was replaced. The core asserts that no applied entry is affected. */
  | { readonly type: 'truncated'; readonly fromIndex: number }
  /**
   * The role, the term or the known leader changed. `ready` means that this replica is the leader and the no-op entry of its term is
   * committed, so it may serve requests.
   */
  | { readonly type: 'roleChanged'; readonly role: Role; readonly term: number; readonly leader: ReplicaId | null; readonly ready: boolean }
  /** The result of a `readIndex` input. If `index` is null, the request failed, and the caller should retry it once a leader is known. */
  | { readonly type: 'readReady'; readonly token: number; readonly index: number | null }
  /** The current configuration changed. A configuration takes effect as soon as it is in the log (Raft §4.1). */
  | { readonly type: 'configChanged'; readonly config: ClusterConfig; readonly index: number; readonly committed: boolean }
  | { readonly type: 'loadBlocks'; readonly peer: ReplicaId; readonly fromIndex: number; readonly maxBytes: number }
  | { readonly type: 'loadChunk'; readonly peer: ReplicaId; readonly lastIndex: number; readonly chunk: number }
  | {
      readonly type: 'storeChunk';
      readonly from: ReplicaId;
      readonly meta: SnapshotMeta;
      readonly chunk: number;
      readonly chunks: number;
      readonly data: Uint8Array;
    }
  | { readonly type: 'installSnapshot'; readonly from: ReplicaId; readonly meta: SnapshotMeta }
  /** Reconnect to this peer immediately, without backoff. */
  | { readonly type: 'redial'; readonly peer: ReplicaId }
  /** A log message for operators, such as 'stepped down: this replica is no longer a voter'. */
  | { readonly type: 'note'; readonly text: string };

/** Timeouts and limits. The defaults are in `defaults.ts`. */
export interface RaftOptions {
  readonly id: ReplicaId;
  readonly incarnation: string;
  readonly heartbeatIntervalMs: number;
  /**
   * An election starts if no message arrives from the leader for a random time in [min, max). The minimum is also the duration of the
   * leader's lease, during which vote requests are rejected.
   */
  readonly electionTimeoutMsMin: number;
  readonly electionTimeoutMsMax: number;
  /** Upper bound of the random delay before each pre-vote after the connection to the leader has been reset. */
  readonly quickElectionDelayMsMax: number;
  /** A disk that makes no progress for this long is stalled. Its replica does not campaign, and as leader it may request a successor. */
  readonly persistStallMs: number;
  /** Maximum unacknowledged bytes per follower. A replica also applies blocks ahead of its own disk only while at most this much waits for it. */
  readonly appendWindowBytes: number;
  /** Maximum total size of the log blocks in one append message, in bytes. */
  readonly appendMessageBytesMax: number;
  /** Size of the in-memory cache of recent blocks. Older blocks are loaded from disk. */
  readonly logCacheBytes: number;
}

/** The persistent state recovered at startup. */
export interface RaftStart {
  readonly hardState: HardState;
  /** The latest snapshot, or null. */
  readonly snapshot: { readonly meta: SnapshotMeta; readonly chunks: number } | null;
  /**
   * All blocks that are still in the log, in order. If their total size exceeds the cache size, the core may drop their `bytes` from
   * memory.
   */
  readonly blocks: readonly Block[];
  /** The position just before the first block that is still in the log (that is, not yet compacted). */
  readonly logStart: LogPosition;
  /** The initial configuration, used if there is no snapshot. Configuration blocks in the log override it. */
  readonly config: ClusterConfig;
  /**
   * True if the log is damaged but the term and vote are intact. The replica then takes no part in votes or pre-votes until it has
   * committed everything that a leader had in its log after this start.
   */
  readonly damaged: boolean;
  /** Index up to which the log is known to be committed. After startup, the core emits a `commit` effect for this index again. */
  readonly committed?: number;
  /** True if the cluster has just been bootstrapped, so there is no earlier leader to wait for. */
  readonly isNewCluster?: boolean;
  /** Returns a uniform random number in [0, 1). Used to randomize timeouts. */
  readonly random: () => number;
}
